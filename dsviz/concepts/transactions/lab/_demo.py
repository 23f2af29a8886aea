"""The run that lab 22 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.transactions.lab._cluster import ROOMS, Script, busy
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, fault
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)

BOOKINGS = Script(
    ROOMS,
    "ann read room1/; bob read room1/; ann write room1/ann 9:00; bob write room1/bob 9:00;"
    "ann commit; bob commit",
)


def _two_bookings(classes: Classes) -> Scenario:
    faults = (PowerLoss("db", 78), Restart("db", 84))
    return replace(BOOKINGS(classes, 1, 0), name="The finished store", duration=110, faults=faults)


def _random_transactions(classes: Classes) -> Scenario:
    return busy(classes, 1, 0)


STOPS = (
    _stop("demo.two-snapshots", answered("bob", "read")),
    _stop("demo.no-locks", answered("bob", "write")),
    _stop("demo.commit", answered("ann", "commit")),
    _stop("demo.abort", answered("bob", "commit", status="fail")),
    _stop("demo.power-failure", fault(PowerLoss)),
    _stop("demo.recovered", answered("audit", "read")),
)
DEMO = Demo(_two_bookings, STOPS)
BENCHMARK = Benchmark(_random_transactions, "commit")
