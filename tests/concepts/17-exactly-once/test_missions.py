"""The missions of lesson 17."""

from missions_support import MissionTests

from dsviz.concepts.exactly_once import playground
from dsviz.sim.faults import Crash, Pause

WAYS = playground.CONTROLS["way"]
CRASH = (Crash("p1", at=60),)
LEFT_OPEN = (Crash("p1", at=83),)
SLEEP = (Pause("p1", at=83, duration=500),)
ALONE = {"way": WAYS[2], "same_id": False, "generations": False}


class TestMissions(MissionTests):
    lesson = "17-exactly-once"
    given = playground
    half_ways = (
        ({"way": WAYS[0]}, (Crash("p1", at=85),)),
        ({"way": WAYS[1]}, (Crash("p1", at=85),)),
        ({"way": WAYS[2]}, LEFT_OPEN),
        (ALONE | {"generations": True}, SLEEP),
        ({"way": WAYS[2]}, (Pause("p1", at=83, duration=100),)),
    )
