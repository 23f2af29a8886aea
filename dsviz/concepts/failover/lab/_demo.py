"""The run that lab 03 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.failover.lab._cluster import small
from dsviz.concepts.failover.lab._steps import cut_off
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault, in_flight
from dsviz.sim.faults import Delay, Partition
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _failover(classes: Classes) -> Scenario:
    faults = (cut_off(50), Delay(130, "s1", "storage", 125, 60))
    made = small((20, 130), (), classes, 1, 0)
    return replace(made, name="The finished cluster", faults=faults, duration=310)


def _writes(classes: Classes) -> Scenario:
    return small(range(22, 522, 10), (), classes, 1, 0)


STOPS = (
    _stop("demo.votes", in_flight("vote")),
    _stop("demo.acknowledged", answered("app", "write")),
    _stop("demo.cut-off", fault(Partition)),
    _stop("demo.new-leader", arrives("log", epoch=2)),
    _stop("demo.fenced", in_flight("fenced")),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write")
