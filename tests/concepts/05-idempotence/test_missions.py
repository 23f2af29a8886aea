"""The missions of lesson 05."""

from missions_support import MissionTests

from dsviz.concepts.idempotence import playground
from dsviz.sim.faults import ClockSkew, Crash, Cut, Delay, Pause, Restart

ANSWER_LOST = (Cut("server", "customer", at=20, duration=20),)
BETWEEN_STEPS = (Crash("server", at=32), Restart("server", at=100))
LATE = (Delay(600, "customer", "server", at=10, duration=20),)
HASTY, ATOMIC = {"retry_timeout_ms": 5}, {"deduplication": "one transaction"}


class TestMissions(MissionTests):
    lesson = "05-idempotence"
    given = playground
    half_ways = (
        ({}, (Cut("customer", "server", at=10, duration=20),)),
        ({"retry_timeout_ms": 30}, ()),
        ({"deduplication": "in memory"}, ()),
        (ATOMIC, BETWEEN_STEPS),
        (ATOMIC, LATE),
    )
    wins = (
        (1, {"loss_percent": 30}, ()),
        (2, HASTY | {"deduplication": "payment first"}, ()),
        (4, HASTY | {"deduplication": "key first"}, [Crash("server", at=32)]),
        (5, ATOMIC | {"window_ms": 200}, [Delay(600, "customer", "server", at=10)]),
        (5, ATOMIC | HASTY, [ClockSkew("server", 2000, at=27)]),
    )
    misses = (
        (1, {"loss_percent": 5}, ANSWER_LOST),
        (2, HASTY | {"loss_percent": 5}, ()),
        (3, {"deduplication": "in memory"}, ANSWER_LOST),
        (4, HASTY | {"deduplication": "key first"}, [Pause("server", at=32, duration=100)]),
        (5, ATOMIC, [Delay(600, "customer", "server", at=10)]),
    )
