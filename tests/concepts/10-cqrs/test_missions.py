"""The missions of lesson 10."""

from missions_support import MissionTests

from dsviz.concepts.cqrs import playground
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Restart

DIRECT = {"lookups_go_to": "service"}


def stops(node, at):
    return (Crash(node, at=at), Restart(node, at=at + 60))


class TestMissions(MissionTests):
    lesson = "10-cqrs"
    given = playground
    half_ways = (
        ({"publishing": "commit first"}, stops("service", 340)),
        ({"publishing": "publish first"}, stops("service", 340)),
        ({}, stops("service", 354)),
        (DIRECT, ()),
        ({"poll_ms": 200}, ()),
    )
    wins = (
        (1, {"publishing": "publish first"}, [Cut("service", "read_model", at=250)]),
        (3, {"idempotent": False}, [Duplicate(1.0, "service", "read_model", at=100)]),
        (4, {"poll_ms": 90}, ()),
        (5, DIRECT | {"poll_ms": 90}, ()),
        (5, DIRECT | {"poll_ms": 130}, ()),
    )
    misses = (
        (4, {"poll_ms": 110}, ()),
        *((5, DIRECT | {"poll_ms": ms}, ()) for ms in (80, 110, 120)),
        (5, DIRECT | {"poll_ms": 200, "publishing": "commit first"}, ()),
        (5, DIRECT | {"poll_ms": 200}, [Crash("service", at=50)]),
        (5, DIRECT, [Delay(200, "service", "read_model", at=50)]),
    )

    def test_a_fault_that_only_looks_like_the_goal_wins_nothing(self):
        duplicate = Duplicate(1.0, "service", "read_model", at=100)
        assert (
            self.achieved({"publishing": "publish first", "idempotent": False}, [duplicate]) == []
        )
        down = [Crash("read_model", at=50)]
        assert self.achieved({"publishing": "outbox"}, down) == []
        assert self.achieved({"publishing": "commit first"}, down) == [0]  # nothing resends
