"""The missions of lesson 01."""

from missions_support import MissionTests

from dsviz.concepts.immutability import playground
from dsviz.sim.faults import Pause

VERSIONS = {"store": "keeps versions"}
SHORT = VERSIONS | {"keeps_ms": 50}
STILL = (Pause("r", at=98, duration=160),)


class TestMissions(MissionTests):
    lesson = "01-immutability"
    given = playground
    apart = False  # who pins what r needs has also kept versions
    half_ways = (({}, ()), (VERSIONS, ()), (VERSIONS, STILL), (SHORT, STILL))
