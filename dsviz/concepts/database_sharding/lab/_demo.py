"""The run that lab 20 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.database_sharding.lab._cluster import cluster
from dsviz.concepts.database_sharding.lab._steps import one_router
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, in_flight, shows
from dsviz.sim.scenario import Scenario


def _one_move(classes: Classes) -> Scenario:
    made = one_router((2, 20, 30), (12,), 75, classes, 1, 0)
    return replace(made, name="The finished system", duration=75)


def _there_and_back(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    Stop(
        in_flight("entries"),
        "Copy",
        "The bucket is to move to s2. s1 sends its entries, and keeps serving.",
        highlight=("s1", "s2", "entries"),
    ),
    Stop(
        shows("s1", frozen=True),
        "Freeze",
        "s1 stops serving, and sends what has been written since the copy.",
    ),
    Stop(
        in_flight("assign"),
        "Switch",
        "s2 has every entry, so the rebalancer gives it the bucket in epoch 2.",
        highlight=("mv", "map", "assign"),
    ),
    Stop(
        in_flight("done", src="s2"),
        "Retry",
        "s1 ignored w3 while it was frozen. The router's retry goes to the new owner.",
        highlight=("s2", "r1", "done"),
    ),
)
DEMO = Demo(_one_move, STOPS)
BENCHMARK = Benchmark(_there_and_back, "write")
