"""The run that lab 10 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.cqrs.lab._cluster import cluster
from dsviz.concepts.cqrs.lab._steps import one_shop
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, in_flight
from dsviz.sim.scenario import Scenario


def _one_order(classes: Classes) -> Scenario:
    made = one_shop(classes, 1, 0, think=1.0, until=10.0)
    return replace(made, name="The finished system", duration=25)


def _three_customers(classes: Classes) -> Scenario:
    return cluster(classes, 1, 0)


STOPS = (
    Stop(
        in_flight("stored"),
        "Command",
        "Shop a has committed the order, and confirms it with its position, 1.",
        highlight=("a", "c1", "stored"),
    ),
    Stop(
        in_flight("read"),
        "Query",
        "c1 asks for its points at once. The query has to wait for the order's event.",
        highlight=("c1", "view", "read"),
    ),
    Stop(
        in_flight("events"),
        "Event",
        "The shop's relay publishes the order.",
        highlight=("a", "view", "events"),
    ),
    Stop(
        in_flight("page"),
        "Read your writes",
        "The read model has applied and saved the event, and now answers with 10 points.",
        highlight=("view", "c1", "page"),
    ),
)
DEMO = Demo(_one_order, STOPS)
BENCHMARK = Benchmark(_three_customers, "place_order", "order")
