"""The missions of lesson 01."""

from missions_support import MissionTests

from dsviz.concepts.immutability import playground
from dsviz.sim.faults import Corrupt, Crash, Delay, Pause, Restart

VERSIONS = {"store": "keeps versions"}
SHORT = VERSIONS | {"keeps_ms": 50}
PINS = SHORT | {"pins": True}
LONGER = VERSIONS | {"keeps_ms": 100}
STILL = (Pause("r", at=98, duration=160),)


class TestMissions(MissionTests):
    lesson = "01-immutability"
    given = playground
    apart = False  # who pins what r needs has also kept versions
    half_ways = (({}, ()), (VERSIONS, ()), (VERSIONS, STILL), (SHORT, STILL))
    wins = (
        (1, {"gap_ms": 50}, []),
        (2, VERSIONS, [Pause("r", at=60, duration=200)]),
        (3, SHORT, [Delay(200, "store", "r", at=80)]),
        (3, PINS, [Pause("r", at=105, duration=200)]),
        (4, PINS, [Pause("r", at=105, duration=180)]),
        (4, LONGER | {"gap_ms": 0}, [Pause("r", at=22, duration=150)]),  # lucky timing
    )
    misses = (
        (1, VERSIONS | {"gap_ms": 50}, []),
        (1, {}, [Corrupt(p=1, src="w", dst="store", at=0)]),
        (2, VERSIONS, [*STILL, Crash("r", at=400)]),
        (3, VERSIONS, [Corrupt(p=1, src="store", dst="r", at=0)]),
        (3, PINS, [*STILL, Crash("store", at=102), Restart("store", at=108)]),
        (4, PINS, [Pause("r", at=105, duration=200)]),  # the lease expires
        (4, LONGER, [Pause("r", at=60, duration=200)]),  # between two reads
        (4, PINS, [Pause("r", at=60, duration=200)]),
        (4, PINS, [Pause("r", at=112, duration=200)]),  # after the second request
    )
