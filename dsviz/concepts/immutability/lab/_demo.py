"""The run that lab 01 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.immutability.lab._cluster import ScriptedReader, shopping
from dsviz.concepts.immutability.lab._steps import done, read
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, in_flight
from dsviz.sim.scenario import Scenario


def _two_writers_and_a_slow_reader(classes: Classes) -> Scenario:
    made = shopping({"ann": {"milk": 20}, "bob": {"tea": 21}}, 180, classes, 1, 0)
    reader = ScriptedReader(script=(read(5), read(150, 1), done(165, 1)))
    return replace(made, name="The finished store", nodes={**made.nodes, "r1": reader})


def _appends(classes: Classes) -> Scenario:
    writes = {
        name: {f"{name}{i}": float(first + 60 * i) for i in range(10)}
        for name, first in (("ann", 20), ("bob", 21))
    }
    made = shopping(writes, 650, classes, 1, 0)
    return replace(made, nodes={name: node for name, node in made.nodes.items() if name != "r1"})


STOPS = (
    Stop(
        arrives("page", dst="r1"),
        "Snapshot",
        "The reader r1 gets version 1, the empty list. The store pins that version for it.",
        highlight=("r1", "store"),
    ),
    Stop(
        in_flight("published", dst="w1"),
        "New version",
        "Both writers have read version 1. w1 publishes first, so its milk becomes version 2.",
        highlight=("w1", "store", "published"),
    ),
    Stop(
        in_flight("outdated"),
        "Conflict",
        "The list from w2 has no milk, because it was built from version 1. The store rejects it.",
        highlight=("w2", "store", "outdated"),
    ),
    Stop(
        answered("bob"),
        "Retry",
        "w2 has read the list again and added the tea to it. Version 3 has both items.",
        highlight=("bob", "w2", "store"),
    ),
    Stop(
        arrives("page", dst="r1"),
        "Slow reader",
        "Version 2 has been deleted, but r1 can still read version 1, because of its pin.",
        highlight=("r1", "store"),
    ),
    Stop(
        arrives("done", src="r1"),
        "Clean-up",
        "r1 has released its pin, so the garbage collector has deleted version 1 too.",
        highlight=("store",),
        delay=15,
    ),
)
DEMO = Demo(_two_writers_and_a_slow_reader, STOPS)
BENCHMARK = Benchmark(_appends, "write")
