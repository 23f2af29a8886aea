"""Each mission of the consumer-groups lesson can be achieved, and none before anything is done."""

from missions_support import MissionTests

from dsviz.concepts.consumer_groups import playground
from dsviz.sim.faults import Crash, Pause

ZOMBIE = Pause("c2", at=5000, duration=15_000)
SPARE = {"partitions": 2}

WAYS = [
    ({}, [ZOMBIE]),
    ({"generation_check": False, "protocol": "KIP-848"}, [ZOMBIE]),
    ({"token": True}, [ZOMBIE]),
    ({"max_poll_records": 60}, []),
    (SPARE, [Crash("c1", at=5000)]),
]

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
