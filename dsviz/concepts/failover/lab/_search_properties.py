"""The properties that only the search of lab 03 checks. They hold under any overlap of faults."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.failover.lab._cluster import LEASE
from dsviz.grading.kit.promises import broken
from dsviz.trace import Message, Trace

GROWS = "the storage's log only grows"
EXPIRES = "a vote lasts for a whole lease"
ORDERED = "reads are in the storage's order"
OPENED = "a leader has the log of its epoch"
ABSENT = "a failed write is not in the storage"

#: One round of votes can fail because of a stale epoch, so the search allows more than rule 7.
RECOVERY = 600
LATE = 20  # ms: a message that took longer was held up by a fault


def _log(msg: Message) -> tuple[Any, ...]:
    return tuple(field(msg, "log", tuple | list) or ())


def log_only_grows(trace: Trace) -> Verdict:
    """Check that each log of the storage extends the last one, and has no value twice."""
    last: tuple[Any, ...] = ()
    for step in timeline(trace):
        if step.node == "storage" and step.sends("log"):
            log = _log(step.data)
            did = f"replied with the log {log}"
            if log[: len(last)] != last:
                return step.violates(GROWS, did, f"although it had already reported {last}")
            if len(set(map(str, log))) < len(log):
                return step.violates(GROWS, did, "which has a value twice")
            last = log
    return Verdict(GROWS, "ok", "The storage kept each value once, and in its place.")


def clients_agree_with_storage(trace: Trace) -> Verdict:
    """Check the reads and the failed writes against the storage's longest log."""
    logs = (_log(step.data) for step in timeline(trace) if step.sends("log"))
    log = max(logs, key=len, default=())
    for op in trace.history():
        if op.f == "write" and op.status == "fail" and op.value in log:
            said = f"write {op.value}, which was sent only once, got “fail” at "
            return broken(ABSENT, trace, f"{said}{op.return_ms:,.0f} ms, but was stored", op)
        if op.f == "read" and op.status == "ok":
            read = tuple(op.result or ())
            if read[: len(log)] != log[: len(read)]:
                said = f"the read at {op.return_ms:,.0f} ms returned {read}"
                return broken(ORDERED, trace, f"{said}, but the storage's log is {log}", op)
    return Verdict(ORDERED, "ok", "What the clients were told matches the storage's log.")


def reads_follow_open(trace: Trace) -> Verdict:
    """Check that a server answers a read only with a log of an epoch in which it has a lease."""
    reads: set[int] = set()
    asked: dict[int, float] = {}
    opened: dict[str, set[Any]] = defaultdict(set)
    votes: dict[tuple[str, Any], dict[str, float]] = defaultdict(dict)
    for step in timeline(trace):
        if step.receives("read"):
            reads.add(step.data.id)
        elif step.receives("log"):
            opened[step.node].add(step.field("epoch"))
        elif step.sends("request_vote"):
            asked[step.data.id] = step.time
        elif step.receives("vote"):
            held, at = votes[step.node, step.field("epoch")], asked.get(step.data.re, step.time)
            held[step.data.src] = max(at, held.get(step.data.src, at))
        elif step.sends("ok") and step.data.re in reads:
            rounds = (votes[step.node, epoch].values() for epoch in opened[step.node])
            if not any(sum(step.time <= at + LEASE + 1e-6 for at in times) > 1 for times in rounds):
                but = "before the storage had sent it the log in the epoch of its lease"
                return step.violates(OPENED, "answered a read", but)
    return Verdict(OPENED, "ok", "Each leader had the log of its epoch before it answered a read.")


def votes_last_a_lease(trace: Trace) -> Verdict:
    """Check rule 3 from when a request arrived, because a pause can hold up the reply."""
    arrived: dict[int, float] = {}
    held: dict[str, tuple[str, float]] = {}  # by monitor: its holder, and until when
    for step in timeline(trace):
        if step.receives("request_vote"):
            arrived.setdefault(step.data.id, step.time)
        elif step.sends("vote") and step.data.re in arrived:
            server = step.data.dst
            holder, until = held.get(step.node, (server, 0.0))
            if holder != server and step.time < until - 1e-6:
                but = f"although {holder} had its vote until {until:,.0f} ms"
                return step.violates(EXPIRES, f"voted for {server}", but)
            held[step.node] = server, max(until, arrived[step.data.re] + LEASE)
    return Verdict(EXPIRES, "ok", "No vote moved to another server before it had expired.")


def _last_split_vote(trace: Trace, calm: float) -> float:
    """Return when one of two running servers last won a single vote while neither could lead."""
    running: set[str] = set()
    rounds: dict[tuple[str, Any], dict[str, float]] = defaultdict(dict)  # each monitor's last vote
    began: dict[tuple[str, Any], float] = {}
    for step in timeline(trace):
        if step.sends("request_vote") and step.time > calm:
            running.add(step.node)
        elif step.receives("vote"):
            key = step.node, step.field("epoch")
            rounds[key][step.data.src] = step.time
            began.setdefault(key, step.time)
    won = [(began[k], sorted(times.values())[-2]) for k, times in rounds.items() if len(times) > 1]
    lost = [began[key] for key, times in rounds.items() if len(times) == 1]
    splits = (at for at in lost if not any(first <= at <= last for first, last in won))
    return max(splits, default=0.0) if len(running) > 1 else 0.0


def recovers(trace: Trace) -> Verdict:
    """Check rule 7. Split votes can outlast any deadline, so each one starts it again."""
    name, label = "goes on", "writes succeed after recovery"
    faulty = last_fault(trace)
    late = [row.time for row in trace if row.what == "deliver" and row.time - row.info > LATE]
    calm = max([faulty, *late])
    since = max(calm, _last_split_vote(trace, calm))
    for op in trace.history():
        sent = op.call_ms or 0.0
        due = sent >= faulty and max(sent, since) + RECOVERY <= trace.duration
        if due and op.process == "app" and op.status != "ok":
            said = f"write {op.value}, sent at {sent:,.0f} ms, was not acknowledged by "
            said += f"{trace.duration:,.0f} ms, although there were no faults after "
            return broken(name, trace, f"{said}{faulty:,.0f} ms", op, label=label)
    return Verdict(name, "ok", "The cluster recovered.", label=label)
