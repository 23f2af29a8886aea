"""The missions of lesson 11."""

from missions_support import MissionTests

from dsviz.concepts.consensus import playground
from dsviz.sim.faults import Crash, Cut, Partition

CUT_OFF = (Partition(("s2", "c2"), at=700, duration=1000),)  # s2 leads at the playground's seed
DEAF = tuple(Cut(name, "s2", at=600) for name in ("s1", "s3", "s4"))


class TestMissions(MissionTests):
    lesson = "11-consensus"
    given = playground
    half_ways = (
        ({}, (Crash("s2", at=600),)),
        ({}, CUT_OFF),
        ({"randomness_ms": 25}, ()),
        ({"check_quorum": True}, DEAF),
    )

    def test_a_request_that_times_out_does_not_mean_that_the_leader_cannot_commit(self):
        brief = tuple(Cut(name, "s2", at=600, duration=200) for name in ("s1", "s3", "s4"))
        assert self.achieved({}, (Cut("c1", "s2", at=600),)) == []
        assert self.achieved({}, brief) == []
