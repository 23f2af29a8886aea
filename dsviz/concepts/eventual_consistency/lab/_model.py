"""A model of the replicas, against which the steps of lab 07 are checked.

The graded invariants read each cart against its token, which means little until the learner
merges the version vectors. The model instead works out from the messages which changes each
replica has. It believes a vector only where the rules leave a choice: whether a change that is not
acknowledged has taken effect, and whether a merge since the last gossip survived a power loss.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.eventual_consistency.lab import _invariants as invariants
from dsviz.concepts.eventual_consistency.lab._cluster import SITES
from dsviz.concepts.eventual_consistency.lab._invariants import Token, _Ledger, _token
from dsviz.trace import Message, Trace


def follows_the_model(trace: Trace, vectors: bool = False, waits: bool = False) -> Verdict:
    """Check every answer, and optionally the version `vectors` and that a read `waits`."""
    model = _Model(vectors, waits)
    for step in timeline(trace):
        verdict = model.overdue(step.time)
        if verdict is None:
            verdict = model.follow(step)
        if verdict is not None:
            if step.node in model.restarted and verdict.check != invariants.PROMPT:
                return replace(verdict, check=invariants.RESTORED)
            return replace(verdict, label=invariants.LABELS.get(verdict.check, verdict.label))
    passed = Verdict(invariants.NOT_LOST, "ok", "Every read showed its replica's changes.")
    overdue = model.overdue(trace.duration)
    return passed if overdue is None else overdue


def tags_are_kept(trace: Trace) -> Verdict:
    """Check in the gossip that each add makes a new tag, and each removal its tombstones."""
    return next(
        _tag_violations(trace), Verdict(invariants.TAGGED, "ok", "Every add had a new tag.")
    )


def tags_are_new(trace: Trace) -> Verdict:
    """Check only for reused tags. A finished cart may gossip deltas, or need no tombstones."""
    reused = (found for found in _tag_violations(trace) if found.check == invariants.NEW_TAG)
    return next(reused, Verdict(invariants.NEW_TAG, "ok", "No tag was used twice."))


def _tag_violations(trace: Trace) -> Iterator[Verdict]:
    makers: dict[Any, str] = {}  # by tag
    carts: dict[str, Mapping[Any, Any]] = defaultdict(dict)  # by replica: as last gossiped
    # By replica and item: the last change, with the cart and the used tags when it arrived
    changes: dict[str, dict[Any, tuple[Step, Mapping[Any, Any], set[Any]]]] = defaultdict(dict)
    answered: set[int] = set()
    for step in timeline(trace):
        if step.receives("add", "remove"):
            changes[step.node][step.data.value] = step, carts[step.node], set(makers)
        elif step.sends("ok"):
            answered.add(step.data.re)
        elif step.sends("state"):
            added = field(step.data, "added", Mapping) or {}
            tombstones = field(step.data, "tombstones", Collection) or ()
            makers = dict.fromkeys(added, step.node) | makers
            for item, (change, cart, used) in list(changes[step.node].items()):
                if change.data.id not in answered:
                    continue  # it may still be queued
                del changes[step.node][item]
                if change.data.kind == "add":
                    tags = [tag for tag in added if added[tag] == item]
                    if not tags:
                        but = "but did not store it under any tag"
                        yield change.violates(invariants.TAGGED, f"added {item}", but)
                    elif all(makers[tag] != step.node or tag in used for tag in tags):
                        but = f"but its tag {tags[-1]} was already used by {makers[tags[-1]]}"
                        yield change.violates(invariants.NEW_TAG, f"added {item}", but)
                    continue
                for tag, old in cart.items():
                    if old == item and tag not in tombstones:
                        but = f"but left no tombstone for its tag {tag}"
                        yield change.violates(invariants.TOMBSTONES, f"removed {item}", but)
            carts[step.node] = added


class _Model:
    """The changes that each replica has, and the requests that it has not answered."""

    def __init__(self, vectors: bool, waits: bool) -> None:
        self.vectors, self.waits = vectors, waits
        self.has = {site: dict.fromkeys(SITES, 0) for site in SITES}
        self.ledger = _Ledger()
        self.gossiped = {site: dict.fromkeys(SITES, 0) for site in SITES}  # and so had saved
        self.had: dict[str, Token] = {}  # before a power loss, until the replica's next message
        self.states: dict[int, Token] = {}  # by message: what its sender had
        self.open: dict[int, Message] = {}
        self.ready: dict[int, Step] = {}  # since when an open request can be answered
        self.restarted: set[str] = set()

    def overdue(self, now: float) -> Verdict | None:
        for number, step in self.ready.items():
            if now > step.time + invariants.WITHIN:
                msg = self.open[number]
                did = f"had all it needed to answer the {msg.kind} of {msg.src}"
                verdict = step.violates(invariants.PROMPT, did, "but did not answer")
                return replace(verdict, label=invariants.LABELS[invariants.PROMPT])
        return None

    def follow(self, step: Step) -> Verdict | None:
        if step.sends("state", "ok"):
            self._believe(step.node, _token(step.data, "token" if step.sends("ok") else "vector"))
        if step.what == "crash":
            self._crash(step.node)
        elif step.receives("add", "remove", "read", "state"):
            self._receive(step, step.data)
        elif step.sends("state"):
            self.states[step.data.id] = self.gossiped[step.node] = dict(self.has[step.node])
            return self._vector(step, "vector")
        elif step.sends("ok"):
            if step.data.re not in self.open:
                did = f"answered a request of {step.data.dst}"
                return step.violates(invariants.ONCE, did, "for the second time")
            request = self.open.pop(step.data.re)
            self.ready.pop(request.id, None)
            check = self._read if request.kind == "read" else self._change
            verdict = check(step, request)
            return self._vector(step, "token") if verdict is None else verdict
        return None

    def _crash(self, site: str) -> None:
        self.restarted.add(site)
        self.ledger.crash(site)
        self.had.setdefault(site, self.has[site])
        saved = self.gossiped[site]
        self.has[site] = saved | {site: max(saved[site], self.ledger.last[site])}
        self.open = {number: one for number, one in self.open.items() if one.dst != site}
        self.ready = {number: one for number, one in self.ready.items() if number in self.open}

    def _believe(self, site: str, vector: Token) -> None:
        has = self.has[site]
        for other, most in {**self.had.pop(site, {}), site: self.ledger.most[site]}.items():
            if has[other] < vector.get(other, 0) <= most:
                has[other] = vector[other]

    def _covers(self, site: str, token: Token) -> bool:
        return all(self.has[site][other] >= count for other, count in token.items())

    def _receive(self, step: Step, msg: Message) -> None:
        site, has = step.node, self.has[step.node]
        if msg.kind == "state":
            for other, count in self.states.get(msg.id, {}).items():
                has[other] = max(has[other], count)
        else:
            self.open[msg.id] = msg
            if msg.kind != "read":
                self.ledger.receive(step, has)
        for number, one in self.open.items():
            if one.dst == site and (one.kind != "read" or self._covers(site, one.token)):
                self.ready.setdefault(number, step)

    def _vector(self, step: Step, name: str) -> Verdict | None:
        sent, has = field(step.data, name, Mapping) or {}, self.has[step.node]
        other = next((site for site in SITES if sent.get(site, 0) != has[site]), None)
        if other is None or not self.vectors:
            return None
        did = f"reported the count {sent.get(other, 0)} for {other} in its version vector"
        but = f"although it had received {has[other]} of that replica's changes"
        return step.violates(invariants.MERGED, did, but)

    def _change(self, step: Step, request: Message) -> Verdict | None:
        site = step.node
        count = _token(step.data, "token").get(site, 0)
        number = min(self.ledger.last[site] + 1, self.ledger.most[site])
        if self.ledger.acknowledge(step, request, self.has[site] | {site: count}):
            return None
        did = f"acknowledged the {request.kind} of {request.value}"
        but = f"but with the count {count} for itself, although this was its change number {number}"
        return step.violates(invariants.NUMBERED, did, but)

    def _read(self, step: Step, request: Message) -> Verdict | None:
        has, did = self.has[step.node], f"answered the read of {request.src}"
        if self.waits and not self._covers(step.node, request.token):
            other = next(site for site, count in request.token.items() if has[site] < count)
            but = f"although it had {has[other]} of the changes from {other}, and the client's "
            return step.violates(invariants.WAITS, did, f"{but}token counts {request.token[other]}")
        shown = set(map(str, field(step.data, "value", tuple | list | frozenset | set) or ()))
        wrong = self.ledger.wrong_item(has, shown)
        if wrong is None:
            return None
        item, removed = wrong
        missing = item not in shown
        if missing:
            did, but = f"{did} without {item}", "although it had received an add of it"
            but += " that no removal had seen" if removed else ""
        else:
            did = f"{did} with {item}"
            but = "although it had received its removal" if removed else "which nobody had added"
        name = invariants.wrong_cart(missing, removed)
        return step.violates(name if missing or removed else invariants.NOT_LOST, did, but)
