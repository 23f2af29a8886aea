"""The run that lab 18 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.concepts.write_ahead_log.lab._cluster import rush
from dsviz.concepts.write_ahead_log.lab._steps import Run, outage
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)

_RUN = Run("The finished database", "", (20, 95, 110), (150,), outage(113), checkpoint_every=60.0)


def _power_loss(classes: Classes) -> Scenario:
    return _RUN.scenario(classes["Database"])


def _busy(classes: Classes) -> Scenario:
    return rush(classes, 1).scenario


STOPS = (
    _stop("demo.append", arrives("transfer")),
    _stop("demo.commit", answered("c1")),
    _stop("demo.checkpoint", answered("c1")),
    _stop("demo.power-loss", fault(PowerLoss)),
    _stop("demo.restart", fault(Restart)),
    _stop("demo.recovered", answered("auditor")),
)
DEMO = Demo(_power_loss, STOPS)
BENCHMARK = Benchmark(_busy, "transfer")
