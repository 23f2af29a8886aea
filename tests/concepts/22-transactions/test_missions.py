"""The missions of lesson 22."""

from missions_support import MissionTests

from dsviz.concepts.transactions import playground
from dsviz.sim.faults import Crash, Cut, Delay, Pause, Restart

TOGETHER = {"level": "repeatable read", "gap_ms": 0}
LOCKING = {"level": "two-phase locking"}
SIX = TOGETHER | {"sessions": 6, "retries": 5}
HOLDER = Crash("ann", at=37)


class TestMissions(MissionTests):
    lesson = "22-transactions"
    given = playground
    half_ways = (
        ({"gap_ms": 0}, ()),
        (TOGETHER, ()),
        (TOGETHER | {"sessions": 6, "retries": 4}, ()),
        ({}, (Crash("ann", at=27),)),
    )
    wins = (
        (1, {}, [Delay(20, "ann", "db", at=27)]),
        (3, SIX | {"level": "serializable"}, []),
        (4, LOCKING, [Crash("ann", at=27)]),
        (4, {}, [Crash("db", at=5), Restart("db", at=10), HOLDER]),
        (4, {}, [HOLDER, Crash("db", at=280)]),
        (4, {}, [HOLDER, Crash("bob", at=280)]),
    )
    misses = (
        (3, SIX | {"level": "read committed"}, []),
        (4, LOCKING, [HOLDER]),  # a read waits, not a write
        (4, {}, [Pause("ann", at=37, duration=400)]),
        (4, {}, [HOLDER, Crash("db", at=150)]),
        (4, {}, [HOLDER, Crash("bob", at=150)]),
    )

    def test_a_lost_write_does_not_wait_for_a_lock(self):
        assert self.achieved({}, (Crash("ann", at=27), Cut("bob", "db", at=68))) == []
