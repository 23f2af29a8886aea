"""The run that lab 07 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.eventual_consistency.lab._cluster import cluster
from dsviz.concepts.eventual_consistency.lab._steps import add, family, read, remove
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, in_flight
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario


def _changes_during_a_partition(classes: Classes) -> Scenario:
    clients = {
        "alice": (add("milk", "a", 5), remove("milk", "a", 32), read("c", 52)),
        "bob": (add("tea", "c", 44),),
    }
    faults = (Partition(("c",), ("a", "b"), 28, 30),)
    return replace(family(clients, 75, classes, 1, 0), name="The finished cart", faults=faults)


def _requests(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    Stop(
        answered("alice", "add"),
        "Add",
        "Alice adds milk at replica a, which gives it the tag a1 and answers on its own.",
        highlight=("alice", "a"),
    ),
    Stop(
        in_flight("state", src="a"),
        "Gossip",
        "Every 20 ms, each replica sends its state to the other two, so b and c get the milk.",
        highlight=("a", "b", "c", "state"),
    ),
    Stop(
        answered("bob", "add"),
        "Partition",
        "c is cut off. Alice has removed the milk at a, and Bob adds tea at c, which still has it.",
        highlight=("bob", "a", "c"),
    ),
    Stop(
        arrives("read", dst="c"),
        "A read waits",
        "Alice reads at c. Her session token shows that c lacks her removal, so the read waits.",
        highlight=("alice", "c"),
    ),
    Stop(
        answered("alice", "read"),
        "Converged",
        "The partition has healed, and gossip has merged both changes. Alice sees only the tea.",
        highlight=("alice", "a", "b", "c"),
    ),
)
DEMO = Demo(_changes_during_a_partition, STOPS)
BENCHMARK = Benchmark(_requests, "add", "add")
