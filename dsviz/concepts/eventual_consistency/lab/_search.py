"""What the search may do to the replicas of lab 07."""

from __future__ import annotations

from functools import partial
from random import Random

from dsviz.concepts.eventual_consistency.lab._cluster import SITES, Roams
from dsviz.concepts.eventual_consistency.lab._invariants import WITHIN, replies_are_true
from dsviz.concepts.eventual_consistency.lab._properties import sites_converge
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
from dsviz.grading.properties import no_errors
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

CONVERGED = 350  # ms after the last fault
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (Nodes(SITES, ("PowerLoss",), 60), Links(between(SITES, SITES), _LINK_FAULTS, 140)),
    until=110,
    timeouts=(20, 40),
)


def _shop(classes: Classes, seed: int, last_reads: float, end: float, more: int = 0) -> Scenario:
    """Return changes to a few items, and a last read at each replica.

    The clients may all prefer one replica, whose numbers then reach two digits.
    """
    random = Random(seed)
    items = ("milk", "tea", "jam")[: random.randint(1, 3)]
    items += tuple(f"item{n}" for n in range(more // 3))  # or later changes would hide any damage
    sites = (*SITES, *random.choice(SITES) * random.choice((0, 0, 9)))
    kinds = ("add", "add", "remove", *("read",) * random.randint(0, 3))
    nodes: dict[str, Node] = {}
    clients = random.choice((1, 2, 3) if more else (1, 2, 3, 5))  # many reads can wait at once
    for name in ("cat", "dan", "fay", "gus", "hal")[:clients]:
        work = []
        count = random.choice((3, 6, 10)) + more
        for at in sorted(random.sample(range(1, MODEL.until + 20 + 7 * more), count)):
            kind = random.choice(kinds)
            item = None if kind == "read" else random.choice(items)
            work.append(Op(kind, "cart", item, random.choice(sites), at))
        nodes[name] = Roams(operations=tuple(work), timeout=WITHIN + 10)
    for site in SITES:
        nodes[f"look-{site}"] = Roams(operations=(Op("read", "cart", to=site, at=last_reads),))
    nodes |= dict.fromkeys(SITES, classes["Cart"]())
    return Scenario("a crowded cart", nodes, end, Network(2.0))


def changes(classes: Classes, seed: int, over: float, more: int = 0) -> Scenario:
    """Return a run that ends after two more rounds of gossip."""
    return _shop(classes, seed, over + 50, over + 60, more)


def convergence(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that lasts until the replicas have to agree."""
    # A client that has waited for timeouts makes its last changes late.
    last_reads = max(over + CONVERGED, MODEL.until + 10 * (WITHIN + 10) + 100)
    return _shop(classes, seed, last_reads, last_reads + WITHIN + 5)


_SAFETY = (no_errors, replies_are_true)
_CHANGES = Search("changes", changes, MODEL, _SAFETY, runs=440, probes=("read",))
_CONVERGENCE = Search("convergence", convergence, MODEL, (*_SAFETY, sites_converge), runs=55)
SEARCHES = (
    _CHANGES,
    _CONVERGENCE,
    odd_values(_CHANGES, 30, writes=("add", "remove"), values=("", "a1", "a10")),
    long_runs(_CHANGES, 12, partial(changes, more=120)),
    long_outages(_CONVERGENCE, 15),
)
