"""The run that lab 05 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.idempotence.lab._cluster import cluster
from dsviz.concepts.idempotence.lab._steps import shop
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _crash_during_a_payment(classes: Classes) -> Scenario:
    made = shop(classes, 1, 0)
    nodes = {name: node for name, node in made.nodes.items() if name != "audit"}
    faults = (Crash("api1", 31),)
    return replace(made, name="The finished service", nodes=nodes, duration=100, faults=faults)


def _purchases(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    _stop("demo.request", in_flight("pay")),
    _stop("demo.started", in_flight("written")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.retry", in_flight("conflict")),
    _stop("demo.same-key", arrives("charged", dst="api2")),
    _stop("demo.paid-once", answered("buyer")),
)
DEMO = Demo(_crash_during_a_payment, STOPS)
BENCHMARK = Benchmark(_purchases, "buy", "purchase")
