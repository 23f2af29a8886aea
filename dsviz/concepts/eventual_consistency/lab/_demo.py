"""The run that lab 07 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.eventual_consistency.lab._cluster import cluster
from dsviz.concepts.eventual_consistency.lab._steps import add, family, read, remove
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, in_flight
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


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
    _stop("demo.add", answered("alice", "add")),
    _stop("demo.gossip", in_flight("state", src="a")),
    _stop("demo.partition", answered("bob", "add")),
    _stop("demo.a-read-waits", arrives("read", dst="c")),
    _stop("demo.converged", answered("alice", "read")),
)
DEMO = Demo(_changes_during_a_partition, STOPS)
BENCHMARK = Benchmark(_requests, "add", "add")
