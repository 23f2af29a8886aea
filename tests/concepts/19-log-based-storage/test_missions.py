"""The missions of lesson 19."""

from missions_support import MissionTests

from dsviz.concepts.log_based_storage import playground
from dsviz.sim.faults import Crash, Cut, Pause, PowerLoss, Restart

PARTIAL = {"full_every": 3, "grace_ms": 0}
PAUSE = (Pause("t", at=300, duration=600),)


class TestMissions(MissionTests):
    lesson = "19-log-based-storage"
    given = playground
    half_ways = (
        (PARTIAL, ()),
        ({"grace_ms": 600}, PAUSE),
        ({"retention_ms": 800}, ()),
        ({}, (Crash("s", at=485), Restart("s", at=488))),
        ({"memtable_limit": 3}, ()),
    )
    wins = (
        (2, {}, (Cut("s", "t", at=300, duration=600),)),
        (3, {"retention_ms": 100}, ()),
        (4, {}, (PowerLoss(("s",), at=461), Restart("s", at=600))),
    )
    misses = (
        (1, {**PARTIAL, "careful": False}, (Crash("c", at=1000),)),
        (2, {}, (*PAUSE, Crash("c", at=1000))),
        (3, {"retention_ms": 100}, PAUSE),
        (4, {}, (Crash("s", at=461),)),
    )

    def test_an_index_that_is_only_behind_achieves_nothing(self):
        assert self.achieved({}, [Cut("s", "t", at=600)]) == []
