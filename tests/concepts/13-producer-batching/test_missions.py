"""The missions of lesson 13."""

from missions_support import MissionTests

from dsviz.concepts.producer_batching import playground
from dsviz.sim.faults import Crash, Cut, Pause

STANDS_STILL = (Pause("b1", at=200, duration=150),)
REQUEST_LOST = (Cut("p", "b1", at=201, duration=20),)
ANSWER_LOST = (Cut("b1", "p", at=205, duration=30),)


class TestMissions(MissionTests):
    lesson = "13-producer-batching"
    given = playground
    apart = False  # with one request in flight batches fill by themselves, which is the first one
    half_ways = (
        ({"linger_ms": 100}, ()),
        ({}, (Crash("p", at=303),)),
        ({}, STANDS_STILL),
        ({}, REQUEST_LOST),
        ({"in_flight": 1}, ANSWER_LOST),
    )
