"""The invariants of lab 07, checked on messages and disks, so that any design can be judged.

A token names a set of changes, and that set determines the cart. So every read can be checked
exactly, whatever the clients do.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from dsviz.check.timeline import Saved, Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace

WITHIN = 40  # ms within which a replica answers a request that it can answer

NUMBERED = "each change gets the next number"
SAVED = "a change is saved before ok"
MERGED = "a site has seen what it has merged"
CART = "a read shows the changes that its token covers"
WAITS = "a read waits for the client's token"
PROMPT = "a site answers as soon as it can"
NEW_TAG = "each add gets a new tag"
TOMBSTONES = "a removal leaves tombstones"
ONCE = "a request is answered once"
RESTORED = "a restart loses nothing"
# The three ways in which a cart can be wrong. Each has its own rule.
NOT_LOST = "an added item is not lost"
ADD_WINS = "an add wins over a concurrent removal"
STAYS_REMOVED = "a removed item stays removed"
LABELS = {
    MERGED: "the version vector covers every merged state",
    PROMPT: "a replica answers as soon as it can",
}

Token = Mapping[str, int]


class Change(NamedTuple):
    """An add or a removal, with what its replica had seen by then."""

    kind: str
    item: Any
    token: Token


def wrong_cart(missing: bool, removed: bool) -> str:
    """Return the property that an item violates if it is `missing`, or else present."""
    if not missing:
        return STAYS_REMOVED
    return ADD_WINS if removed else NOT_LOST


def cart_of(changes: Mapping[tuple[str, int], Change]) -> set[Any]:
    """Return the items that have an add which none of the removals had seen."""
    removals = [one for one in changes.values() if one.kind == "remove"]
    return {
        add.item
        for (site, number), add in changes.items()
        if add.kind == "add"
        and not any(r.item == add.item and r.token.get(site, 0) >= number for r in removals)
    }


def replies_are_true(trace: Trace) -> Verdict:
    """Check every `ok` and `state` against the changes and merges before it."""
    sites = _Sites()
    for step in timeline(trace):
        verdict = sites.overdue(step.time) or sites.follow(step)
        if verdict is not None:
            return replace(verdict, label=LABELS.get(verdict.check, verdict.label))
    return Verdict(CART, "ok", "Every reply matched the changes that its replica had seen.")


def _token(msg: Message, name: str) -> Token:
    counts = field(msg, name, Mapping) or {}
    return {site: count for site, count in counts.items() if isinstance(count, int)}


def _lacks(token: Token, other: Token) -> str | None:
    """Return a site of which `other` has more changes than `token`."""
    return next((site for site, count in other.items() if token.get(site, 0) < count), None)


class _Sites:
    """What the messages so far prove about each replica."""

    def __init__(self) -> None:
        self.saved = Saved()
        self.changes: dict[tuple[str, int], Change] = {}  # by site and number
        self.numbers: dict[str, int] = defaultdict(int)  # by site: the last that it announced
        self.unsure: dict[str, int] = defaultdict(int)  # changes that a power loss interrupted
        self.merged: dict[str, dict[str, int]] = defaultdict(dict)  # by site, since its start
        self.open: dict[int, Message] = {}
        self.ready: dict[int, Step] = {}  # since when an open request can be answered

    def overdue(self, now: float) -> Verdict | None:
        """Return the verdict if a request has waited too long."""
        for number, step in self.ready.items():
            if now > step.time + WITHIN:
                msg = self.open[number]
                said = f"{msg.dst} had all it needed to answer the {msg.kind} of {msg.src} at "
                return step.violation(PROMPT, f"{said}{step.time:,.0f} ms, but did not answer")
        return None

    def follow(self, step: Step) -> Verdict | None:
        """Take a step into account, and return the verdict if it violates an invariant."""
        msg, site = step.data, step.node
        self.saved.follow(step)
        if step.what == "crash":
            self.merged.pop(site, None)
            for number in [number for number, one in self.open.items() if one.dst == site]:
                self.unsure[site] += self.open.pop(number).kind != "read"
                self.ready.pop(number, None)
        elif step.what == "deliver" and msg.kind != "ok":
            self._receive(step, msg)
        elif step.what == "send" and msg.kind == "state":
            return self._has_merged(step, _token(msg, "vector"))
        elif step.what == "send" and msg.kind == "ok" and msg.re in self.open:
            request, token = self.open.pop(msg.re), _token(msg, "token")
            self.ready.pop(msg.re, None)
            check = self._read if request.kind == "read" else self._change
            return check(step, request, token) or self._has_merged(step, token)
        return None

    def _receive(self, step: Step, msg: Message) -> None:
        site, merged = step.node, self.merged[step.node]
        if msg.kind == "state":
            for other, count in _token(msg, "vector").items():
                merged[other] = max(count, merged.get(other, 0))
        elif msg.kind in ("add", "remove", "read"):
            self.open[msg.id] = msg
            self.saved.learn(site, [msg.id])
        seen = merged | {site: self.numbers[site]}
        for number, one in self.open.items():
            if one.dst == site and (one.kind != "read" or not _lacks(seen, one.token)):
                self.ready.setdefault(number, step)

    def _has_merged(self, step: Step, token: Token) -> Verdict | None:
        merged = self.merged[step.node]
        other = _lacks(token, merged)
        if other is None:
            return None
        said = f"{step.node} reported {token.get(other, 0)} changes of {other} at "
        said += f"{step.time:,.0f} ms, although it had received a state with {merged[other]}"
        return step.violation(MERGED, said)

    def _change(self, step: Step, request: Message, token: Token) -> Verdict | None:
        site, number, last = step.node, token.get(step.node, 0), self.numbers[step.node]
        said = f"{site} acknowledged the {request.kind} of {request.value} at {step.time:,.0f} ms"
        if not self.saved.has(site, request.id):
            return step.violation(SAVED, f"{said} without having saved it")
        if not last < number <= last + 1 + self.unsure[site]:
            said += f" with the number {number}, although its previous change had the number {last}"
            return step.violation(NUMBERED, said)
        self.numbers[site], self.unsure[site] = number, 0
        self.changes[site, number] = Change(request.kind, request.value, token)
        return None

    def _read(self, step: Step, request: Message, token: Token) -> Verdict | None:
        said = f"{step.node} answered a read of {request.src} at {step.time:,.0f} ms"
        if other := _lacks(token, request.token):
            said += f" with {token.get(other, 0)} changes of {other}, although that client had "
            return step.violation(WAITS, f"{said}seen {request.token[other]}")
        covered = {key: one for key, one in self.changes.items() if key[1] <= token.get(key[0], 0)}
        if len(covered) < sum(token.values()):
            return None  # it includes a change that was never acknowledged
        cart = cart_of(covered)
        shown = set(map(str, field(step.data, "value", tuple | list | frozenset | set) or ()))
        if missing := cart - shown:
            item = min(missing)
            said += f" without {item}, although its token covers an add of it that no "
            removed = any(one[:2] == ("remove", item) for one in covered.values())
            verdict = step.violation(CART, f"{said}removal had seen")
            return replace(verdict, label=wrong_cart(missing=True, removed=removed))
        if extra := shown - cart:
            said += f" with {min(extra)}, although its token covers no add of it that was not "
            return replace(step.violation(CART, f"{said}removed"), label=STAYS_REMOVED)
        return None
