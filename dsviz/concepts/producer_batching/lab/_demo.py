"""The run that lab 13 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.producer_batching.lab._cluster import cluster, few_records
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, in_flight, sent
from dsviz.sim.faults import Cut
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _lost_batch(classes: Classes) -> Scenario:
    made = few_records(classes, 1, 0, (10, 12, 14, 16, 30, 36))
    return replace(
        made, name="The finished producer", duration=115, faults=(Cut("p", "b", 45, 10),)
    )


def _records(classes: Classes) -> Scenario:
    return cluster(classes, 1, 300)


STOPS = (
    _stop("demo.accumulate", 15.0),
    _stop("demo.full", in_flight("produce")),
    _stop("demo.linger", sent("produce", seq=1)),
    _stop("demo.retry", in_flight("produce", seq=1)),
    _stop("demo.acknowledged", arrives("ack", seq=1)),
)
DEMO = Demo(_lost_batch, STOPS)
BENCHMARK = Benchmark(_records, "write", "record")
