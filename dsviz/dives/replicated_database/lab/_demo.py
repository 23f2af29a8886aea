"""The run that capstone B opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.dives.replicated_database.lab._cluster import MONITORS, few_writes
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, holds
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario


def _old_primary_returns(classes: Classes) -> Scenario:
    run = few_writes(classes, 360, app=(45, 250), atm=(95,))
    faults = (Partition(("a", "atm"), ("b", "c", "app", "reader", *MONITORS), 85, 200),)
    return replace(run, name="The finished database", faults=faults)


def _writes(classes: Classes) -> Scenario:
    return few_writes(classes, 580, app=range(45, 545, 20))


STOPS = (
    Stop(
        answered("app", "write"),
        "Committed",
        "The primary, a, has written w1 to its write-ahead log (WAL), and a standby has confirmed "
        "its copy. Only then does app get its ok.",
        highlight=("app", "w1"),
    ),
    Stop(
        holds("a", "t1"),
        "Cut off",
        "The network has cut off a and atm. a appends t1, but cannot commit it.",
        highlight=("a", "t1"),
        delay=5,
    ),
    Stop(
        arrives("vote", dst="b"),
        "Failover",
        "The monitors have reported that the lease of a has expired. With the vote of c, b becomes "
        "the primary of epoch 2.",
        highlight=("b", "c"),
        delay=1.5,
    ),
    Stop(
        answered("app", "write", value="w2"),
        "Diverged",
        "b has committed w2 at the position at which a has t1. a still believes that it is the "
        "primary, but answers no client.",
        highlight=("a", "b", "t1", "w2"),
    ),
    Stop(
        holds("a", "w2"),
        "Rejoined",
        "The network has healed, and a is a standby. It has discarded t1, which was never "
        "acknowledged, and has both acknowledged writes.",
        highlight=("a", "w2"),
        delay=1.5,
    ),
)
DEMO = Demo(_old_primary_returns, STOPS)
BENCHMARK = Benchmark(_writes, "write")
