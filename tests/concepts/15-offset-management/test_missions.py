"""The missions of lesson 15."""

from missions_support import MissionTests

from dsviz.concepts.offset_management import playground
from dsviz.sim.faults import Crash, Cut, PowerLoss, Restart


def stops(at, back):
    return (Crash("c", at=at), Restart("c", at=back))


BUSY = {"commits": "lowest unfinished", "workers": 4, "slow_ms": 200}
POOL = {"commits": "highest finished", "workers": 2, "slow_ms": 400}
EXPIRES = {"commits": "before", "forgets_ms": 500}
CRASH_LOOP = (*stops(20, 600), *stops(610, 620), *stops(630, 640), *stops(650, 660))


class TestMissions(MissionTests):
    lesson = "15-offset-management"
    given = playground
    apart = False  # one crash may skip a record and repeat others
    half_ways = (
        ({"commits": "after"}, stops(300, 400)),
        ({"commits": "lowest unfinished"}, stops(300, 500)),
        ({**POOL, "commits": "lowest unfinished"}, stops(450, 500)),
        ({"reset": "earliest", "forgets_ms": 500}, stops(300, 900)),
        (BUSY, stops(220, 270)),
    )
    wins = (
        (2, {"forgets_ms": 500}, stops(150, 900)),
        (4, {**EXPIRES, "reset": "latest"}, CRASH_LOOP),
        (5, BUSY, [PowerLoss(("c",), at=80), Restart("c", at=200)]),
        (5, {**BUSY, "commits": "after"}, stops(150, 300)),
    )
    misses = (
        (2, {}, [*stops(290, 500), Crash("c", at=700)]),
        (4, EXPIRES, CRASH_LOOP),  # the early commits skip 14 records, and the reset skips none
        (5, BUSY, [Crash("gc", at=80), Restart("gc", at=200)]),
        (5, BUSY, [*stops(80, 200), Cut("c", "db", at=700)]),
    )
