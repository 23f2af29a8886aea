"""The properties that only the steps of lab 03 check, so that a mistake fails its own step."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from math import inf

from dsviz.check.timeline import Step, field, timeline, with_last_save
from dsviz.check.verdict import Verdict
from dsviz.concepts.failover.lab._cluster import LEASE, SERVERS, SYNC
from dsviz.concepts.failover.lab._invariants import SAVED
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit.promises import broken
from dsviz.trace import Message, Trace

APPENDED = "each value is appended once"
TOKEN = "the storage obeys the highest epoch"
GRANTED = "a monitor answers every request"
SERVES = "only the leader serves its clients"
ONCE = "a request is answered once"
ANSWERED = "requests are answered"
READABLE = "reads succeed after a fault"


def _replies(trace: Trace) -> dict[int | None, list[Message]]:
    """Return the replies to each message, by its id."""
    found: dict[int | None, list[Message]] = defaultdict(list)
    for step in timeline(trace):
        if step.what == "send":
            found[step.data.re].append(step.data)
    return found


def _described(kind: str, **fields: object) -> str:
    plain = {k: tuple(v) if isinstance(v, list) else v for k, v in fields.items()}
    shown = {k: f"{v:g}" if isinstance(v, float | int) else repr(v) for k, v in plain.items()}
    return f"{kind}({', '.join(f'{k}={v}' for k, v in shown.items())})"


def _difference(replies: list[Message], kind: str, **fields: object) -> str:
    """Return how the replies differ from the one that is expected, or "" if they do not."""
    expected = _described(kind, **fields)
    if not replies:
        return f"and should have replied {expected}, but did not reply"
    if len(replies) > 1:
        kinds = " and ".join(f"“{one.kind}”" for one in replies)
        return f"and should have replied only {expected}, but sent {kinds}"
    reply = replies[0]
    if reply.kind != kind:
        return f"and should have replied {expected}, but replied “{reply.kind}”"
    got = _described(kind, **{name: field(reply, name) for name in fields if name in reply.fields})
    return "" if got == expected else f"and should have replied {expected}, but replied {got}"


def _storage_replies(name: str, trace: Trace) -> Verdict:
    replies, highest, log = _replies(trace), 0, dict[str, None]()
    for step in timeline(trace):
        if not step.receives("open", "append"):
            continue
        msg = step.data
        if msg.epoch < highest:
            wrong = _difference(replies[msg.id], "fenced", epoch=highest)
        else:
            highest = msg.epoch
            if msg.kind == "append":
                log[msg.value] = None
            wrong = _difference(replies[msg.id], "log", epoch=highest, log=tuple(log))
        if wrong:
            did = f"received “{msg.kind}” from {msg.src} in epoch {msg.epoch}"
            return step.violates(name, did, wrong)
    return Verdict(name, "ok", "The storage gave the right reply to every request.")


def values_are_appended(trace: Trace) -> Verdict:
    """Check the storage's replies in a run with one epoch."""
    return _storage_replies(APPENDED, trace)


@eventual
def appends_are_answered(trace: Trace) -> Verdict:
    """Check that the storage answers each append since its last start, even if it is a retry."""
    replies, unanswered = _replies(trace), list[Step]()
    for step in timeline(trace):
        if step.what == "start" and step.node == "storage":
            unanswered.clear()
        elif step.receives("append") and not replies[step.data.id]:
            unanswered.append(step)
    for step in unanswered:
        did = f"received “append” with {step.data.value}"
        return step.violates(ANSWERED, did, "and never replied")
    return Verdict(ANSWERED, "ok", "The storage answered every append.")


def values_are_saved(trace: Trace) -> Verdict:
    """Check that the storage syncs its disk between receiving a value and reporting it."""
    received: dict[str, float] = {}
    for step, saved in with_last_save(trace):
        if step.receives("append"):
            received.setdefault(step.data.value, step.time)
        elif step.sends("log"):
            for value in (value for value, at in received.items() if at > saved):
                return step.violates(SAVED, "replied “log”", f"before it had saved {value}")
    return Verdict(SAVED, "ok", "The storage saved each value before it replied.")


def highest_epoch_is_obeyed(trace: Trace) -> Verdict:
    """Check the storage's replies in a run with several epochs."""
    return _storage_replies(TOKEN, trace)


def requests_are_granted(trace: Trace) -> Verdict:
    """Check a single monitor's replies. It may refuse a higher epoch until its vote expires."""
    replies, epoch, holder, until = _replies(trace), 0, "", -inf
    for step in timeline(trace):
        if step.what == "start" and step.node == "m1" and holder:
            until = step.time + LEASE + SYNC
        if not step.receives("request_vote"):
            continue
        msg, sent = step.data, replies[step.data.id]
        renews, voted = (msg.epoch, msg.src) == (epoch, holder), any(m.kind == "vote" for m in sent)
        if renews or voted or (msg.epoch > epoch and step.time > until):
            wrong = _difference(sent, "vote", epoch=msg.epoch, sent=msg.sent)
            epoch, holder, until = msg.epoch, msg.src, step.time + LEASE + SYNC
        else:
            wrong = _difference(sent, "refused", epoch=epoch)
        if wrong:
            did = f"received “request_vote” from {msg.src} in epoch {msg.epoch}"
            return step.violates(
                "a vote is renewed" if renews and not voted else GRANTED, did, wrong
            )
    return Verdict(GRANTED, "ok", "The monitor granted every vote that was due.")


def _client_requests(trace: Trace) -> Iterator[tuple[Step, float, bool]]:
    """Yield each request that reaches a server, when the server's lease ends, and whether the
    storage has sent it the log of its epoch. For runs in which the servers' clocks are right."""
    epochs: dict[str, int] = {}
    votes: dict[tuple[str, int], dict[str, float]] = defaultdict(dict)
    opened: set[tuple[str, int]] = set()
    for step in timeline(trace):
        if step.sends("request_vote"):
            epochs[step.node] = step.data.epoch
        elif step.receives("vote"):
            held = votes[step.node, step.data.epoch]
            held[step.data.src] = max(step.data.sent, held.get(step.data.src, 0))
        elif step.receives("log"):
            opened.add((step.node, step.data.epoch))
        elif step.receives("read", "write") and step.node in SERVERS:
            key = step.node, epochs.get(step.node, 0)
            times = sorted(votes[key].values())
            yield step, times[-2] + LEASE if len(times) > 1 else -inf, key in opened


def only_the_leader_serves(trace: Trace) -> Verdict:
    """Check that a server answers reads during its lease, and fails requests outside it."""
    replies = _replies(trace)
    for step, until, opened in _client_requests(trace):
        msg, wrong = step.data, ""
        kinds = [one.kind for one in replies[msg.id]]
        if step.time >= until:
            wrong = "" if kinds == ["fail"] else "without a lease, and should have replied “fail”"
        elif opened and "fail" in kinds:
            wrong = f"and replied “fail”, although it had two votes until {until:,.0f} ms"
        elif opened and msg.kind == "read":
            if not any(field(one, "value", tuple | list) is not None for one in replies[msg.id]):
                wrong = "as the leader, but did not reply “ok” with its log in the field value"
        elif not opened and "ok" in kinds and msg.kind == "read":
            wrong = "and replied “ok” before the storage had sent it the log in this epoch"
        if wrong:
            return step.violates(SERVES, f"received “{msg.kind}” from {msg.src}", wrong)
    return Verdict(SERVES, "ok", "Each server served its clients exactly while it had a lease.")


@relies_on("read")
def some_read_succeeds(trace: Trace) -> Verdict:
    """Check that a leader does not avoid stale reads by failing all of them."""
    due = [
        step
        for step, until, opened in _client_requests(trace)
        if step.receives("read") and opened and step.time < until
    ]
    served = any(op.f == "read" and op.status == "ok" for op in trace.history())
    if due and due[-1].time - due[0].time > LEASE and not served:
        wrong = "as the leader, but answered no read in the whole run with “ok”"
        return due[-1].violates(ANSWERED, "received “read”", wrong)
    return Verdict(ANSWERED, "ok", "No leader failed all of its reads.", label="a read succeeds")


def answered_once(trace: Trace) -> Verdict:
    """Check that no client's message gets two replies."""
    answered: set[int] = set()
    for step in timeline(trace):
        if step.sends("ok", "fail") and step.data.re is not None:
            if step.data.re in answered:
                did = f"sent “{step.data.kind}” to {step.data.dst}"
                return step.violates(ONCE, did, "although it had already answered that request")
            answered.add(step.data.re)
    return Verdict(ONCE, "ok", "No request was answered twice.")


@relies_on("read")
def requests_succeed(trace: Trace) -> Verdict:
    """Check that every write is acknowledged, and that one of the last two reads succeeds."""
    for op in trace.history():
        if op.f == "write" and op.status != "ok":
            said = f"write {op.value}, sent at {op.call_ms:,.0f} ms, was never acknowledged"
            return broken(ANSWERED, trace, said, op)
    last = [op for op in trace.history() if op.f == "read"][-2:]
    if last and not any(op.status == "ok" for op in last):
        said = f"neither server answered the read at {last[0].call_ms:,.0f} ms with “ok”, although "
        return broken(READABLE, trace, f"{said}one of them should have a lease and the log", *last)
    return Verdict(ANSWERED, "ok", "The clients' requests succeeded.")
