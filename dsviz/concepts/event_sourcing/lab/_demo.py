"""The run that lab 09 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.event_sourcing.lab._cluster import App, cluster
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, in_flight
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _race(classes: Classes) -> Scenario:
    work = (Op("withdraw", "a", 2000, "h1", 2), Op("withdraw", "a", 1500, "h2", 3))
    made = cluster(classes, 1, 0)
    nodes = {**made.nodes, "app": App(operations=work, timeout=300.0)}
    return replace(made, name="The finished bank", nodes=nodes, duration=30)


def _many_customers(classes: Classes) -> Scenario:
    return cluster(classes, 1, 200)


STOPS = (
    _stop("demo.replay", arrives("loaded", dst="h2")),
    _stop("demo.conflict", in_flight("conflict")),
    _stop("demo.one-email", in_flight("mail")),
    _stop("demo.decide-again", in_flight("fail")),
)
DEMO = Demo(_race, STOPS)
BENCHMARK = Benchmark(_many_customers, "deposit")
