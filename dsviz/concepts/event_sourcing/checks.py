"""The invariant of lesson 09, checked with arithmetic that does not depend on the reader's code."""

from __future__ import annotations

from typing import Any

from dsviz.check.verdict import Verdict, labeled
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


@labeled("no overdrafts")
def no_debts(trace: Trace) -> Verdict:
    """Judge: no account was ever below zero."""
    for stream, events in appended(trace).items():
        for number, (at, _) in enumerate(events, 1):
            balance = fold([event for _, event in events[:number]])
            if balance < 0:
                said = f"The balance of account {stream} is {balance} after event {number}."
                return Verdict("no debts", "violated", said, at)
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
    return Verdict(name, "ok", "No email was sent twice.")


def _same_after_rebuild(trace: Trace) -> Verdict:
    name, first = "replay gives the same state", dict[int, int]()
    balances = dict(trace.shown("v", "balance"))
    for applied in trace.select("deliver", kind="event", node="v"):
        if applied.time not in balances:  # a duplicate, which the projection ignored
            continue
        position, now = applied.data.position, balances[applied.time]
        if first.setdefault(position, now) != now:
            text = f"After event {position}, the balance was {first[position]}, and is now {now}."
            entries = (("v", str(now)),)
            return Verdict(name, "violated", text, applied.time, entries=entries, tag="differs")
    return Verdict(name, "ok", "Each event gave the same balance every time.")
