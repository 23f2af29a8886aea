"""The checks of lesson 07, and the consistency models that its written histories are judged by."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial
from textwrap import fill
from typing import Any

from dsviz._prose import joined
from dsviz.check.causes import _invocation, _request
from dsviz.check.linearizability import linearizable
from dsviz.check.models import register
from dsviz.check.verdict import Verdict
from dsviz.concepts.eventual_consistency.cluster import SITES
from dsviz.errors import DsvizError
from dsviz.trace import Event, Trace
from dsviz.trace._history import History, Operation

_MODELS = ("linearizable", "sequential", "causal", "eventual")
_OPERATION = re.compile(r"\[ *(read|write) +(\w+) *= *(\d+) *\]")
_MAX_OPERATIONS = 12  # the search for an order takes exponential time
_REGISTER = register(0)

_Before = dict[Operation, set[Operation]]  # the operations that must precede each one


def judge(history: str, answer: str) -> None:
    """Print whether `answer` is the strongest model that allows a written history, and why."""
    operations, answer = _parse(history), str(answer).strip().lower()
    if answer not in _MODELS:
        print('Set answer to "linearizable", "sequential", "causal" or "eventual".')
        return
    model, reason = _strongest(operations)
    print("Correct." if answer == model else "Not quite.", f"The strongest model is {model}.")
    print(fill(reason, 80))


def _parse(text: str) -> History:
    """Read a history that has one line for each client, and in which columns are time."""
    ops: list[Operation] = []
    for line in filter(str.strip, text.expandtabs().splitlines()):
        client = _OPERATION.sub(" ", line).strip()
        if not re.fullmatch(r"\w+", client) or "[" not in line:
            raise DsvizError(f"Cannot read {line!r}. Write it like: Bob [write x=1] [read y=0]")
        if any(op.process == client for op in ops):
            raise DsvizError(f"Put all of {client}'s operations on one line.")
        for match in _OPERATION.finditer(line):
            f, key, number = match.groups()
            value, result = (int(number), None) if f == "write" else (None, int(number))
            # Positions must be distinct, and operations that share a column overlap.
            start = 2 * match.start() * _MAX_OPERATIONS + len(ops)
            end = (2 * match.end() - 1) * _MAX_OPERATIONS + len(ops)
            ops.append(Operation(len(ops), client, f, key, value, start, end, "ok", result))
    if not 0 < len(ops) <= _MAX_OPERATIONS:
        raise DsvizError(f"Write a history with 1 to {_MAX_OPERATIONS} operations.")
    written = [(op.key, op.value) for op in ops if op.f == "write"]
    for op in ops:
        if op.value == 0 or written.count((op.key, op.value)) > 1:
            raise DsvizError(f"Give each write to {op.key} a different value, other than 0.")
        if op.result and (op.key, op.result) not in written:
            raise DsvizError(f"{_told([op])}, but no client writes that value.")
    return History(ops)


def _strongest(ops: History) -> tuple[str, str]:
    """Return the strongest model that allows a history, and the reason."""
    if linearizable(ops, _REGISTER).ok:
        real_time = {b: {a for a in ops if (a.returned or 0) < b.invoked} for b in ops}
        order = _order(ops, real_time) or ()
        return "linearizable", f"This order respects real time: {_told(order)}."
    before = _happened_before(ops)
    if found := _order(ops, before):
        return "sequential", f"An order exists only if we ignore real time: {_told(found)}."
    # Causal consistency: each client may order the concurrent writes in its own way.
    views = []
    for client in dict.fromkeys(op.process for op in ops if op.f == "read"):
        view = _order([op for op in ops if op.f == "write" or op.process == client], before)
        if view is None:
            return "eventual", f"No order with causes before effects explains {client}'s reads."
        views.append(f"For {client}: {_told(view)}.")
    return "causal", " ".join(["No single order fits, but each client has its own.", *views])


def _happened_before(ops: History) -> _Before:
    """An operation follows its client's earlier ones, the write that it read, and their causes."""
    before = {b: {a for a in ops if a.process == b.process and a.invoked < b.invoked} for b in ops}
    for b in ops:
        before[b] |= {a for a in ops if a.f == "write" and (a.key, a.value) == (b.key, b.result)}
    for middle in ops:
        for op in ops:
            if middle in before[op]:
                before[op] |= before[middle]
    return before


def _order(ops: Sequence[Operation], before: _Before) -> tuple[Operation, ...] | None:
    """Return an order that respects `before`, in which every read returns the latest write."""

    @cache
    def search(
        left: tuple[Operation, ...], state: frozenset[tuple[str, Any]]
    ) -> tuple[Operation, ...] | None:
        values = dict(state)
        for op in left:
            fits, value = _REGISTER.step(values.get(op.key, 0), op.f, op.value, op.result, "ok")
            if fits and before[op].isdisjoint(left):
                others = tuple(other for other in left if other is not op)
                rest = search(others, frozenset((values | {op.key: value}).items()))
                if rest is not None:
                    return (op, *rest)
        return None if left else ()

    return search(tuple(ops), frozenset())


def _told(ops: Sequence[Operation]) -> str:
    return ", ".join(f"{op.process} {op.f}s {op.key}={op.value or op.result}" for op in ops)


def _latest_write_wins(trace: Trace) -> Verdict:
    """Check that replicas that agree hold the last acknowledged write, or an unanswered one."""
    name, label = "the later write stays", "the latest write wins"
    writes = [op for op in trace.history() if op.f == "write"]
    done = [op for op in writes if op.status == "ok"]
    held = set(_held(trace).values())
    if done and (crash := _erased(trace).get(done[-1].id)):
        return replace(_lost_in(trace, name, done[-1], crash), label=label)
    if len(held) != 1 or not done:
        text = "The replicas have not agreed on an acknowledged write yet."
        return Verdict(name, "undecided", text, label=label)
    last, kept = done[-1], held.pop()
    winner = next((op for op in writes if op.value == kept), None)
    # A write that had not ended when the last one began may count as the later one.
    if winner and (winner.status == "info" or (winner.returned or 0) > last.invoked):
        return Verdict(
            name, "ok", "The replicas kept the most recent write.", label=label, _final=True
        )
    if not _informed(trace, last):
        text = f"No running replica has received {_noun(trace, last)}."
        return Verdict(name, "undecided", text, label=label)
    text = f"{trace._name(last.process)} wrote {last.value} last, but the replicas kept {kept}."
    arrival = _arrival(trace, last)
    if winner and arrival.node not in _informed(trace, winner, arrival):
        text += f" {trace._name(arrival.node)} did not have {kept} when it chose the timestamp."
    return Verdict(
        name, "violated", text, last.return_ms, (), (last.id,), label, tag="lost write", _final=True
    )


def _why_unjudged(trace: Trace, changes: list[Operation], reads: list[Operation]) -> str:
    """Return why the last read says nothing about how these changes were merged, or else ""."""
    for op in changes:
        if op.status != "ok":
            return f"{_noun(trace, op)} got no answer, so it may not have happened."
    if not reads or reads[-1].status != "ok":
        return "Nobody could read the cart at the end."
    return next(filter(None, (_why_unseen(trace, op, reads[-1]) for op in changes)), "")


def _undone(trace: Trace, name: str, change: Operation, seen: str) -> Verdict | None:
    """Return a violation if the cart has lost a change. `seen` is for a read that showed it."""
    history, item, is_add = trace.history(), change.value, change.f == "add"
    # An unanswered opposite change may have arrived later, and then it rightly wins.
    unsure = [op for op in history if op.value == item and op.f != change.f and op.status != "ok"]
    if change.status != "ok" or unsure:
        return None
    tag = f"{item} lost" if is_add else f"{item} is back"
    violated = partial(Verdict, name, "violated", tag=tag, _final=True)
    crash = _erased(trace).get(change.id)
    for read in history:
        if (read.f, read.status) == ("read", "ok") and not _reflects(read.result, change):
            arrival = _arrival(trace, read)
            if arrival.node in _informed(trace, change, arrival):
                return violated(seen, read.return_ms, (), (change.id, read.id))
            if crash and crash.seq < arrival.seq:
                return _lost_in(trace, name, change, crash)
    carts = set(_held(trace).values())
    if crash and any(item in cart for cart in carts) != is_add:
        return _lost_in(trace, name, change, crash)
    if len(carts) == 1 and not _reflects(carts.pop(), change) and _informed(trace, change):
        cart = f"a cart {'without' if is_add else 'with'} the {item}"
        text = f"{_noun(trace, change)} was acknowledged, but the replicas have agreed on {cart}."
        at = max(trace.shown(site, "holds")[-1][0] for site in _held(trace))
        return violated(text, max(at, change.return_ms or 0.0), (), (change.id,))
    return None


def _changes_kept(trace: Trace) -> Verdict:
    """Audit that no crash has taken the last copy of an acknowledged change."""
    name, erased = "acknowledged changes survive crashes", _erased(trace)
    for op in reversed(trace.history()):
        if op.id in erased:
            return _lost_in(trace, name, op, erased[op.id])
    return Verdict(name, "ok", "No crash erased the last copy of an acknowledged change.")


def _stays_removed(trace: Trace) -> Verdict:
    """Check that the last read has no removed item, in a run that never adds one again."""
    name = "removed items stay removed"
    verdict, history = partial(Verdict, name, _final=True), trace.history()
    reads = [op for op in history if op.f == "read"]
    removal = next((op for op in history if op.f == "remove"), None)
    if removal is None:
        return verdict("undecided", "Alice has not removed anything.")
    item = removal.value
    text = f"{removal.process} removed the {item}, but Bob still sees it."
    if (damage := _undone(trace, name, removal, text)) is not None:
        return damage
    # An unanswered addition may arrive after the removal, and then it rightly stays.
    unsure = [op for op in history if op.value == removal.value and op.status != "ok"]
    if why := _why_unjudged(trace, [*unsure, removal], reads):
        return verdict("undecided", why)
    if keepers := [trace._name(site) for site, cart in _held(trace).items() if item in cart]:
        text = f"Bob's last read had no {item}, but it is still in the cart in {joined(keepers)}."
        return verdict("undecided", text)
    return verdict("ok", "The last read returned no removed item.")


def missed(trace: Trace) -> list[Operation]:
    """Return the reads of a client that did not see what it had written just before."""
    found, written = [], None
    for op in trace.history():
        if op.f == "write":
            written = op.value
        elif op.status == "ok" and op.result != written:
            found.append(op)
    return found


def bobs_cart(trace: Trace) -> str:
    """Return what Bob sees in the end."""
    last = [op for op in trace.history() if op.f == "read"][-1]
    return " and ".join(last.result) or "nothing"


# How far gossip has carried a change, so that a check can tell lost from late.

_NOUNS = {"add": "addition of", "remove": "removal of", "write": "write of"}


def _noun(trace: Trace, op: Operation) -> str:
    """Return ``Bob's addition of milk``, or ``Bob's read``."""
    what = f"{_NOUNS[op.f]} {op.value}" if op.f in _NOUNS else op.f
    return f"{trace._name(op.process)}'s {what}"


def _arrival(trace: Trace, op: Operation) -> Event:
    """Return the event in which an acknowledged request reached its replica."""
    request = _request(trace, _invocation(trace, op.id))
    assert request is not None
    return request


def _held(trace: Trace, at: float = math.inf) -> dict[str, Any]:
    """Return what each replica that runs at this time would answer to a read."""
    held: dict[str, Any] = {}
    for event in trace.select(("state", "crash"), until=at):
        if event.what == "crash":
            held.pop(str(event.node), None)
        elif event.node in SITES and "holds" in event.data:
            held[event.node] = event.data["holds"]
    return dict(sorted(held.items()))


def _informed(trace: Trace, change: Operation, before: Event | None = None) -> set[str]:
    """Return the replicas that know of an acknowledged change, before an event or at the end."""
    first = _arrival(trace, change)
    if before and before.seq < first.seq:
        return set()
    since = {str(first.node): first.time}
    erased: list[tuple[str, float, float]] = []  # gossip can outlive the replica that sent it
    for event in trace.select(("deliver", "crash"), since=first.time):
        node = str(event.node)
        if before and event.seq >= before.seq:
            break
        if event.what == "crash":
            if node in since:
                erased.append((node, since.pop(node), event.time))
        elif event.data.kind == "state" and node not in since:
            spans = [*erased, *((site, start, math.inf) for site, start in since.items())]
            if any(s == event.peer and start < event.sent_at <= end for s, start, end in spans):
                since[node] = event.time
    return set(since)


def _reflects(held: Any, change: Operation) -> bool:
    """Return whether a value, a cart or a list of siblings shows the effect of a change."""
    values = held if isinstance(held, tuple | list) else (held,)
    return (change.value in values) != (change.f == "remove")


def _erased(trace: Trace) -> dict[int, Event]:
    """Return the crash that took the last copy of an acknowledged change, by the change's id."""
    if not any(event.node in SITES for event in trace.select("crash")):
        return {}
    changes = {op.id: op for op in trace.history() if op.f in _NOUNS and op.status == "ok"}
    requests = {_arrival(trace, op).data.id: op.id for op in changes.values()}
    # For each replica, the changes that it has known since each time.
    known: dict[str | None, list[tuple[float, set[int]]]] = {site: [(0.0, set())] for site in SITES}
    crashes: dict[int, Event] = {}
    # Gossip that is still in flight at the end is a copy too.
    for event in trace.select(("deliver", "flight", "crash")):
        if event.node not in known:
            continue
        ids = known[event.node][-1][1]
        if event.what == "crash":
            crashes |= dict.fromkeys(ids, event)
            ids = set()
        elif event.data.id in requests:
            ids = ids | {requests[event.data.id]}
        elif event.data.kind in ("state", "copy"):
            ids = ids | next(had for at, had in reversed(known[event.peer]) if at <= event.sent_at)
        known[event.node].append((event.time, ids))
    kept = {id for steps in known.values() for id in steps[-1][1]}
    return {id: e for id, e in crashes.items() if id not in kept and _had(trace, changes[id], e)}


def _had(trace: Trace, change: Operation, crash: Event) -> bool:
    """Return whether a replica crashed with a change that nothing had overwritten yet."""
    held, site = _held(trace, math.nextafter(crash.time, 0)), str(crash.node)
    return site not in held or _reflects(held[site], change)


def _lost_in(trace: Trace, name: str, change: Operation, crash: Event) -> Verdict:
    origin = trace._name(_arrival(trace, change).node)
    text = (
        f"{origin} acknowledged {_noun(trace, change)}, but every replica that had it has crashed, "
        f"so it is lost. The last copy was in {trace._name(crash.node)}."
    )
    at = max(crash.time, change.return_ms or 0.0)
    return Verdict(name, "violated", text, at, (), (change.id,), tag="change lost", _final=True)


def _why_unseen(trace: Trace, change: Operation, read: Operation) -> str:
    """Return why an answered read could not reflect an acknowledged change, or else ""."""
    arrival = _arrival(trace, read)
    if arrival.node in _informed(trace, change, arrival):
        return ""
    if change.id in _erased(trace):
        return f"A crash erased {_noun(trace, change)}, so the cart cannot show how it merges."
    return (
        f"{_noun(trace, change)} had not reached {trace._name(arrival.node)} when "
        f"{trace._name(read.process)} read the {read.key} there."
    )
