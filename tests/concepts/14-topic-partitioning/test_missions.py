"""The missions of lesson 14."""

from missions_support import MissionTests

from dsviz.concepts.topic_partitioning import playground
from dsviz.sim.faults import Pause

C2_STANDS_STILL = (Pause("c2", at=300, duration=300),)


class TestMissions(MissionTests):
    lesson = "14-topic-partitioning"
    given = playground
    half_ways = (
        ({"skew": 2.0}, ()),
        ({"add": 2}, ()),
        ({"add": 2, "care": "draining"}, C2_STANDS_STILL),
        ({"skew": 2.0}, C2_STANDS_STILL),
    )
