"""Each mission of the consumer-groups lesson can be achieved, and none before anything is done."""

from missions_support import MissionTests

from dsviz.concepts.consumer_groups import playground
from dsviz.sim.faults import Crash, Cut, Duplicate, Pause, Reorder, Restart

ZOMBIE = Pause("c2", at=5000, duration=15_000)
SPARE = {"partitions": 2}
FENCED, UNCHECKED = {"token": True}, {"generation_check": False}

HALF_WAYS = [
    ({}, [Crash("c2", at=5000)]),
    ({}, [ZOMBIE]),
    ({"token": True, "generation_check": False}, [ZOMBIE]),
    ({"max_poll_records": 60, "poll_ms": 7000}, []),
    (SPARE, [Crash("c3", at=5000)]),
]


class TestMissions(MissionTests):
    lesson = "16-consumer-groups"
    given = playground
    half_ways = HALF_WAYS
    apart = False  # every zombie achieves the first one too
    wins = (
        (1, {}, [Cut("c2", "coord", at=5000)]),
        (1, {}, [Pause("c1", at=3000, duration=10_000)]),
        (2, UNCHECKED | {"protocol": "KIP-848"}, [ZOMBIE]),
        (2, UNCHECKED, [Pause("c3", at=5100, duration=15_000)]),
        (3, FENCED, [Pause("c1", at=5000, duration=15_000)]),
        (3, FENCED, [ZOMBIE, Cut("db", "c2", at=5000)]),
        (3, FENCED, [ZOMBIE, Duplicate(0.3, "c1", "db", at=5000)]),
        (4, {"max_poll_records": 30, "poll_ms": 2000}, []),
        (5, SPARE, [Crash("c1", at=0)]),
        (5, {"consumers": 4, "partitions": 3}, [Crash("c1", at=5000)]),
        (5, SPARE, [ZOMBIE, Crash("c1", at=23_000)]),
    )
    misses = (
        (1, {}, [Crash("coord", at=5000), Restart("coord", at=5500)]),
        (2, {}, [Reorder(3000, "c2", "coord", at=2000)]),
        (3, {"consumers": 1}, [Pause("c1", at=5000, duration=15_000)]),
        (4, UNCHECKED | {"max_poll_records": 60}, []),
        (5, SPARE | {"consumers": 4}, [Crash("c4", at=2000), ZOMBIE]),
        (5, SPARE, [Crash("c1", at=1000), Restart("c1", at=1500), ZOMBIE]),
    )
