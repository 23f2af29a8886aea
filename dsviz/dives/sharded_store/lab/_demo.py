"""The run that capstone E opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.dives.sharded_store.lab._cluster import few_requests
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, fault, in_flight, shows
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario


def _move_and_failover(classes: Classes) -> Scenario:
    run = few_requests(classes, 5000, web=(250, 2500), reads=(650,), move=800)
    return replace(run, name="The finished shard", faults=(Crash("a1", 2400), Crash("a2", 2400)))


def _increments(classes: Classes) -> Scenario:
    return few_requests(classes, 5400, app=range(250, 5250, 100))


STOPS = (
    Stop(
        in_flight("append_entries", dst="b1", entries=lambda sent: "request" in str(sent)),
        "Increment",
        "web increments the counter likes. The leader, a1, sends the request to its followers.",
        highlight=("web", "a1", "append_entries"),
    ),
    Stop(
        answered("app", "get"),
        "Local read",
        "The increment is committed. a1 has a lease, so it answers a read from app at once.",
        highlight=("app", "a1"),
    ),
    Stop(
        shows("c2", status="learner"),
        "Learner",
        "ops wants c2 to replace c1. c2 first catches up as a learner, which does not vote.",
        highlight=("ops", "c2"),
        delay=1,
    ),
    Stop(
        answered("ops", "move"),
        "Moved",
        "Two log entries have changed the members: the first added c2, and the second removed c1.",
        highlight=("c1", "c2", "6 members", "5 members"),
    ),
    Stop(
        fault(Crash),
        "Region a fails",
        "a1 and a2 crash. The followers refuse to vote until the lease of a1 has expired.",
        delay=50,
    ),
    Stop(
        answered("web", "add"),
        "Nothing lost",
        "b1, b2 and c2 are a majority. They have elected b1, and the next increment returns 2.",
        highlight=("web", "b1", "b2", "c2"),
    ),
)
DEMO = Demo(_move_and_failover, STOPS)
BENCHMARK = Benchmark(_increments, "add", "increment")
