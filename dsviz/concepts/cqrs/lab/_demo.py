"""The run that lab 10 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.cqrs.lab._cluster import cluster
from dsviz.concepts.cqrs.lab._steps import one_shop
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import in_flight
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _one_order(classes: Classes) -> Scenario:
    made = one_shop(classes, 1, 0, think=1.0, until=10.0)
    return replace(made, name="The finished system", duration=25)


def _three_customers(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    _stop("demo.command", in_flight("stored")),
    _stop("demo.query", in_flight("read")),
    _stop("demo.event", in_flight("events")),
    _stop("demo.read-your-writes", in_flight("page")),
)
DEMO = Demo(_one_order, STOPS)
BENCHMARK = Benchmark(_three_customers, "place_order", "order")
