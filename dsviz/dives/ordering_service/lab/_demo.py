"""The run that lab C opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import Narration
from dsviz.dives.ordering_service.lab._cluster import cluster
from dsviz.dives.ordering_service.lab._steps import shop
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _two_orders(classes: Classes) -> Scenario:
    return replace(shop(classes, 1, 0, {1: 8, 2: 11}, 210), name="The finished shop")


def _sale(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    _stop("demo.held", answered("buyers", value="o2")),
    _stop("demo.confirmed", arrives("mail", order="o2")),
    _stop("demo.compensated", arrives("refund")),
    _stop("demo.finished", arrives("mail", order="o1")),
)
DEMO = Demo(_two_orders, STOPS)
BENCHMARK = Benchmark(_sale, "order", "order")
