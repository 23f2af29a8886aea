"""Each mission of the quorum lesson can be achieved, and none is before anything is done."""

from missions_support import MissionTests

from dsviz.concepts.quorum import playground
from dsviz.sim.faults import Crash, Partition, Pause, Restart

SLOPPY = {"R": 2, "W": 2, "sloppy": True}
CRASH = Crash("r1", at=10)
CUT = Partition(("r1", "r2"), at=11, duration=20)

HALF_WAYS = [
    ({"read_delay_ms": 10}, []),
    ({"N": 5, "R": 3, "W": 4}, []),
    ({"N": 4, "R": 2, "W": 3}, []),
    ({"W": 3}, []),
    (SLOPPY, []),
]


class TestMissions(MissionTests):
    lesson = "04-quorum"
    given = playground
    half_ways = HALF_WAYS
    wins = (
        (1, {"read_delay_ms": 39}, [CRASH]),
        (2, {"N": 5, "R": 3, "W": 3}, []),
        (2, {"N": 5, "R": 1, "W": 5}, []),
        (4, {"W": 3}, [CRASH, Restart("r1", at=60)]),
        (4, {"W": 3}, [Crash("r3", at=20)]),
        (5, SLOPPY, [Partition(("r1", "r2"), at=8, duration=20)]),
        (5, SLOPPY, [Partition(("r1", "r2"), at=14, duration=20)]),
    )
    misses = (
        (1, {"latencies": "lnkd-ssd", "read_delay_ms": 10}, []),
        (2, {"N": 5, "R": 3, "W": 3, "sloppy": True}, []),
        (3, {"N": 4, "R": 4, "W": 4}, []),
        (4, {"N": 1}, [CRASH]),
        (4, {"W": 3}, [CRASH, Crash("r2", at=10)]),
        (
            4,
            {"W": 3},
            [Pause("r2", at=10, duration=150), Crash("r1", at=150), Restart("r1", at=151)],
        ),
        (5, SLOPPY, [Partition(("r1", "r2"), at=0, duration=20)]),
        (5, SLOPPY | {"R": 1, "W": 3}, [CUT]),
    )

    def test_the_answer_names_both_sets_of_a_stale_read(self):
        play, _ = self.start(SLOPPY)
        play.player.inject(CUT)
        told = play.player._view["answers"][-1]["shown"][0]["text"]
        assert "acknowledged by fallback 1 and replica 3" in told
        assert "read from replica 1 and replica 2" in told
