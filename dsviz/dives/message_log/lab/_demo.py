"""The run that capstone A opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.dives.message_log.lab._cluster import few_records
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, holds
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario


def _old_leader_returns(classes: Classes) -> Scenario:
    run = few_records(classes, 370, p1=(50, 85), p2=(185,))
    faults = (Partition(("b1", "p1"), ("b2", "b3", "ctl", "p2"), 80, 165),)
    return replace(run, name="The finished log", faults=faults)


def _records(classes: Classes) -> Scenario:
    return few_records(classes, 580, p1=range(50, 550, 10))


STOPS = (
    Stop(
        answered("p1", "produce"),
        "Committed",
        "The followers have fetched p1-1 from the leader, b1. It is committed, so p1 has its ok.",
        highlight=("p1", "p1-1"),
    ),
    Stop(
        holds("b1", "p1-2"),
        "Cut off",
        "The network has cut off b1 and p1. b1 appends p1-2, but cannot commit it.",
        highlight=("b1", "p1-2"),
        delay=5,
    ),
    Stop(
        answered("p2", "produce"),
        "Diverged",
        "b2 leads in a new epoch, and has committed p2-1 at the offset at which b1 has p1-2.",
        highlight=("b1", "b2", "p1-2", "p2-1"),
    ),
    Stop(
        holds("b1", "p2-1"),
        "Truncated",
        "The network has healed. b1 now follows b2, and has replaced p1-2 with p2-1.",
        highlight=("b1", "p2-1"),
        delay=0.5,
    ),
    Stop(
        answered("p1", "produce", value="p1-2"),
        "Retried",
        "p1 has sent p1-2 again. Every record is now in the log exactly once.",
        highlight=("p1", "p1-2"),
    ),
)
DEMO = Demo(_old_leader_returns, STOPS)
BENCHMARK = Benchmark(_records, "produce", "record")
