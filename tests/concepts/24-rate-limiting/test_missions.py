"""The missions of lesson 24."""

from missions_support import MissionTests

from dsviz.concepts.rate_limiting import playground
from dsviz.sim.faults import Crash

STORE_LOST = (Crash("store", at=1000),)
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
