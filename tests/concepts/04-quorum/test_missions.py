"""Each mission of the quorum lesson can be achieved, and none is before anything is done."""

from dataclasses import replace

from missions_support import MissionTests

from dsviz.concepts.quorum import playground
from dsviz.sim.faults import Crash, Partition

CUT = Partition(("r1", "r2"), ("A", "h1", "h2", "k1", "r3"), at=10, duration=20)

WAYS = [
    ({"read_delay_ms": 35}, []),
    ({"N": 5, "R": 3, "W": 3}, []),
    ({"N": 4, "R": 3, "W": 3}, []),
    ({"W": 3}, [Crash("r1", at=5)]),
    ({"R": 2, "W": 2, "sloppy": True}, [CUT]),
]

HALF_WAYS = [
    ({"read_delay_ms": 10}, []),
    ({"N": 5, "R": 3, "W": 4}, []),
    ({"N": 4, "R": 2, "W": 3}, []),
    ({"W": 3}, []),
    ({"R": 2, "W": 2, "sloppy": True}, []),
]


class TestMissions(MissionTests):
    lesson = "04-quorum"
    given = playground
    half_ways = HALF_WAYS

    def test_the_hint_of_the_hard_mission_leads_there(self):
        play, missions = self.start(WAYS[-1][0])
        play.player.inject(replace(CUT, at=0, duration=20))
        assert not missions.done[-1]
        play.player.seed(1)
        assert missions.done[-1]
