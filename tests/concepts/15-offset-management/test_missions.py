"""The missions of lesson 15."""

from missions_support import MissionTests

from dsviz.concepts.offset_management import playground
from dsviz.sim.faults import Crash, Restart


def stops(at, back):
    return (Crash("c", at=at), Restart("c", at=back))


BUSY = {"commits": "lowest unfinished", "workers": 4, "slow_ms": 200}
POOL = {"commits": "highest finished", "workers": 2, "slow_ms": 400}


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
