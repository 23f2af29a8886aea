"""The missions of lesson 08."""

from missions_support import MissionTests

from dsviz.concepts.leader_follower_replication import playground
from dsviz.sim.faults import Crash, Cut, Delay, Partition, Pause, PowerLoss, Restart

POWER = (PowerLoss(("L", "f1", "f2"), at=105), Restart("f1", at=200))
BOTH, WRITTEN = {"waits_for": 2}, {"promise": "written"}
# Server B loses w1 and fetches it again. The write that is lost later never reaches it.
REFETCHED = (PowerLoss(("f1",), at=105), Restart("f1", at=120), Cut("L", "f1", at=200))


class TestMissions(MissionTests):
    lesson = "08-leader-follower-replication"
    given = playground
    apart = False
    half_ways = (
        ({}, (Crash("L", at=290),)),
        ({}, POWER),
        ({"waits_for": 1}, (Crash("f2", at=200),)),
        ({"waits_for": 2}, (Cut("L", "f1", at=200), Crash("L", at=400))),
    )
    wins = (
        (2, WRITTEN, POWER),
        (3, BOTH, [Pause("f2", at=200, duration=300)]),
        (3, BOTH, [Cut("L", "f1", at=200)]),
        (3, BOTH, [Partition(("c", "L", "f1"), at=200)]),
    )
    misses = (
        (2, WRITTEN, POWER[:1]),
        (2, WRITTEN, [*REFETCHED, Crash("L", at=400)]),
        (3, BOTH, [Pause("f2", at=200, duration=200)]),
        (3, BOTH, [Delay(150, "L", "f2", at=200)]),
        (3, BOTH, [Partition(("L", "f1", "f2"), at=200)]),
        (3, BOTH, [Crash("f2", at=700)]),
    )

    def test_a_write_that_never_reached_f1_was_not_written_there(self):
        faults = (Cut("L", "f1", at=200), Crash("L", at=400))
        assert self.achieved({"promise": "written"}, faults) == []

    def test_a_follower_that_is_only_behind_has_lost_nothing(self):
        assert self.achieved({"waits_for": 0}, (Cut("L", "f1", at=200),)) == []
        assert self.achieved({}, (Crash("f1", at=200),)) == []

    def test_a_write_that_never_arrives_is_not_blocked(self):
        assert self.achieved({"waits_for": 2}, (Cut("c", "L", at=200, duration=20),)) == []
