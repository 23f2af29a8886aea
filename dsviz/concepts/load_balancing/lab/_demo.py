"""The run that lab 06 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.load_balancing.lab._cluster import cluster
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, in_flight
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _failing_server(classes: Classes) -> Scenario:
    made = cluster(classes, 1, 0, ill={"s1": 70.0})
    return replace(made, name="The finished balancer", duration=360)


def _healthy(classes: Classes) -> Scenario:
    return cluster(classes, 1, 300)


STOPS = (
    _stop("demo.two-choices", in_flight("work", number=20)),
    _stop("demo.error", in_flight("error")),
    _stop("demo.ejected", lambda trace: list(arrives("error")(trace))[2:]),
    _stop("demo.trial", in_flight("work", dst="s1", sent_at=lambda ms: ms > 250)),
    _stop("demo.recovered", arrives("done", src="s1")),
)
DEMO = Demo(_failing_server, STOPS)
BENCHMARK = Benchmark(_healthy, "get", "request")
