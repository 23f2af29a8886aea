"""The missions of lesson 12."""

from missions_support import MissionTests

from dsviz.concepts.producer_acks import playground
from dsviz.concepts.producer_acks.cluster import BROKERS
from dsviz.sim.faults import Crash, Cut, Duplicate, Partition, Pause, PowerLoss, Restart

BOTH_STAND_STILL = (Pause("b2", at=100, duration=900), Pause("b3", at=100, duration=900))
LAST = (
    Cut("b3", "b1", at=100, duration=1100),
    Cut("b2", "b1", at=420, duration=780),
    PowerLoss(("b1",), at=760),
    Restart("b1", at=820),
)
BLACKOUT = (PowerLoss(BROKERS, at=600), *(Restart(name, at=700) for name in BROKERS))


class TestMissions(MissionTests):
    lesson = "12-producer-acks"
    given = playground
    apart = False  # on the way to the last one a record is refused, which is the third
    half_ways = (
        ({"acks": "1"}, (Crash("b2", at=441),)),
        ({}, (*BOTH_STAND_STILL, Crash("b1", at=700))),
        ({"min_insync": 2}, (Crash("b3", at=300),)),
        ({}, (Crash("b1", at=572),)),
        ({"min_insync": 2, "eligible": True}, LAST),
    )
    wins = (
        (1, {"acks": "1"}, [Partition(("b1", "p"), at=300, duration=500)]),
        (2, {}, BLACKOUT),
        (3, {"min_insync": 3}, [Crash("b3", at=200)]),
        (4, {"idempotent": False}, [Duplicate(0.3, "p", "b1", at=100)]),
        (5, {"min_insync": 2}, LAST),
        (5, {"min_insync": 2, "eligible": True}, BLACKOUT),
    )
    misses = (
        (1, {"acks": "1"}, BLACKOUT),
        (3, {"min_insync": 3}, [Crash("b3", at=200), Crash("c", at=900)]),
        (4, {}, [Duplicate(0.3, "p", "b1", at=100)]),
        (4, {"idempotent": False}, [Crash("b1", at=500), Crash("c", at=900)]),
        (5, {"min_insync": 2, "unclean": True}, LAST),
    )
