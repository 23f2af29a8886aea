"""The missions of lesson 02."""

from missions_support import MissionTests

from dsviz.concepts.checkpointing import playground
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Pause, Reorder, Restart

MARKERS = {"markers": True}
SLOW = Delay(500, "A", "B", at=190)
TWICE = Duplicate(1, "A", "B", at=100)
LOST = Cut("A", "B", at=100, duration=250)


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
    wins = (
        (1, {}, [SLOW]),
        (1, {}, [LOST]),
        (2, {"B_saves_ms": 740}, [Delay(10, "A", "B", at=100)]),
        (2, MARKERS, [Delay(500, "A", "B", at=450, duration=100)]),
        (3, {"A_saves_ms": 100, "B_saves_ms": 740}, []),  # three errors cancel out
        (3, {"A_saves_ms": 450}, [Pause("B", at=480, duration=130)]),
        (4, MARKERS | {"A_saves_ms": 400}, [LOST]),
        (5, MARKERS, [Reorder(500, "A", "B", at=190)]),
        (5, MARKERS, [Delay(500, "A", "B", at=450, duration=100)]),
        (5, MARKERS, [Delay(9000, "A", "B", at=100, duration=200)]),
    )
    misses = (
        (1, MARKERS, [LOST]),
        (2, {}, [TWICE]),
        (3, {"A_saves_ms": 460, "B_saves_ms": 610}, [Pause("A", at=450, duration=100)]),
        (4, {"A_saves_ms": 400}, []),
        (4, MARKERS, [Crash("A", at=710), Restart("A", at=720)]),
        (5, MARKERS, [SLOW]),
        (5, MARKERS, [LOST]),
        (5, MARKERS, [TWICE]),
    )
