"""The missions of lesson 10."""

from missions_support import MissionTests

from dsviz.check.mission import Look
from dsviz.concepts.cqrs import playground
from dsviz.sim.faults import Crash, Duplicate, Restart


def stops(node, at):
    return (Crash(node, at=at), Restart(node, at=at + 60))


class TestMissions(MissionTests):
    lesson = "10-cqrs"
    given = playground
    half_ways = (
        ({"publishing": "commit first"}, stops("service", 340)),
        ({"publishing": "publish first"}, stops("service", 340)),
        ({}, stops("service", 354)),
        ({"lookups_go_to": "service"}, ()),
        ({"poll_ms": 200}, ()),
    )

    def test_a_fault_that_only_looks_like_the_goal_wins_nothing(self):
        duplicate = Duplicate(1.0, "service", "read_model", at=100)
        assert (
            self.achieved({"publishing": "publish first", "idempotent": False}, [duplicate]) == []
        )
        down = [Crash("read_model", at=50)]
        assert self.achieved({"publishing": "outbox"}, down) == []
        assert self.achieved({"publishing": "commit first"}, down) == [0]  # nothing resends
        unanswered = [Crash("service", at=50)]
        play = {"poll_ms": 200, "lookups_go_to": "service"}
        run = self.start(play)[0].player.scenario.run(0, unanswered)
        assert not playground.MISSIONS[4].done(Look(run, settings=play | {"publishing": "outbox"}))
