"""The run that lab 19 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.log_based_storage.lab._steps import small_store
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, fault
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario


def _power_loss(classes: Classes) -> Scenario:
    faults = (PowerLoss("s", 66), Restart("s", 70))
    return replace(small_store(classes, 1, 70), name="The finished store", faults=faults)


def _writes(classes: Classes) -> Scenario:
    return small_store(classes, 1, 0)


STOPS = (
    Stop(
        answered("app", "delete"),
        "Append",
        "Every write is appended to the active segment. Deleting w appends a tombstone.",
    ),
    Stop(
        30.5,
        "Compact",
        "A compaction copies the latest values from the closed segments 1 and 2 into segment 4.",
    ),
    Stop(
        44.0,
        "Install",
        "Segment 4 is durable, so it replaces its inputs in the manifest, and they are deleted.",
    ),
    Stop(
        fault(PowerLoss),
        "Power loss",
        "The power fails during the next compaction, whose output is not in the manifest yet.",
    ),
    Stop(
        answered("reader", "get"),
        "Recovered",
        "The store has rebuilt its index from the segments in the manifest, and nothing is lost.",
    ),
)
DEMO = Demo(_power_loss, STOPS)
BENCHMARK = Benchmark(_writes, "put")
