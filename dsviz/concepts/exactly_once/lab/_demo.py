"""The run that lab 17 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.exactly_once.lab._cluster import cluster
from dsviz.concepts.exactly_once.lab._steps import two_results
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import answered, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _crashing_worker(classes: Classes) -> Scenario:
    made = two_results(classes, 1, 0, reads=(26,))
    return replace(made, name="The finished system", faults=(Crash("p1", 21),))


def _transactions(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    _stop("demo.write", in_flight("write", dst="o1")),
    _stop("demo.open", answered("reader")),
    _stop("demo.abort", in_flight("marker")),
    _stop("demo.commit", in_flight("marker", epoch=2)),
    _stop("demo.atomic", answered("reader")),
)
DEMO = Demo(_crashing_worker, STOPS)
BENCHMARK = Benchmark(_transactions, "write", "transaction")
