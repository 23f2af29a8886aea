"""The run that lab 19 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.log_based_storage.lab._steps import small_store
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import answered, fault
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _power_loss(classes: Classes) -> Scenario:
    faults = (PowerLoss("s", 66), Restart("s", 70))
    return replace(small_store(classes, 1, 70), name="The finished store", faults=faults)


def _writes(classes: Classes) -> Scenario:
    return small_store(classes, 1, 0)


STOPS = (
    _stop("demo.append", answered("app", "delete")),
    _stop("demo.compact", 30.5),
    _stop("demo.install", 44.0),
    _stop("demo.power-loss", fault(PowerLoss)),
    _stop("demo.recovered", answered("reader", "get")),
)
DEMO = Demo(_power_loss, STOPS)
BENCHMARK = Benchmark(_writes, "put")
