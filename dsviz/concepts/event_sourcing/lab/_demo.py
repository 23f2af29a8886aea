"""The run that lab 09 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.event_sourcing.lab._cluster import App, cluster
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, arrives, in_flight
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario


def _race(classes: Classes) -> Scenario:
    work = (Op("withdraw", "a", 2000, "h1", 2), Op("withdraw", "a", 1500, "h2", 3))
    made = cluster(classes, 1, 0)
    nodes = {**made.nodes, "app": App(operations=work, timeout=300.0)}
    return replace(made, name="The finished bank", nodes=nodes, duration=30)


def _many_customers(classes: Classes) -> Scenario:
    return cluster(classes, 1, 200)


STOPS = (
    Stop(
        arrives("loaded", dst="h2"),
        "Replay",
        "Both handlers replay the stream of account a, and find a balance of 2,400.",
    ),
    Stop(
        in_flight("conflict"),
        "Conflict",
        "Both append a withdrawal at version 30. h1 is first, so the store refuses h2's event.",
        highlight=("store", "h2", "conflict"),
    ),
    Stop(
        in_flight("mail"),
        "One email",
        "The mailer has fetched the new event, and requests its email.",
        highlight=("m", "post", "mail"),
    ),
    Stop(
        in_flight("fail"),
        "Decide again",
        "h2 has reloaded the stream. Only 395 is left, so it rejects its withdrawal.",
        highlight=("h2", "app", "fail"),
    ),
)
DEMO = Demo(_race, STOPS)
BENCHMARK = Benchmark(_many_customers, "deposit")
