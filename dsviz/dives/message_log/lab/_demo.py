"""The run that lab A opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import Narration
from dsviz.dives.message_log.lab._cluster import few_records
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import answered, holds
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _old_leader_returns(classes: Classes) -> Scenario:
    run = few_records(classes, 370, p1=(50, 85), p2=(185,))
    faults = (Partition(("b1", "p1"), ("b2", "b3", "ctl", "p2"), 80, 165),)
    return replace(run, name="The finished log", faults=faults)


def _records(classes: Classes) -> Scenario:
    return few_records(classes, 580, p1=range(50, 550, 10))


STOPS = (
    _stop("demo.committed", answered("p1", "produce")),
    _stop("demo.cut-off", holds("b1", "p1-2")),
    _stop("demo.diverged", answered("p2", "produce")),
    _stop("demo.truncated", holds("b1", "p2-1")),
    _stop("demo.retried", answered("p1", "produce", value="p1-2")),
)
DEMO = Demo(_old_leader_returns, STOPS)
BENCHMARK = Benchmark(_records, "produce", "record")
