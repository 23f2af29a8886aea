"""The run that lab 12 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.producer_acks.lab._steps import small
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _failover(classes: Classes) -> Scenario:
    made = small((10, 45), 230, classes, asks="")
    return replace(made, name="The finished partition", faults=(Crash("b1", 55),))


def _writes(classes: Classes) -> Scenario:
    return small(range(10, 510, 10), 540, classes, asks="")


STOPS = (
    _stop("demo.replication", in_flight("records", records=bool)),
    _stop("demo.committed", answered("app", "write")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.new-leader", arrives("role", epoch=2, dst="b2")),
    _stop("demo.retried", answered("app", "write", value="w2")),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write", "record")
