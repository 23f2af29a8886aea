"""The run that lab E opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import Narration
from dsviz.dives.sharded_store.lab._cluster import few_requests
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, fault, in_flight, shows
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _move_and_failover(classes: Classes) -> Scenario:
    run = few_requests(classes, 5000, web=(250, 2500), reads=(650,), move=800)
    return replace(run, name="The finished shard", faults=(Crash("a1", 2400), Crash("a2", 2400)))


def _increments(classes: Classes) -> Scenario:
    return few_requests(classes, 5400, app=range(250, 5250, 100))


STOPS = (
    _stop(
        "demo.increment",
        in_flight("append_entries", dst="b1", entries=lambda sent: "request" in str(sent)),
    ),
    _stop("demo.local-read", answered("app", "get")),
    _stop("demo.learner", shows("c2", status="learner")),
    _stop("demo.moved", answered("ops", "move")),
    _stop("demo.region-a-fails", fault(Crash)),
    _stop("demo.nothing-lost", answered("web", "add")),
)
DEMO = Demo(_move_and_failover, STOPS)
BENCHMARK = Benchmark(_increments, "add", "increment")
