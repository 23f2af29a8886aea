"""The missions of lesson 14."""

from missions_support import MissionTests

from dsviz.concepts.topic_partitioning import playground
from dsviz.sim.faults import Crash, Cut, Pause, Reorder, Restart

C2_STANDS_STILL = (Pause("c2", at=300, duration=300),)
BARRIERS = {"add": 1, "care": "barriers"}


class TestMissions(MissionTests):
    lesson = "14-topic-partitioning"
    given = playground
    half_ways = (
        ({"skew": 2.0}, ()),
        ({"add": 2}, ()),
        ({"add": 2, "care": "draining"}, C2_STANDS_STILL),
        ({"skew": 2.0}, C2_STANDS_STILL),
    )
    wins = (
        (1, {"work_ms": 30}, ()),
        (1, {"skew": 2.0, "work_ms": 20}, ()),
        (2, {"add": 1}, [Pause("c2", at=250, duration=500)]),
        (3, BARRIERS, [Pause("c0", at=300, duration=500)]),
        (3, BARRIERS, [Pause("ctl", at=300, duration=200), Pause("c1", at=450, duration=200)]),
        (4, {"salt": True, "work_ms": 20}, ()),
        (4, {"salt": True}, C2_STANDS_STILL),
        (
            4,
            {},
            [Cut("c2", "db", at=100, duration=100), Crash("c2", at=400), Restart("c2", at=450)],
        ),
    )
    misses = (
        (1, {"skew": 2.0, "work_ms": 25}, C2_STANDS_STILL),
        (1, BARRIERS | {"work_ms": 40}, ()),
        (2, {"add": 1}, [Pause("c0", at=300, duration=500)]),
        (3, {"add": 1}, [Pause("c0", at=300, duration=500)]),
        (3, BARRIERS, [Pause("p", at=300, duration=500)]),
        (3, BARRIERS, [Pause("c1", at=700, duration=500)]),
        (3, BARRIERS, [Pause("c1", at=100, duration=200)]),
        (3, BARRIERS, [Pause("t1", at=300, duration=500)]),
        (3, BARRIERS, [*C2_STANDS_STILL, Pause("p", at=300, duration=200)]),
        (3, BARRIERS, [*C2_STANDS_STILL, Crash("p", at=700)]),
        (3, BARRIERS, [*C2_STANDS_STILL, Crash("c3", at=100)]),
        (4, {"salt": True}, ()),
        (4, {}, [Reorder(200, "p", "t2", at=0)]),  # outside the model, so the check is undecided
    )
