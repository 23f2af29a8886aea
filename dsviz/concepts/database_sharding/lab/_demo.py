"""The run that lab 20 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.database_sharding.lab._cluster import cluster
from dsviz.concepts.database_sharding.lab._steps import one_router
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import in_flight, shows
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _one_move(classes: Classes) -> Scenario:
    made = one_router((2, 20, 30), (12,), 75, classes, 1, 0)
    return replace(made, name="The finished system", duration=75)


def _there_and_back(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    _stop("demo.copy", in_flight("entries")),
    _stop("demo.freeze", shows("s1", frozen=True)),
    _stop("demo.switch", in_flight("assign")),
    _stop("demo.retry", in_flight("done", src="s2")),
)
DEMO = Demo(_one_move, STOPS)
BENCHMARK = Benchmark(_there_and_back, "write")
