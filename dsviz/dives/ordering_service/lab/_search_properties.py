"""The rules of lab C as the search checks them, under any combination of faults."""

from __future__ import annotations

from collections.abc import Iterator
from math import inf

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.ordering_service.lab._properties import (
    LIMIT,
    SOON,
    _mails,
    _wrong,
    charges,
    hall,
    money_is_right,
    one_mail_each,
    seats_are_sold_once,
    told_what_happened,
)
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace

BACKLOG_MS = 5  # that each order adds to a deadline, because events and emails go one at a time
RETRY_MS = 60  # three polls without a fault, in which a saga repeats an unanswered charge
_LABELS = {
    "goes on": "orders are answered in time",
    "every order ends": "every order finishes in time",
    "the money is right": "only confirmed orders pay",
    "one mail for each order": "each buyer gets one email",
}

#: The verdict, the order, when its time began, its limit, what is due, and when that happened.
Deadline = tuple[str, str, float, float, str, float]


def _deadlines(trace: Trace) -> Iterator[Deadline]:
    for op in trace.history():
        done = op.return_ms if op.status in ("ok", "fail") else None
        yield "goes on", op.value, op.call_ms or 0.0, 2 * SOON, "answer", done or inf
    events = hall(trace)
    times = {(one.order, one.what): one.at for one in events}
    cards = {(one.order, one.what): one.at for one in charges(trace)}
    mails = {one.order: one.at for one in _mails(trace)[::-1]} if "post" in trace.nodes else None
    for at, what, order, _ in events:
        if what == "held":
            ended = min(times.get((order, to), inf) for to in ("confirmed", "released"))
            yield "every order ends", order, at + LIMIT, SOON, "confirmation or release", ended
        elif what == "released":
            ended = times.get((order, "refunded"), inf)
            yield "every order ends", order, at, 2 * SOON, "refunded event", ended
            if (order, "charged") in cards:
                began, back = max(at, cards[order, "charged"]), cards.get((order, "refunded"), inf)
                yield "the money is right", order, began, SOON, "refund", back
        elif what != "refused" and mails is not None:
            yield "one mail for each order", order, at, 2 * SOON, "email", mails.get(order, inf)


def in_time(trace: Trace) -> Verdict:
    """Check every deadline, also for work that began during a fault or was done too late."""
    calm, slack = last_fault(trace), BACKLOG_MS * len({op.value for op in trace.history()})
    for name, order, began, limit, what, done in _deadlines(trace):
        due = max(began, calm) + limit
        if due + slack < min(done, trace.duration):
            said = f"The {what} for {order} was due by {due:,.0f} ms, "
            said += (
                "and was still missing at the end"
                if done == inf
                else f"and took until {done:,.0f} ms"
            )
            return _wrong(name, trace, order, said, due, _LABELS[name])
    return Verdict("every order ends", "ok", "Every deadline was met.")


def holds_last(trace: Trace) -> Verdict:
    """Check that a hold is released only after it expires, unpaid despite the saga's retries."""
    name, calm, held = "seats wait for their money", last_fault(trace), dict[str, float]()
    for event in hall(trace):
        until = held.setdefault(event.order, event.at) + LIMIT
        if event.what == "released" and (
            why := _objection(trace, event.order, until, event.at, calm)
        ):
            said = f"{event.order} lost its seat at {event.at:,.0f} ms, and {why}"
            return _wrong(name, trace, event.order, said, event.at, "no hold is released early")
    return Verdict(name, "ok", "No hold was released early.")


def _objection(trace: Trace, order: str, until: float, released: float, calm: float) -> str:
    """Return why a hold that lasted `until` should not have been released, or nothing."""
    if released < until:
        return f"had until {until:,.0f} ms to pay"
    asked = [row for row in trace.select("deliver", "psp", "charge") if row.data.order == order]
    # A restarted saga may ignore a reply until it has read of the order, and asked again.
    start = trace.select("start", "cashier", until=released)[-1].time
    since = min((row.info for row in asked if row.info >= start), default=inf)
    for row in trace.select("deliver", "cashier", "charged", since, until):
        if row.data.order == order and since < row.time < until:
            return f"the saga had heard at {row.time:,.0f} ms that it was paid"
    if until > calm + RETRY_MS and all(row.time < calm for row in asked):
        return f"the saga had not tried to charge its card since {calm:,.0f} ms"
    return ""


def mailed_once(trace: Trace) -> Verdict:
    """Check the emails. Delayed duplicates can make `post` forget even the email in flight."""
    verdict = one_mail_each(trace)
    excused = len(_mails(trace)) < len(trace.select("log", "post"))
    # `in_time` looks for missing emails, and leaves room for a backlog.
    if "had no email" in verdict.sentence or (excused and "and again at" in verdict.sentence):
        return Verdict(verdict.check, "ok", "No buyer got a wrong email.")
    return verdict


SEATING = (no_errors, seats_are_sold_once, told_what_happened)
PAYMENTS = (*SEATING, money_is_right, holds_last, in_time)
EMAILS = (*PAYMENTS, mailed_once)
