"""The missions of lesson 03."""

from missions_support import MissionTests

from dsviz.concepts.failover import playground
from dsviz.sim.faults import Crash, Cut, Delay, Partition, Pause

STILL = Pause("a", at=300, duration=400)
LEASE, SAFE = {"database": "lease"}, {"database": "synchronous"}


class TestMissions(MissionTests):
    lesson = "03-failover"
    given = playground
    half_ways = (
        (LEASE, [STILL]),
        (SAFE, [Crash("a", at=390)]),
        (LEASE, [Cut("a", "monitor", at=300, duration=60)]),
        ({"timeout_ms": 600}, [Pause("a", at=300, duration=100)]),
        (SAFE, [Pause("a", at=200, duration=400)]),
    )
    wins = (
        (3, LEASE, [Partition(("a",), ("monitor",), at=300, duration=500)]),
        (3, LEASE, [Delay(300, "a", "monitor", at=300)]),
    )
    misses = (
        (3, LEASE, [Partition(("a",), at=300, duration=500)]),
        (3, LEASE, [STILL]),
        (4, {}, [STILL]),
    )
