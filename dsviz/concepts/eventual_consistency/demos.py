"""The scenarios of lesson 07, built around the replica classes that the notebook defines."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check._outages import still_down
from dsviz.check.convergence import Converged
from dsviz.check.sessions import read_your_writes, writes_follow_reads
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.eventual_consistency._views import _token_checks
from dsviz.concepts.eventual_consistency.checks import (
    _arrival,
    _held,
    _informed,
    _latest_write_wins,
    _stays_removed,
    _undone,
    _why_unjudged,
)
from dsviz.concepts.eventual_consistency.cluster import SITES
from dsviz.concepts.eventual_consistency.cluster import Peer as Peer
from dsviz.concepts.eventual_consistency.cluster import SessionClient as SessionClient
from dsviz.content._cast import Cast
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import ClockSkew, Partition
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_named = Cast(__file__, "shop")
_alice_alone = Cast(__file__, "alice-alone")
_bob_in_berlin = Cast(__file__, "bob-in-berlin")
_BOB_CUT_OFF = Partition(("a", "b", "Alice"), ("c", "Bob"), at=1500, duration=1000)


class _ConvergedAtEnd(Converged):
    def __call__(self, trace: Trace) -> Verdict:
        verdict = replace(_with_names(super().__call__, SITES, trace), _final=True)
        if len(set(SITES) - set(still_down(trace))) < 2:
            return Verdict(self.name, "undecided", "Fewer than two replicas are running.")
        if verdict.status != "violated":
            return verdict
        held = _held(trace)
        each = joined([f"{trace._name(site)} has {_in_words(held[site])}" for site in held])
        # Convergence is promised only to replicas that can communicate.
        changed = max(trace.shown(site, self.shown)[-1][0] for site in held)
        heard = {(e.peer, e.node) for e in trace.select("deliver") if e.sent_at > changed}
        if any({(x, y), (y, x)} <= heard and held[x] != held[y] for x in held for y in held):
            return replace(verdict, sentence=f"{each}, although they have exchanged gossip.")
        text = (
            f"The replicas still differ: {each}. "
            "Gossip has not passed both ways between them since the last change."
        )
        return Verdict(self.name, "undecided", text)


def _in_words(value: Any) -> str:
    if isinstance(value, tuple | list):
        return " + ".join(map(str, value)) or "nothing"
    return "nothing" if value is None else str(value)


CONVERGED: Converged = _ConvergedAtEnd("replica", "holds", name="replicas converge")


def _with_names(check: Callable[[Trace], Verdict], ids: tuple[str, ...], trace: Trace) -> Verdict:
    """Name these nodes in a verdict. The player replaces only ids that end in a digit."""
    verdict = check(trace)
    names = {id: trace._cast[id]["name"] for id in ids if id in trace._cast}
    sentence = re.sub(r"\w+", lambda word: names.get(word[0].lower(), word[0]), verdict.sentence)
    return replace(verdict, sentence=sentence)


def cut_off(kind: type[Peer]) -> Scenario:
    """Return a run in which Alice and Bob each add an item during a partition."""
    cluster: dict[str, Node] = {
        "Alice": Client(operations=(Op("write", "bread", 1, "a", 200),)),
        "Bob": Client(operations=(Op("write", "milk", 1, "c", 400),)),
    }
    cluster |= dict.fromkeys(SITES, kind(key="bread"))
    cut = replace(_BOB_CUT_OFF, at=100, duration=1500)
    return _named(Scenario("Cairo is cut off", cluster, 1700, Network(5.0), (cut,)))


def reloads(kind: type[Peer]) -> Scenario:
    """Return the run of `roaming`, in which Alice raises the quantity of milk 100 times."""
    return _alice_alone(
        replace(
            _roaming(kind, "Alice", "milk", range(1, 101), 50.0, {"key": "milk"}),
            name="100 reloads",
            checks=(read_your_writes,),
            _views=_token_checks,
        )
    )


def partition(kind: type[Peer], resolve: bool = False) -> Scenario:
    """Return a run with a write on each side of a partition. Alice may `resolve` the conflict."""
    alice = [Op("write", "dinner", "pasta", "a", 100), Op("write", "dinner", "tacos", "a", 900)]
    if resolve:
        alice += [Op("read", "dinner", to="a", at=2500), Op("write", "dinner", "pizza", "a", 2600)]
    cluster: dict[str, Node] = {
        "Alice": Client(operations=tuple(alice)),
        "Bob": Client(operations=(Op("write", "dinner", "sushi", "c", 1100),)),
    }
    cluster |= dict.fromkeys(SITES, kind(key="dinner"))
    cut = Partition(("a", "b", "Alice"), ("c", "Bob"), at=850, duration=700)
    duration = 3500 if resolve else 2500
    return _named(Scenario("a partition", cluster, duration, Network(5.0), (cut,), (CONVERGED,)))


def clock_skew(kind: type[Peer]) -> Scenario:
    """Return a run in which the clock of b is two seconds ahead."""
    bob = (Op("read", "x", to="a", at=1900), Op("write", "x", 2, "a", 2000))
    cluster: dict[str, Node] = {
        "Alice": Client(operations=(Op("write", "x", 1, "b", 1000),)),
        "Bob": Client(operations=bob),
        "Carol": Client(operations=(FinalRead("read", "x", to="c", at=3800),)),
    }
    cluster |= dict.fromkeys(SITES, kind())
    checks = (CONVERGED, _latest_write_wins)
    return _named(Scenario("clock skew", cluster, 4000, Network(5.0), _skew(2000.0), checks))


def _skew(ms: float) -> tuple[ClockSkew, ...]:
    return (ClockSkew("b", ms, at=0),) if ms else ()


def roaming(kind: type[Peer], pause: float = 50.0, rounds: int = 100, **options: float) -> Scenario:
    """Return a run in which a client writes and then reads once a second, at random replicas."""
    return _roaming(kind, "r", "x", range(rounds), pause, options)


def _roaming(
    kind: type[Peer], client: str, key: str, values: range, pause: float, options: dict[str, Any]
) -> Scenario:
    random, work, at = Random("roaming"), [], 500.0
    for number in values:
        home, away = random.choice(SITES), random.choice(SITES)
        work += [Op("write", key, number, home, at), Op("read", key, to=away, at=at + 10 + pause)]
        at += 1000.0
    cluster: dict[str, Node] = {client: SessionClient(operations=tuple(work), timeout=5000)}
    cluster |= {name: kind(first=200 * (1 + i / 3), **options) for i, name in enumerate(SITES)}
    return Scenario("a client that roams", cluster, at + 1000, Network(5.0), checks=(CONVERGED,))


def _trip(kind: type[Peer], interval: float, skew: float) -> Scenario:
    """Return a short run in which r writes three values, and reads each at another replica."""
    work = (
        Op("write", "x", 1, "b", 100), Op("read", "x", to="a", at=200),
        Op("write", "x", 2, "a", 400), Op("read", "x", to="c", at=500),
        Op("write", "x", 3, "c", 700), Op("read", "x", to="b", at=800),
        FinalRead("read", "x", to="a", at=1800),
    )  # fmt: skip
    cluster: dict[str, Node] = {"r": SessionClient(operations=work, timeout=2000)}
    cluster |= dict.fromkeys(SITES, kind(first=interval, interval=interval))
    # Missions and found runs know this check by its older id.
    converged = labeled(CONVERGED.name)(replace(CONVERGED, name="sites converge"))
    checks = (
        partial(_with_names, read_your_writes, ("r",)),
        converged,
        _latest_write_wins,
    )
    return _named(Scenario("a trip", cluster, 2000, Network(5.0), _skew(skew), checks))


def conversation(kind: type[Peer]) -> Scenario:
    """Return a run in which Bob reads a question at a, and replies at b, where Carol reads."""
    work = {
        "Alice": (Op("write", "question", "Lunch?", "a", 20),),
        "Bob": (Op("read", "question", to="a", at=50), Op("write", "reply", "Yes!", "b", 80)),
        "Carol": (Op("read", "reply", to="b", at=110), Op("read", "question", to="b", at=140)),
    }
    cluster: dict[str, Node] = {name: SessionClient(operations=ops) for name, ops in work.items()}
    cluster |= dict.fromkeys(SITES, kind(key="reply"))
    return Scenario("a conversation", cluster, 1000, Network(5.0), checks=(writes_follow_reads,))


def _both_changes_survive(trace: Trace) -> Verdict:
    """Check that Bob ends up with what he added, and without the removed bread."""
    name = "both changes survive"
    verdict, history = partial(Verdict, name, _final=True), trace.history()
    reads = [op for op in history if op.f == "read"]
    changes = {(op.process, op.f, op.value): op for op in history if op.f != "read"}
    keys = [("Bob", "add", "milk"), ("Alice", "remove", "milk"), ("Alice", "remove", "bread")]
    milk, removal, bread = map(changes.get, keys)
    eggs = changes.get(("Bob", "add", "eggs"))
    lasting = [
        (eggs, "Bob added eggs and nobody removed them, but they are not in his cart."),
        (milk, "Bob added milk, but it is not in his cart."),
        (bread, "Bob sees the bread that was removed."),
    ]
    if milk and removal and milk.status == removal.status == "ok":
        arrival = _arrival(trace, removal)
        if arrival.node in _informed(trace, milk, arrival):  # so it was meant for Bob's milk too
            lasting = [(op, text) for op, text in lasting if op is not milk]
    for op, text in lasting:
        if op and (damage := _undone(trace, name, op, text)) is not None:
            return damage
    if not (milk and removal and bread):
        return verdict("undecided", "Some of the shoppers' changes have not been made.")
    unsure = [op for op in changes.values() if op.status != "ok"]
    judged = [*unsure, milk, removal, bread, *([eggs] if eggs else [])]
    if why := _why_unjudged(trace, judged, reads):
        return verdict("undecided", why)
    if "milk" not in reads[-1].result:
        return verdict("ok", "Alice removed the milk after Bob's addition had reached Atlanta.")
    return verdict("ok", "Bob's milk is in the cart, and the bread is gone.")


def concurrent_changes(kind: type[Peer], eggs: bool = False) -> Scenario:
    """Return a run in which Alice empties the cart while Bob, who is cut off, adds milk again.

    With `eggs`, he first adds eggs, which nobody removes.
    """
    alice = (
        Op("add", "cart", "milk", "a", 100),
        Op("add", "cart", "bread", "a", 200),
        Op("remove", "cart", "milk", "a", 2000),
        Op("remove", "cart", "bread", "a", 2100),
    )
    bob = [Op("add", "cart", "eggs", "c", 1800)] if eggs else []
    bob += [Op("add", "cart", "milk", "c", 1900), FinalRead("read", "cart", to="c", at=3900)]
    cluster: dict[str, Node] = {
        "Alice": Client(operations=alice),
        "Bob": Client(operations=tuple(bob)),
    }
    cluster |= dict.fromkeys(SITES, kind(key="cart"))
    checks = (CONVERGED, _both_changes_survive)
    return _named(
        Scenario("concurrent changes", cluster, 4000, Network(5.0), (_BOB_CUT_OFF,), checks)
    )


def long_partition(kind: type[Peer]) -> Scenario:
    """Return a run in which c misses a removal."""
    edits = (("add", "milk", 100), ("add", "bread", 200), ("remove", "milk", 2000))
    bob = (Op("read", "cart", to="b", at=8000), FinalRead("read", "cart", to="b", at=11_000))
    cluster: dict[str, Node] = {
        "Alice": Client(operations=tuple(Op(f, "cart", item, "a", at) for f, item, at in edits)),
        "Bob": Client(operations=bob),
    }
    cluster |= dict.fromkeys(SITES, kind(key="cart"))
    cut = Partition(("c",), ("a", "b", "Alice", "Bob"), at=1500, duration=7500)
    checks = (CONVERGED, _stays_removed)
    return _bob_in_berlin(Scenario("a removed item", cluster, 12_000, Network(5.0), (cut,), checks))


def every_like_counts(trace: Trace) -> Verdict:
    """Check that every read at the end returns the number of likes."""
    name, history = "every like counts once", trace.history()
    likes = sum(op.f == "like" for op in history)
    totals = [op.result for op in history if op.f == "read"]
    text = f"After {likes} likes, the replicas report {totals}."
    return Verdict(name, "ok" if set(totals) == {likes} else "violated", text)


def likes(kind: type[Peer]) -> Scenario:
    """Return a run with six likes, spread over the replicas, and a late read at each replica."""
    work = [Op("like", "x", to=name, at=100 + 150 * i) for i, name in enumerate("abacab")]
    work += [Op("read", "x", to=name, at=4000) for name in SITES]
    cluster: dict[str, Node] = {"fans": Client(operations=tuple(work))}
    cluster |= dict.fromkeys(SITES, kind())
    return Scenario("likes", cluster, 4100, Network(5.0), checks=(every_like_counts,))
