"""The run that lab B opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import Narration
from dsviz.dives.replicated_database.lab._cluster import MONITORS, few_writes
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, holds
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _old_primary_returns(classes: Classes) -> Scenario:
    run = few_writes(classes, 360, app=(45, 250), atm=(95,))
    faults = (Partition(("a", "atm"), ("b", "c", "app", "reader", *MONITORS), 85, 200),)
    return replace(run, name="The finished database", faults=faults)


def _writes(classes: Classes) -> Scenario:
    return few_writes(classes, 580, app=range(45, 545, 20))


STOPS = (
    _stop("demo.committed", answered("app", "write")),
    _stop("demo.cut-off", holds("a", "t1")),
    _stop("demo.failover", arrives("vote", dst="b")),
    _stop("demo.diverged", answered("app", "write", value="w2")),
    _stop("demo.rejoined", holds("a", "w2")),
)
DEMO = Demo(_old_primary_returns, STOPS)
BENCHMARK = Benchmark(_writes, "write")
