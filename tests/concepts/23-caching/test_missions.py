"""The missions of lesson 23."""

from missions_support import MissionTests

from dsviz.concepts.caching import playground
from dsviz.sim.faults import Crash, Pause

HEAVY = {"reads_per_s": 200, "query_ms": 60}
SLOW_READER = (Pause("app1", at=42, duration=380),)
BEFORE_DELETE = (Crash("app2", at=322),)
LEASE_HOLDER = (Crash("app2", at=380),)


class TestMissions(MissionTests):
    lesson = "23-caching"
    given = playground
    half_ways = (
        ({"reads_per_s": 200}, ()),
        (HEAVY | {"protection": "leases"}, ()),
        ({"protection": "leases"}, SLOW_READER),
        ({"protection": "leases"}, SLOW_READER),
        ({"protection": "leases"}, LEASE_HOLDER),
    )
