"""The missions of lesson 05."""

from missions_support import MissionTests

from dsviz.concepts.idempotence import playground
from dsviz.sim.faults import Crash, Cut, Delay, Restart

ANSWER_LOST = (Cut("server", "customer", at=20, duration=20),)
BETWEEN_STEPS = (Crash("server", at=32), Restart("server", at=100))
LATE = (Delay(600, "customer", "server", at=10, duration=20),)


class TestMissions(MissionTests):
    lesson = "05-idempotence"
    given = playground
    half_ways = (
        ({}, (Cut("customer", "server", at=10, duration=20),)),
        ({"retry_timeout_ms": 30}, ()),
        ({"deduplication": "in memory"}, ()),
        ({"deduplication": "one transaction"}, BETWEEN_STEPS),
        ({"deduplication": "one transaction"}, LATE),
    )
