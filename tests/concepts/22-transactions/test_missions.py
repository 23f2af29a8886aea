"""The missions of lesson 22."""

from missions_support import MissionTests

from dsviz.concepts.transactions import playground
from dsviz.sim.faults import Crash, Cut

TOGETHER = {"level": "repeatable read", "gap_ms": 0}


class TestMissions(MissionTests):
    lesson = "22-transactions"
    given = playground
    half_ways = (
        ({"gap_ms": 0}, ()),
        (TOGETHER, ()),
        (TOGETHER | {"sessions": 6, "retries": 4}, ()),
        ({}, (Crash("ann", at=27),)),
    )

    def test_a_lost_write_does_not_wait_for_a_lock(self):
        assert self.achieved({}, (Crash("ann", at=27), Cut("bob", "db", at=68))) == []
