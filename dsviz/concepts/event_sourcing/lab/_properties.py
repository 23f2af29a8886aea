"""What the runs of lab 09 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.event_sourcing.checks import Event
from dsviz.concepts.event_sourcing.lab._cluster import (
    ACCOUNTS,
    EVENT_OF,
    FEW,
    NEW,
    OLD,
    PRICES,
    RAISED,
    SETTLED,
    SMALL,
    request_id,
)
from dsviz.grading.kit import Rule
from dsviz.grading.kit.deeds import SENT
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace, per_trace
from dsviz.trace._history import Operation


class Added(NamedTuple):
    """An event that the store has taken."""

    at: float
    account: str
    event: Event

    def __str__(self) -> str:
        return f"{self.event.get('request')}, appended to {self.account} at {self.at:,.0f} ms,"

    @property
    def change(self) -> int:
        """By how much it changes the balance."""
        amount: int = self.event["amount"]
        return amount if self.event["type"] == "deposited" else -amount - self.event["fee"]


@per_trace
def added(trace: Trace) -> list[Added]:
    """Return the events that the store has taken, in order."""
    messages = (row.data for row in trace if row.what in SENT and row.data.kind == "appended")
    said = {m.id: m for m in messages if m.src == "store"}
    return [Added(m[4], m.stream, event) for _, m in sorted(said.items()) for event in m.events]


def balance_before(account: str) -> int:
    """Return what the old events of an account add up to."""
    mine = (event for stream, event in (*OLD, *FEW) if stream == account)
    return sum(
        e["amount"] if e["type"] == "deposited" else -e["amount"] - e.get("fee", 0) for e in mine
    )


def _price(at: float) -> int:
    return PRICES[at >= RAISED]


@labeled("events are complete")
def events_say_all(trace: Trace) -> Verdict:
    """Check that events have the fields that were agreed on, and the price of their time."""
    name, asked = "events say all", {request_id(op): op for op in trace.history()}
    received: dict[str, set[int]] = {}  # by request: the price whenever a handler received it
    for event in trace.select("deliver", kind="withdraw"):
        received.setdefault(event.data.request, set()).add(_price(event.time))
    for one in added(trace):
        if not isinstance(one.event, Mapping):
            said = (
                f"the event {one.event!r} was appended at {one.at:,.0f} ms; it needs to be a dict"
            )
            return Verdict(name, "violated", said, one.at)
        kind, op = one.event.get("type"), asked.get(str(one.event.get("request")))
        wanted = {"type", "amount", "request"} | ({"fee"} if kind == "withdrawn" else set())
        if op is None or kind not in ("deposited", "withdrawn") or not wanted <= one.event.keys():
            said = f"an event has the fields {', '.join(map(str, one.event))}"
            return Verdict(
                name,
                "violated",
                f"{said}; it needs type, amount and request, and a withdrawal also fee",
                one.at,
            )
        if (kind, one.account, one.event["amount"]) != (EVENT_OF.get(op.f), op.key, op.value):
            said = f"{one} says “{kind}” with the amount {one.event['amount']}, but the request"
            return broken(name, trace, f"{said} was “{op.f}” with {op.value} for {op.key}", op)
        fees = received.get(request_id(op), set(PRICES))
        if kind == "withdrawn" and one.event["fee"] not in fees:
            cost = f"has the fee {one.event['fee']}, but the fee on arrival was {min(fees)}"
            return broken(name, trace, f"{one} {cost}", op)
    return Verdict(name, "ok", "Every event was complete.")


@labeled("no account is below zero")
def no_debts(trace: Trace) -> Verdict:
    """Check that no account is ever below zero."""
    balance = {account: balance_before(account) for account in (*ACCOUNTS, NEW, SMALL)}
    asked = {request_id(op): op for op in trace.history()}
    for one in added(trace):
        balance[one.account] += one.change
        if balance[one.account] < 0:
            said = f"{one} leaves it at {balance[one.account]}"
            return broken("no debts", trace, said, asked[one.event["request"]])
    return Verdict("no debts", "ok", "No account was below zero.")


@labeled("answers match the events")
def told_what_happened(trace: Trace) -> Verdict:
    """Check that an accepted request has one event, and a rejected one has none."""
    name, there = "told what happened", [one.event["request"] for one in added(trace)]
    for op in trace.history():
        count = there.count(request_id(op))
        if op.f == "balance" or (count < 2 and (op.status, count) not in (("ok", 0), ("fail", 1))):
            continue
        told = {"ok": "answered ok", "fail": "rejected"}.get(op.status, "asked for once")
        times = {0: "not", 1: "once"}.get(count, f"{count} times")
        return broken(name, trace, f"{request_id(op)} was {told}, and is {times} in the events", op)
    return Verdict(name, "ok", "Every answer matched the events.")


def balances_during(op: Operation, events: list[Added]) -> list[int]:
    """Return what its account had when somebody asked for this, and since then until the answer."""
    found = [balance_before(op.key)]
    for one in events:
        if one.account == op.key and one.at <= (op.return_ms or 0.0):
            since = found if one.at > (op.call_ms or 0.0) else []
            found = [*since, found[-1] + one.change]
    return found


def balances_are_true(trace: Trace) -> Verdict:
    """Check that each balance and each rejection was right at some moment during its request."""
    name, events = "balances are true", added(trace)
    for op in trace.history():
        had = balances_during(op, events)
        if op.f == "balance" and op.status == "ok" and op.result not in had:
            said = f"at {op.return_ms:,.0f} ms a customer was told that {op.key} has {op.result}"
            return broken(name, trace, f"{said}, and its events add up to {had[-1]}", op)
        if op.status == "fail" and (
            op.f != "withdraw" or op.value + _price(op.return_ms or 0.0) <= min(had)
        ):
            said = f"{request_id(op)} was rejected at {op.return_ms:,.0f} ms"
            return broken(name, trace, f"{said}, and {op.key} had {min(had)}", op)
    return Verdict(name, "ok", "Each balance was that of the events.")


def _mails(trace: Trace) -> list[list[str]]:
    """Return the number and the amount of each mail that went out.

    A repeat that later mails overtook in the network is left out: no mailer can prevent it.
    """
    logged = {event.cause: event.data.split() for event in trace.select("log", "post")}
    mails: list[list[str]] = []
    newest = 0
    for event in trace.select("deliver", "post", "mail"):
        mail = logged.pop(event.seq, None)
        if mail and not (event.data.id < newest and mail in mails):
            mails.append(mail)
        newest = max(newest, event.data.id)
    return mails


@labeled("one email per event")
def one_mail_each(trace: Trace) -> Verdict:
    """Check that customers get one mail for each event, and none for old ones."""
    name, mails = "one mail for each event", _mails(trace)
    for place, one in enumerate(added(trace), len(OLD) + 1):
        got = [amount for number, amount in mails if number == str(place)]
        due = one.at + SETTLED / 2 < trace.duration
        if got != [str(one.event["amount"])] and (got or due):
            many = (
                f"{len(got)} emails"
                if len(got) > 1
                else f"an email about {got[0]}"
                if got
                else "no email"
            )
            said = f"for event {place}, {one} the customer got {many}"
            sent = [e.time for e in trace.select("log", "post") if e.data.split()[0] == str(place)]
            return Verdict(name, "violated", said, max(sent, default=trace.duration))
    if any(int(number) <= len(OLD) for number, _ in mails):
        return Verdict(name, "violated", "a customer got an email for an old event", trace.duration)
    if any(int(number) > len(OLD) + len(added(trace)) for number, _ in mails):
        return Verdict(name, "violated", "a customer got an email for no event", trace.duration)
    return Verdict(name, "ok", "There was one mail for each event.")


@labeled("requests are answered after recovery")
def goes_on(trace: Trace) -> Verdict:
    """Check that what is asked when nothing goes wrong any more is answered."""
    since = last_fault(trace)
    for op in trace.history():
        asked = op.call_ms or 0.0
        if since <= asked < trace.duration - SETTLED / 2 and op.status not in ("ok", "fail"):
            said = f"{request_id(op)}, sent at {asked:,.0f} ms, was not answered"
            return broken("goes on", trace, said, op)
    return Verdict("goes on", "ok", "Every request was answered.")


@labeled("snapshots are used")
def reads_little(trace: Trace) -> Verdict:
    """Check that a handler does not read a long history again and again."""
    loads = [event.data for event in trace.select("deliver", "store", "load")]
    for handler in ("h1", "h2"):
        for account in ACCOUNTS:
            whole = [m for m in loads if (m.src, m.stream) == (handler, account) and m.since < 20]
            if len(whole) > 4:
                said = f"{handler} has read the old events of {account} {len(whole)} times"
                return Verdict("reads little", "violated", said, whole[4][0])
    return Verdict("reads little", "ok", "Snapshots were used.")


JUDGED = (
    no_errors,
    events_say_all,
    no_debts,
    told_what_happened,
    balances_are_true,
    one_mail_each,
    goes_on,
)
RULES = {
    "no debts": Rule(1),
    "told what happened": Rule(2),
    "balances are true": Rule(3),
    "reads little": Rule(4, "Do you save snapshots, and start the replay from them?", cost=True),
    "events say all": Rule(5),
    "one mail for each event": Rule(6),
    "goes on": Rule(7),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
