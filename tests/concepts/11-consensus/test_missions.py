"""The missions of lesson 11."""

from missions_support import MissionTests

from dsviz.concepts.consensus import playground
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Loss, Partition, Pause, Reorder

CUT_OFF = (Partition(("s2", "c2"), at=700, duration=1000),)  # s2 leads at the playground's seed
FOLLOWERS = ("s1", "s3", "s4")
DEAF = tuple(Cut(name, "s2", at=600) for name in FOLLOWERS)


class TestMissions(MissionTests):
    lesson = "11-consensus"
    given = playground
    half_ways = (
        ({}, (Crash("s2", at=600),)),
        ({}, CUT_OFF),
        ({"randomness_ms": 25}, ()),
        ({"check_quorum": True}, DEAF),
    )
    wins = (
        (2, {"reads": "local"}, [Crash("s2", at=610)]),  # the new leader has not applied x=2
        (4, {}, DEAF),
        (4, {}, [Cut(name, "s2", at=700, duration=1000) for name in FOLLOWERS]),
        (4, {}, [Loss(1, name, "s2", at=550) for name in FOLLOWERS]),
        (4, {}, [Delay(600, name, "s2", at=550) for name in FOLLOWERS]),
        (4, {}, [*DEAF, Crash("c2", at=900)]),
    )
    misses = (
        (2, {}, [Duplicate(1, "c1", "s2"), Reorder(500, "c1", "s2")]),  # stale, but not local
        (4, {}, DEAF[:2]),
        (4, {}, [Delay(300, name, "s2", at=550) for name in FOLLOWERS]),
        (4, {}, [Crash(name, at=550) for name in FOLLOWERS]),
        (4, {}, [Pause(name, at=550, duration=2000) for name in FOLLOWERS]),
        (4, {}, [Cut("s2", "c1", at=550)]),
        (4, {}, [Delay(2000, "s2", "c1", at=550)]),
        (4, {}, [Pause("c1", at=602, duration=2000)]),
        (4, {}, [Crash("c1", at=602)]),
        (4, {}, [Duplicate(1, "c1", "s2")]),
    )

    def test_a_request_that_times_out_does_not_mean_that_the_leader_cannot_commit(self):
        brief = tuple(Cut(name, "s2", at=600, duration=200) for name in FOLLOWERS)
        assert self.achieved({}, (Cut("c1", "s2", at=600),)) == []
        assert self.achieved({}, brief) == []
