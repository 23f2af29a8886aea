"""The missions of lesson 24."""

from missions_support import MissionTests

from dsviz.concepts.rate_limiting import playground
from dsviz.sim.faults import ClockSkew, Crash, Delay, Partition, Restart

STORE_LOST = (Crash("store", at=1000),)
FALLBACK = {"gateways": "local fallback"}
BOUNDED = {"backend": "bounded queue", "ann_per_s": 10}


class TestMissions(MissionTests):
    lesson = "24-rate-limiting"
    given = playground
    apart = False  # the local fallback also lets Ann exceed her limit
    half_ways = (
        ({"gateways": "local buckets"}, ()),
        ({"gateways": "fail closed", "ann_per_s": 10}, ()),
        (BOUNDED | {"users_per_s": 50, "max_queue": 8}, ()),
        (BOUNDED | {"users_per_s": 80}, ()),
        ({}, STORE_LOST),
    )
    wins = (
        (1, {}, [Delay(60, "g1", "store", at=1000)]),
        (1, {"gateways": "fail closed"}, [ClockSkew("store", 500, at=1000)]),
        (2, {"backend": "bounded queue", "max_queue": 4}, STORE_LOST),
        (4, {"users_per_s": 80}, [Crash("g1", at=0), Crash("g2", at=0)]),
        (5, FALLBACK, [Partition(("store",), at=1000)]),
    )
    misses = (
        (1, {}, [Delay(20, "g1", "store", at=1000)]),
        (2, {"gateways": "fail closed", "users_per_s": 10}, STORE_LOST),
        (4, BOUNDED | {"users_per_s": 80, "max_queue": 20}, ()),
        (5, {"gateways": "local buckets"}, STORE_LOST),
        (5, FALLBACK, [*STORE_LOST, Restart("store", at=3000)]),
        (5, FALLBACK, [*STORE_LOST, Partition(("ann",), at=1000)]),
        (5, FALLBACK, [*STORE_LOST, Crash("bob", at=1000)]),
    )
