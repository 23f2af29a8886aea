"""The missions of lesson 12."""

from missions_support import MissionTests

from dsviz.concepts.producer_acks import playground
from dsviz.sim.faults import Crash, Cut, Pause, PowerLoss, Restart

BOTH_STAND_STILL = (Pause("b2", at=100, duration=900), Pause("b3", at=100, duration=900))
LAST = (
    Cut("b3", "b1", at=100, duration=1100),
    Cut("b2", "b1", at=420, duration=780),
    PowerLoss(("b1",), at=760),
    Restart("b1", at=820),
)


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
