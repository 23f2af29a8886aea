"""The invariants of lab 07, checked on messages and disks, so that any design can be judged.

A token names a set of changes, and that set determines the cart. So every read can be checked
exactly, whatever the clients do. Rule 8 lets a change take effect at any time between its arrival
and its acknowledgment, so where that time matters, either outcome is accepted.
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
TAGGED = "each add is stored under a tag"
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


def wrong_cart(missing: bool, removed: bool) -> str:
    """Return the property that an item violates if it is `missing`, or else present."""
    if not missing:
        return STAYS_REMOVED
    return ADD_WINS if removed else NOT_LOST


class _Acknowledged(NamedTuple):
    """A change, with the vectors between which it took effect at `site`."""

    site: str
    kind: str
    item: Any
    before: Token
    after: Token


class _Ledger:
    """The changes of each replica. Those that are acknowledged together can share a token."""

    def __init__(self) -> None:
        self.last: dict[str, int] = defaultdict(int)  # by site: its count in its last `ok` of one
        self.most: dict[str, int] = defaultdict(int)  # by site: the highest that its count can be
        self._open: dict[str, dict[int, tuple[int, Token]]] = defaultdict(dict)
        self._done: dict[tuple[str, int], _Acknowledged] = {}  # by site and a possible number

    def receive(self, step: Step, has: Token) -> None:
        """Note a change that arrives at a replica which `has` at least these changes."""
        self._open[step.node][step.data.id] = step.event, dict(has)
        self.most[step.node] += 1

    def crash(self, site: str) -> None:
        """Give up on the open changes. `most` still counts them, because they may be saved."""
        self._open.pop(site, None)

    def acknowledge(self, step: Step, request: Message, token: Token) -> bool:
        """Record a change, and return whether the token leaves it a number of its own."""
        site, count = step.node, token.get(step.node, 0)
        event, before = self._open[site].pop(request.id)
        free = [
            n for n in range(before[site] + 1, self.most[site] + 1) if (site, n) not in self._done
        ]
        if not free or not max(free[0], self.last[site]) <= count <= self.most[site]:
            return False
        if event == step.event:  # nothing was merged in between
            before = {**token, site: before[site]}
        self._done[site, free[0]] = _Acknowledged(site, request.kind, request.value, before, token)
        self.last[site] = count
        self.most[site] = min(self.most[site], count + len(self._open[site]))
        return True

    def wrong_item(self, token: Token, shown: set[str]) -> tuple[str, bool] | None:
        """Return an item that is wrongly missing or shown, and whether it was ever removed."""
        covered = [c for c in self._done.values() if c.after[c.site] <= token.get(c.site, 0)]
        if len(covered) < sum(token.values()):
            return None  # it includes a change that no acknowledgment has identified
        removals: dict[Any, list[_Acknowledged]] = defaultdict(list)
        for change in covered:
            if change.kind == "remove":
                removals[change.item].append(change)
        required, allowed = set(), set()
        for site, kind, item, before, after in covered:
            if kind == "add" and all(r.before.get(site, 0) < after[site] for r in removals[item]):
                allowed.add(item)
                if all(r.after.get(site, 0) <= before[site] for r in removals[item]):
                    required.add(item)
        wrong = required - shown or shown - allowed
        return (min(wrong), bool(removals[min(wrong)])) if wrong else None


def replies_are_true(trace: Trace) -> Verdict:
    """Check every `ok` and `state` against the changes and merges before it."""
    sites = _Sites()
    for step in timeline(trace):
        verdict = sites.overdue(step.time)
        if verdict is None:
            verdict = sites.follow(step)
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
        self.ledger = _Ledger()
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
            self.ledger.crash(site)
            for number in [number for number, one in self.open.items() if one.dst == site]:
                del self.open[number]
                self.ready.pop(number, None)
        elif step.what == "deliver" and msg.kind != "ok":
            self._receive(step, msg)
        elif step.what == "send" and msg.kind == "state":
            return self._has_merged(step, _token(msg, "vector"))
        elif step.what == "send" and msg.kind == "ok" and msg.re in self.open:
            request, token = self.open.pop(msg.re), _token(msg, "token")
            self.ready.pop(msg.re, None)
            check = self._read if request.kind == "read" else self._change
            verdict = check(step, request, token)
            return self._has_merged(step, token) if verdict is None else verdict
        return None

    def _receive(self, step: Step, msg: Message) -> None:
        site, merged = step.node, self.merged[step.node]
        if msg.kind == "state":
            for other, count in _token(msg, "vector").items():
                merged[other] = max(count, merged.get(other, 0))
        elif msg.kind in ("add", "remove", "read"):
            self.open[msg.id] = msg
            self.saved.learn(site, [msg.id])
        seen = merged | {site: self.ledger.last[site]}
        if msg.kind in ("add", "remove"):
            self.ledger.receive(step, seen)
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
        site, number, last = step.node, token.get(step.node, 0), self.ledger.last[step.node]
        said = f"{site} acknowledged the {request.kind} of {request.value} at {step.time:,.0f} ms"
        if not self.saved.has(site, request.id):
            return step.violation(SAVED, f"{said} without having saved it")
        if not self.ledger.acknowledge(step, request, token):
            said += f" with the number {number}, although its previous change had the number {last}"
            return step.violation(NUMBERED, said)
        return None

    def _read(self, step: Step, request: Message, token: Token) -> Verdict | None:
        said = f"{step.node} answered a read of {request.src} at {step.time:,.0f} ms"
        if other := _lacks(token, request.token):
            said += f" with {token.get(other, 0)} changes of {other}, although that client had "
            return step.violation(WAITS, f"{said}seen {request.token[other]}")
        shown = set(map(str, field(step.data, "value", tuple | list | frozenset | set) or ()))
        wrong = self.ledger.wrong_item(token, shown)
        if wrong is None:
            return None
        item, removed = wrong
        if item in shown:
            said += f" with {item}, although its token covers no add of it that was not removed"
        else:
            said += f" without {item}, although its token covers an add of it that no "
            said += "removal had seen"
        return replace(step.violation(CART, said), label=wrong_cart(item not in shown, removed))
