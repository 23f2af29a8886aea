"""The check of each step of lab 07. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.eventual_consistency.lab._cluster import SITES, Roams
from dsviz.concepts.eventual_consistency.lab._invariants import replies_are_true
from dsviz.concepts.eventual_consistency.lab._model import (
    follows_the_model,
    tags_are_kept,
    tags_are_new,
)
from dsviz.concepts.eventual_consistency.lab._situations import RUNS
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Situation, step
from dsviz.grading.lab import Check, Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Cut, Delay, Duplicate, Fault, Partition, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)

Clients = dict[str, tuple[Op, ...]]


def add(item: str, to: str, at: float) -> Op:
    """Return the operation that adds an item at a replica."""
    return Op("add", "cart", item, to, at)


def remove(item: str, to: str, at: float) -> Op:
    """Return the operation that removes an item at a replica."""
    return Op("remove", "cart", item, to, at)


def read(to: str, at: float) -> Op:
    """Return the operation that reads the cart at a replica."""
    return Op("read", "cart", to=to, at=at)


def family(clients: Clients, until: float, classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that is small enough to follow. The replicas gossip at 20 ms, 40 ms, …"""
    nodes: dict[str, Node] = {
        name: Roams(operations=work, timeout=500.0) for name, work in clients.items()
    }
    nodes |= dict.fromkeys(SITES, classes["Cart"]())
    return Scenario("a shared cart", nodes, until, Network(2.0))


def _run(name: str, *faults: Fault, until: float = 0, **clients: tuple[Op, ...]) -> Situation:
    """Return a situation that by default leaves time for its last request to be overdue."""
    last = max(op.at or 0 for work in clients.values() for op in work)
    setting = replace(RUNS, cluster=partial(family, clients, until or last + 65))
    advice = _TEXT.hint("follow-the-tags")
    return Situation(name, advice, lambda at: faults, setting=setting)


def _apart(site: str, at: float, ms: float) -> Fault:
    return Partition((site,), tuple(other for other in SITES if other != site), at, ms)


def _blackout(sites: tuple[str, ...], at: float) -> tuple[Fault, ...]:
    return (PowerLoss(sites, at), *(Restart(site, at + 5) for site in sites))


ADDING = (
    _run(
        _TEXT.name("no-faults"),
        alice=(add("milk", "a", 2), add("tea", "a", 8), read("a", 14)),
        bob=(add("jam", "b", 25),),
    ),
    _run(_TEXT.name("item-added-twice"), alice=(add("milk", "a", 2), add("milk", "a", 25))),
)
MERGING = (
    _run(
        _TEXT.name("concurrent-adds"),
        alice=(add("milk", "a", 2), read("a", 32)),
        bob=(add("tea", "b", 8), read("b", 26)),
    ),
    _run(
        _TEXT.name("replica-partitioned-in-step"),
        _apart("c", 1, 50),
        alice=(add("milk", "a", 2), add("jam", "a", 25), read("a", 66)),
        bob=(add("tea", "c", 8), read("c", 66)),
    ),
    _run(
        _TEXT.name("indirect-gossip-in-step"),
        Partition(("a",), ("c",), 1, 200),
        alice=(add("milk", "a", 2),),
        bob=(read("c", 46),),
    ),
)
# The merge does not know about tombstones yet, so no gossip may bring a removed tag back.
REMOVING = (
    _run(
        _TEXT.name("partitioned-removal"),
        _apart("a", 1, 200),
        alice=(
            add("milk", "a", 2),
            add("tea", "a", 8),
            add("milk", "a", 14),
            remove("milk", "a", 25),
            read("a", 32),
        ),
    ),
    _run(
        _TEXT.name("item-removed-twice-and-added-again"),
        _apart("a", 1, 200),
        alice=(
            add("milk", "a", 2),
            remove("milk", "a", 25),
            remove("milk", "a", 32),
            add("milk", "a", 45),
            read("a", 52),
        ),
    ),
    _run(
        _TEXT.name("remove-remote-item"),
        _apart("a", 25, 200),
        alice=(add("milk", "a", 8), remove("milk", "a", 45), read("a", 52)),
        bob=(add("milk", "b", 2),),
    ),
)
GROCERIES = ("milk", "tea", "jam", "eggs")
BURYING = (
    _run(
        _TEXT.name("gossip-crosses-removal"),
        alice=(add("milk", "a", 2), remove("milk", "a", 25), read("a", 46)),
        bob=(read("b", 52),),
    ),
    _run(
        _TEXT.name("add-concurrent-with-removal"),
        alice=(add("milk", "a", 2), remove("milk", "a", 25), read("a", 46), read("a", 66)),
        bob=(add("milk", "b", 28), read("b", 46), read("c", 66)),
    ),
    _run(
        _TEXT.name("stale-state-arrives-late-in-step"),
        Delay(50, "c", "b", 35, 10),
        alice=(
            *(add(item, "a", 1 + 4.5 * i) for i, item in enumerate(GROCERIES)),
            *(remove(item, "a", 22 + 4.5 * i) for i, item in enumerate(GROCERIES)),
        ),
        bob=(read("b", 46), read("b", 93)),
    ),
    _run(
        _TEXT.name("indirect-removal"),
        Partition(("a",), ("c",), 23, 200),
        alice=(add("milk", "a", 2), add("tea", "a", 8), remove("milk", "a", 25), read("a", 66)),
        bob=(remove("tea", "c", 28), read("b", 46), read("c", 66)),
    ),
    _run(  # slow enough for a cart that holds its changes
        _TEXT.name("gossip-crosses-removal"),
        alice=(add("milk", "a", 2), remove("milk", "a", 65), read("a", 146)),
    ),
)
COUNTING = (
    _run(_TEXT.name("change-gossiped"), alice=(add("milk", "a", 2),), bob=(read("b", 26),)),
    _run(
        _TEXT.name("states-late-and-duplicated"),
        Delay(50, "a", "b", 15, 10),
        Duplicate(1.0, "a", "c", 1, 100),
        alice=(add("milk", "a", 2), add("tea", "a", 25), remove("milk", "a", 45)),
        bob=(add("jam", "b", 26), read("b", 73)),
    ),
    MERGING[2],
)
WAITING = (
    _run(_TEXT.name("client-reads-at-another-replica"), alice=(add("milk", "a", 2), read("b", 8))),
    _run(
        _TEXT.name("replica-other-changes-than-client"),
        _apart("a", 1, 50),
        alice=(add("milk", "a", 2), read("b", 26)),
        bob=(add("tea", "b", 2), add("jam", "b", 8), read("b", 30)),
        until=130,
    ),
    _run(
        _TEXT.name("two-waiting-reads"),
        # Only one state reaches b, because a second would release a read that the first skipped.
        # It comes late enough for both reads to wait, even if the adds take 40 ms.
        Cut("c", "b", 1, 200),
        Cut("a", "b", 1, 54),
        Cut("a", "b", 75, 200),
        alice=(add("milk", "a", 2), read("b", 14)),
        bob=(add("tea", "a", 2), read("b", 14)),
        until=130,
    ),
    _run(
        _TEXT.name("session-spans-replicas"),
        _apart("c", 1, 50),
        alice=(add("milk", "a", 2), add("tea", "c", 8), read("b", 14)),
        until=130,
    ),
    _run(_TEXT.name("empty-token"), bob=(read("b", 2),)),
    _run(
        _TEXT.name("no-gossip-arrives"),
        _apart("a", 1, 200),
        alice=(add("milk", "a", 2), read("a", 8)),
    ),
)
RESTARTING = (
    _run(
        _TEXT.name("all-replicas-lose-power-in-step"),
        *_blackout(SITES, 47),
        alice=(add("milk", "a", 2),),
        bob=(read("a", 55), add("tea", "a", 62)),
    ),
    _run(
        _TEXT.name("power-loss-after-removal"),
        *(Cut("a", other, 25, 200) for other in ("b", "c")),
        *_blackout(("a",), 67),
        alice=(add("milk", "a", 2), add("tea", "a", 8), remove("milk", "a", 26)),
        bob=(read("a", 86), add("jam", "a", 95), read("a", 105)),
    ),
)
SAVING = (
    _run(
        _TEXT.name("power-fails-just-after-add"),
        *_blackout(("a",), 10),
        alice=(add("milk", "a", 2),),
        bob=(read("a", 24),),
    ),
    _run(
        _TEXT.name("power-fails-just-after-removal"),
        *_blackout(("a",), 33),
        alice=(add("milk", "a", 2), remove("milk", "a", 25), read("a", 46)),
    ),
    WAITING[0],
)

CARTS = (no_errors, follows_the_model, tags_are_kept, tags_are_new)
VECTORS = (no_errors, partial(follows_the_model, vectors=True))
SESSIONS = (no_errors, partial(follows_the_model, vectors=True, waits=True))


def _step(id: str, cart: str, promises: tuple[Property, ...], runs: tuple[Situation, ...]) -> Check:
    return step(id, replace(RUNS, promises=promises), {"Cart": cart}, *runs)


CHECKS = (
    _step("add", "AddingCart", CARTS, ADDING),
    _step("merge", "MergingCart", CARTS, MERGING),
    _step("remove", "RemovingCart", CARTS, REMOVING),
    _step("tombstones", "ORSetCart", (no_errors, follows_the_model), (*BURYING, *MERGING)),
    _step("vector", "VersionedCart", VECTORS, COUNTING),
    _step("token", "SessionCart", SESSIONS, WAITING),
    _step("disk", "DurableCart", SESSIONS, RESTARTING),
    _step("acknowledge", "Cart", (*SESSIONS, replies_are_true), SAVING),
)
