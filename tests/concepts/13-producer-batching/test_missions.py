"""The missions of lesson 13."""

from missions_support import MissionTests

from dsviz.concepts.producer_batching import playground
from dsviz.sim.faults import Crash, Cut, Duplicate, Pause, PowerLoss, Reorder, Restart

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
    wins = (
        (1, {"in_flight": 2}, ()),
        (2, {}, (PowerLoss("b1", at=200),)),
        (3, {"room": 10, "linger_ms": 100}, ()),
        (4, {"idempotent": False}, REQUEST_LOST),
        (5, {"in_flight": 1}, (Crash("app", at=200), Restart("app", at=250))),
    )
    misses = (
        (1, {"linger_ms": 20}, (Pause("b1", at=600, duration=50),)),
        (3, {}, (Pause("p", at=200, duration=200),)),
        (5, {"idempotent": False}, ANSWER_LOST),
        # Kafka's broker keeps its log through a crash, and TCP neither reorders nor duplicates.
        (2, {}, (Crash("b1", at=200),)),
        (4, {"idempotent": False}, (Reorder(50, "p", "b1", at=100),)),
        (5, {"idempotent": False, "in_flight": 1}, (Duplicate(0.5, "p", "b1", at=100),)),
    )
