"""The missions of lesson 02."""

from missions_support import MissionTests

from dsviz.concepts.checkpointing import playground
from dsviz.sim.faults import Delay

LATE = (Delay(150, "A", "B", at=190, duration=15),)


class TestMissions(MissionTests):
    lesson = "02-checkpointing"
    given = playground
    half_ways = (
        ({"A_saves_ms": 400, "markers": True}, ()),
        ({"A_saves_ms": 600, "B_saves_ms": 700}, ()),
        ({"A_saves_ms": 500, "B_saves_ms": 600}, ()),
        ({"A_saves_ms": 500, "markers": True}, ()),
        ({"A_saves_ms": 210, "markers": True}, ()),
    )
