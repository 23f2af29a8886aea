"""The run that lab 14 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.topic_partitioning.lab._cluster import cluster
from dsviz.concepts.topic_partitioning.lab._steps import MOVES, few_records
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, in_flight
from dsviz.sim.faults import Pause
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _one_key(classes: Classes) -> Scenario:
    made = few_records(MOVES, classes, 1, 255)
    return replace(made, name="The finished topic", faults=(Pause("t0", 215, 50),))


def _six_keys(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    _stop("demo.one-key-one", arrives("write", value=2)),
    _stop("demo.barriers", in_flight("barrier", dst="t1")),
    _stop("demo.held-back", arrives("entry", seq=3)),
    _stop("demo.in-order", arrives("apply", seq=3)),
)
DEMO = Demo(_one_key, STOPS)
BENCHMARK = Benchmark(_six_keys, "write", "record")
