"""What the search may do to the store and the writers of lab 01."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.immutability.lab._cluster import SETTLED, Reads, browsing
from dsviz.concepts.immutability.lab._invariants import KEEP, LEASE
from dsviz.concepts.immutability.lab._properties import PROMISES
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

WRITERS, READERS = ("w1", "w2"), ("reader1", "reader2")
PATIENCE = 200  # ms until a client moves on to its next item
_LINK_FAULTS = ("Delay", "Duplicate", "Reorder")
_CRASHES = Nodes(WRITERS, ("Crash", "Pause"), 230)
MODEL = FaultModel(
    (_CRASHES, Links(between(WRITERS, ("store",)), _LINK_FAULTS, 260)),
    until=70,
    timeouts=(10, PATIENCE),
)
#: A writer may wait for a reply, so rule 7 is checked only when no reply is delayed for long.
RECOVERY = replace(MODEL, groups=(_CRASHES, Links(between(WRITERS, ("store",)), _LINK_FAULTS, 12)))
PINS = FaultModel(
    (Links(between(READERS, ("store",)), _LINK_FAULTS, 150),), until=500, timeouts=(KEEP,)
)


def appends(classes: Classes, seed: int, over: float, more: int = 0) -> Scenario:
    """Return two clients that add items at about the same time, and one more after the faults."""
    random, nodes = Random(seed), dict[str, Node]()
    for client, writer in zip(("ann", "bob"), WRITERS, strict=True):
        during = random.sample(range(1, MODEL.until + 20 * more), random.randint(1, 5) + more)
        times = [*sorted(during), over + 1]
        work = (Op("write", "list", f"{client[0]}{n}", writer, at) for n, at in enumerate(times))
        nodes[client] = Client(operations=tuple(work), timeout=PATIENCE)
        nodes[writer] = classes["Writer"]()
    end = over + PATIENCE + SETTLED + 50
    reads = (Op("read", "list", to="store", at=at) for at in (random.randint(1, int(over)), end))
    nodes |= {"reader": Reads(operations=tuple(reads)), "store": classes["Store"]()}
    return Scenario("a list of versions", nodes, end + 10, Network(2.0))


def pins(classes: Classes, seed: int, over: float) -> Scenario:
    """Return readers that pin and release versions at random, while an auditor asks for them."""
    return replace(browsing(len(READERS), classes, seed, over), duration=over + LEASE + KEEP)


_APPENDS = Search("appends", appends, MODEL, PROMISES, runs=750, waived=("goes on",))
_PINS = Search("pins", pins, PINS, PROMISES[:2], runs=280)
_RECOVERY = Search("recovery", appends, RECOVERY, PROMISES, runs=220)
SEARCHES = (
    _APPENDS,
    _RECOVERY,
    _PINS,
    odd_values(_APPENDS, 30, writes=("write",), values=("", "a", "a10")),
    long_runs(_APPENDS, 16, partial(appends, more=60), times=20),
    long_runs(_PINS, 12),
    long_outages(replace(_RECOVERY, model=replace(MODEL, groups=(_CRASHES,))), 15),
)
