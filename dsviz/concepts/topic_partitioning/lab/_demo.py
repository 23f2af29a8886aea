"""The run that lab 14 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.topic_partitioning.lab._cluster import cluster
from dsviz.concepts.topic_partitioning.lab._steps import MOVES, few_records
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, arrives, in_flight
from dsviz.sim.faults import Pause
from dsviz.sim.scenario import Scenario


def _one_key(classes: Classes) -> Scenario:
    made = few_records(MOVES, classes, 1, 255)
    return replace(made, name="The finished topic", faults=(Pause("t0", 215, 50),))


def _six_keys(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    Stop(
        arrives("write", value=2),
        "One key, one partition",
        "The key's records go to t0. That partition has just paused, so record 2 will be held up.",
    ),
    Stop(
        in_flight("barrier", dst="t1"),
        "Barriers",
        "The topic grows to four partitions. The producer writes a barrier into each old one.",
    ),
    Stop(
        arrives("entry", seq=3),
        "Held back",
        "The key has moved to t1. The consumer has record 3, but waits for the barrier in t0.",
        highlight=("t1", "c", "entry"),
    ),
    Stop(
        arrives("apply", seq=3),
        "In order",
        "t0 is back. The consumer has processed record 2, read the last barrier, and gone on to 3.",
    ),
)
DEMO = Demo(_one_key, STOPS)
BENCHMARK = Benchmark(_six_keys, "write", "record")
