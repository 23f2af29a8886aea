"""The missions of lesson 07."""

from missions_support import MissionTests

from dsviz.concepts.eventual_consistency import playground


class TestMissions(MissionTests):
    lesson = "07-eventual-consistency"
    given = playground
    apart = False  # a site that is cut off for good also loses what was written last
    half_ways = (
        ({"gossip_ms": 400, "token": True}, ()),
        ({"token": True}, ()),
        ({"b_ahead_ms": 1000, "clock": "hybrid"}, ()),
        ({"gossip_ms": 600}, ()),
    )
