"""The invariant of lesson 09, checked with arithmetic that does not depend on the reader's code."""

from __future__ import annotations

from bisect import bisect
from collections import Counter
from collections.abc import Iterator
from typing import Any

from dsviz._prose import counted
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.trace import Trace

SENT = ("deliver", "drop", "flight")


def appended(trace: Trace) -> dict[str, list[tuple[float, Event]]]:
    """Return what the store has accepted, by stream: (when it said so, event)."""
    found: dict[str, list[tuple[float, Event]]] = {}
    said = {
        row.data.id: row.data for row in trace if row.what in SENT and row.data.kind == "appended"
    }
    for _, msg in sorted(said.items()):
        found.setdefault(msg.stream, []).extend((msg[4], event) for event in msg.events)
    return found


@any_workload
@labeled("no overdrafts")
def no_debts(trace: Trace) -> Verdict:
    """Judge: no account was ever below zero."""
    streams = appended(trace)
    for stream, events in streams.items():
        for number, (at, _) in enumerate(events, 1):
            balance = fold([event for _, event in events[:number]])
            if balance < 0:
                said = f"The balance of account {stream} is {balance} after event {number}."
                # The picture numbers the events of all streams together.
                cells = (("store", number),) if len(streams) == 1 else ()
                tag = f"overdrawn by {-balance}"
                return Verdict("no debts", "violated", said, at, entries=cells, tag=tag)
    return Verdict("no debts", "ok", "No account was ever overdrawn.")


def balance(trace: Trace, at: float = float("inf")) -> int:
    """Return what the view showed at a moment, or in the end."""
    shown: int = [value for time, value in trace.shown("v", "balance") if time <= at][-1]
    return shown


def mails(trace: Trace) -> int:
    """Return how many mails were sent."""
    sent: int = trace.shown("post", "sent")[-1][1]
    return sent


Event = dict[str, Any]


def apply(balance: int, event: Event) -> int:
    """Return the balance after an event. It has happened, so there is nothing to decide."""
    if event["type"] == "withdrawn":
        return balance - int(event["amount"])
    return balance + int(event["amount"]) - int(event.get("fee", 0))


def fold(events: list[Event], balance: int = 0) -> int:
    """Return the balance after all these events."""
    for event in events:
        balance = apply(balance, event)
    return balance


def _one_email_each(trace: Trace) -> Verdict:
    name, seen = "one email per event", set()
    totals = dict(trace.shown("post", "sent"))  # a deduplicated request changes nothing
    for request in trace.select("deliver", kind="mail"):
        if request.data.event in seen and request.time in totals:
            text = f"The email for event {request.data.event} was sent again."
            entries = (("post", totals[request.time]),)
            return Verdict(name, "violated", text, request.time, entries=entries, tag="sent twice")
        seen.add(request.data.event)
    if missing := set(range(1, _stored(trace) + 1)) - seen:
        coming = {mail.data.event for mail in trace.select("flight", kind="mail")}
        for mail in trace.select("drop", kind="mail"):
            steps = trace.select(("synced", "crash"), mail.peer, since=mail.sent_at)
            if mail.data.event in missing - coming and steps and steps[0].what == "synced":
                text = f"The email for event {mail.data.event} is lost: the checkpoint is past it."
                return Verdict(name, "violated", text, mail.time, (mail.seq,), tag="email lost")
        text = f"The email for event {min(missing)} has not been sent."
        return Verdict(name, "undecided", text)
    return Verdict(name, "ok", "No email was sent twice.")


def _same_after_rebuild(trace: Trace) -> Verdict:
    name, first = "replay gives the same state", dict[int, int]()
    replaced = _replaced_at(trace)
    applied = [one for one in _applied(trace) if replaced is None or one[0] < replaced]
    differing = [(at, n, now) for at, n, now in applied if first.setdefault(n, now) != now]
    if differing:
        # The furthest event has the balances that the picture ends with.
        at, position, now = max(differing, key=lambda one: one[1])
        text = (
            f"The rebuilt projection had a balance of {now} after event {position}, "
            f"instead of the original {first[position]}."
        )
        return Verdict(name, "violated", text, at, entries=(("v", str(now)),), tag="replay differs")
    if replaced is not None:
        text = "The projection cannot replay the original events, because the store has lost them."
        return Verdict(name, "undecided", text)
    if missing := first.keys() - {position for _, position in _counted(trace)}:
        text = f"The projection has lost its balance, and has not replayed event {min(missing)}."
        return Verdict(name, "undecided", text)
    return Verdict(name, "ok", "Each event gave the same balance every time.")


def _replaced_at(trace: Trace) -> float | None:
    """Return when the projection first got a position that a restarted store had used again."""
    starts = [start.time for start in trace.select("start", node="store")]
    lives: dict[int, int] = {}
    for event in trace.select("deliver", node="v", kind="event"):
        life = bisect(starts, event.sent_at)
        if lives.setdefault(event.data.position, life) != life:
            return event.time
    return None


def _events_kept(trace: Trace) -> Verdict:
    name = "acknowledged events survive"
    acks = [at for events in appended(trace).values() for at, _ in events]
    # The store has no disk, so a crash erases everything that it has acknowledged.
    erased = {
        crash.time: sum(at < crash.time for at in acks)
        for crash in trace.select("crash", node="store")
    }
    if lost := max(erased.values(), default=0):
        at = min(time for time, count in erased.items() if count == lost)
        events = counted(lost, "event")
        text = f"The event store lost {events} that it had acknowledged."
        return Verdict(name, "violated", text, at, tag="events lost")
    return Verdict(name, "ok", "No acknowledged event was lost.")


def _stored(trace: Trace) -> int:
    return sum(map(len, appended(trace).values()))


def _applied(trace: Trace) -> Iterator[tuple[float, int, int]]:
    """Yield (ms, position, new balance) for the events that the projection did not ignore."""
    for state in trace.select("state", node="v"):
        cause = trace.event(state.cause) if state.cause >= 0 else None
        if cause and cause.what == "deliver" and "balance" in state.data:
            yield cause.time, cause.data.position, state.data["balance"]


def _counted(trace: Trace) -> list[tuple[float, int]]:
    """Return (ms first applied, position) for the events that are in the final balance."""
    crashed = max((crash.time for crash in trace.select("crash", node="v")), default=-1.0)
    applied = list(_applied(trace))
    first = {position: at for at, position, _ in reversed(applied)}  # a replay is not a delay
    return [(first[position], position) for at, position, _ in applied if at > crashed]


def _counted_commands(trace: Trace) -> Iterator[tuple[float, tuple[str, int, int]]]:
    """Yield `_counted` by command, because a lost command shifts the positions of later events."""
    sent = sorted({event.data.id: event for event in trace.select(SENT)}.items())
    starts = [start.time for start in trace.select("start", node="store")]
    seen: Counter[tuple[str, int]] = Counter()
    lengths: Counter[int] = Counter()  # of the log, which is empty after each start
    commands, stored = {}, []
    for id, event in sent:
        msg = event.data
        if msg.kind in ("deposit", "withdraw", "reverse"):
            seen[msg.kind, msg.value] += 1
            commands[id] = (msg.kind, msg.value, seen[msg.kind, msg.value])
        elif msg.kind == "appended":
            life = bisect(starts, event.sent_at)
            lengths[life] += 1
            stored.append((event.sent_at, lengths[life], commands[msg.request]))
    for at, position in _counted(trace):
        yield at, [command for since, n, command in stored if n == position and since <= at][-1]
