"""The missions of lesson 20."""

from missions_support import MissionTests

from dsviz.concepts.database_sharding import playground
from dsviz.sim.faults import Crash, Delay, Restart

DIES = (Crash("mv", at=361), Restart("mv", at=420))


class TestMissions(MissionTests):
    lesson = "20-database-sharding"
    given = playground
    apart = False  # on the way to one you may come by another
    half_ways = (
        ({"map_ms": 50}, ()),
        ({"map_ms": 50}, (Delay(100, "map", "r2", at=370, duration=50),)),
        ({"fence": True, "mover": "remembers"}, ()),
        ({"fence": True, "mover": "remembers"}, DIES),
        ({"shards": 64}, ()),
    )
