"""The missions of lesson 20."""

from missions_support import MissionTests

from dsviz.concepts.database_sharding import playground
from dsviz.sim.faults import Crash, Cut, Delay, Pause, Restart

DIES = (Crash("mv", at=361), Restart("mv", at=420))
FENCED, FORGETS = {"fence": True}, {"fence": True, "mover": "remembers"}


class TestMissions(MissionTests):
    lesson = "20-database-sharding"
    given = playground
    apart = False  # on the way to one you may come by another
    half_ways = (
        ({"map_ms": 50}, ()),
        ({"map_ms": 50}, (Delay(100, "map", "r2", at=370, duration=50),)),
        (FORGETS, ()),
        (FORGETS, DIES),
        ({"shards": 64}, ()),
    )
    wins = (
        (1, {}, [Pause("b", at=300, duration=500)]),
        (2, {"map_ms": 0}, [Delay(100, "map", "r2", at=370, duration=50)]),
        (3, FORGETS, [Crash("mv", at=359)]),
        (3, FORGETS, [Crash("mv", at=367)]),
        (3, FENCED, [Cut("map", "s1", at=300)]),
        (4, FENCED, DIES),
    )
    misses = (
        (1, {}, [Crash("s2", at=800)]),  # no read reveals the loss
        (1, {}, [Crash("mv", at=200)]),
        (3, FORGETS, [Crash("mv", at=369)]),  # "assign" is already on its way
        (4, FORGETS, [Crash("mv", at=369)]),
        (4, FORGETS, [Crash("mv", at=500)]),
        (4, FORGETS, [Crash("mv", at=100), Restart("mv", at=200)]),
    )
