"""The run that lab 06 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.load_balancing.lab._cluster import cluster
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, arrives, in_flight
from dsviz.sim.scenario import Scenario


def _failing_server(classes: Classes) -> Scenario:
    made = cluster(classes, 1, 0, ill={"s1": 70.0})
    return replace(made, name="The finished balancer", duration=360)


def _healthy(classes: Classes) -> Scenario:
    return cluster(classes, 1, 300)


STOPS = (
    Stop(
        in_flight("work", number=20),
        "Two choices",
        "For each request, lb draws two servers, and picks the one with fewer attempts in flight.",
    ),
    Stop(
        in_flight("error"),
        "Error",
        "s1 has broken, and replies with an error at once. lb will retry on another server.",
        highlight=("s1", "error"),
    ),
    Stop(
        lambda trace: list(arrives("error")(trace))[2:],
        "Ejected",
        "After three failures in a row, the circuit breaker of s1 opens, and s1 gets no requests.",
        highlight=("s1", "lb"),
    ),
    Stop(
        in_flight("work", dst="s1", sent_at=lambda ms: ms > 250),
        "Trial",
        "After a cooldown of 100 ms, the breaker is half-open, and lets one trial request through.",
        highlight=("s1", "lb", "work"),
    ),
    Stop(
        arrives("done", src="s1"),
        "Recovered",
        "The trial has succeeded, so the breaker closes, and s1 takes its share of requests again.",
        highlight=("s1", "lb"),
    ),
)
DEMO = Demo(_failing_server, STOPS)
BENCHMARK = Benchmark(_healthy, "get", "request")
