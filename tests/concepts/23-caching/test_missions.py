"""The missions of lesson 23."""

from missions_support import MissionTests

from dsviz.concepts.caching import playground
from dsviz.sim.faults import Crash, Cut, Delay, Pause

HEAVY = {"reads_per_s": 200, "query_ms": 60}
COALESCING = {"protection": "coalescing"}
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
    wins = (
        (1, HEAVY | {"protection": "leases"}, ()),
        (2, HEAVY | COALESCING | {"ttl_ms": 50}, ()),
        (3, {}, [Delay(400, "app1", "cache", at=30)]),
        (4, COALESCING, BEFORE_DELETE),
        (4, {"protection": "leases"}, [Cut("app2", "cache", at=300)]),
        (4, HEAVY | COALESCING, [Pause("app2", at=315, duration=200)]),
        (5, COALESCING, [Crash("db", at=0)]),
    )
    misses = (
        (1, HEAVY, BEFORE_DELETE),
        (2, HEAVY | COALESCING, BEFORE_DELETE),
        (3, {}, BEFORE_DELETE),
        (4, {}, BEFORE_DELETE),
        (4, HEAVY | COALESCING, [Pause("app2", at=315, duration=100)]),
        (5, COALESCING, [Pause("cache", at=380, duration=550)]),
    )
