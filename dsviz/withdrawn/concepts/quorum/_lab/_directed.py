"""The runs of the steps of lab 04 in version 1."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.concepts.quorum.lab._cluster import HOP, Values, cluster, read
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.scenario import Scenario


def lonely(classes: Classes) -> Scenario:
    """One replica that nobody talks to: it starts, loses power, and starts again."""
    faults = (PowerLoss(("r1",), at=20), Restart("r1", at=40))
    return Scenario("lonely replica", {"r1": classes["Replica"]()}, 100, Network(HOP), faults)


def one_write(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A single write."""
    work = {"c1": [Values(seed).write("k1", 0)]}
    yield Case("a single write", cluster(classes, "one write", n, work), seed)


def writes_at_once(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Three clients write through one coordinator at the same time."""
    v = Values(seed)
    work = {client: [v.write("k1", 0)] for client in ("c1", "c2", "c3")}
    yield Case("three writes at once", cluster(classes, "writes at once", n, work), seed)


def write_and_read(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A write, then reads at both coordinators."""
    v = Values(seed)
    work = {"c1": [read("k2", 0), v.write("k1"), read("k2"), v.write("k2"), read("k1")]}
    yield Case("writes and reads in turn", cluster(classes, "write, read", n, work), seed)
