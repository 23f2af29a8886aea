"""The run that lab 17 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.exactly_once.lab._cluster import cluster
from dsviz.concepts.exactly_once.lab._steps import two_results
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario


def _crashing_worker(classes: Classes) -> Scenario:
    made = two_results(classes, 1, 0, reads=(26,))
    return replace(made, name="The finished system", faults=(Crash("p1", 21),))


def _transactions(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    Stop(
        in_flight("write", dst="o1"),
        "Write",
        "p1 has begun a transaction with epoch 1, and writes its result w1 to both partitions.",
        highlight=("p1", "o1", "o2", "write"),
    ),
    Stop(
        answered("reader"),
        "Open",
        "p1 has crashed before it could commit. The record is stored, but readers cannot see it.",
    ),
    Stop(
        in_flight("marker"),
        "Abort",
        "When p2 begins a transaction, the coordinator aborts the open one, and sends markers.",
        highlight=("ctl", "o1", "o2", "marker"),
    ),
    Stop(
        in_flight("marker", epoch=2),
        "Commit",
        "p2 has written w2 and asked to commit. The decision is saved before the markers go out.",
        highlight=("ctl", "o1", "o2", "marker"),
    ),
    Stop(
        answered("reader"),
        "Atomic",
        "The reader finds w2 in both partitions, and w1 in neither.",
    ),
)
DEMO = Demo(_crashing_worker, STOPS)
BENCHMARK = Benchmark(_transactions, "write", "transaction")
