"""What a pair of databases promises, and what is measured of it."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._outages import still_down
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.trace import Event, Trace
from dsviz.trace._history import Operation

_SENT = ("deliver", "drop", "flight")


def _last_log(trace: Trace) -> Event | None:
    """Return the last log that the leader with the highest epoch sent."""
    sent = trace.select(_SENT, kind="replicate")
    return max(sent, key=lambda event: (event.data.epoch, event.data.id), default=None)


def _epoch(trace: Trace, node: str | None, at: float) -> int:
    """Return the highest epoch that a database has heard of since it last started."""
    since = max((e.time for e in trace.select("start", node, until=at)), default=0.0)
    heard = trace.select("deliver", node, "heard", since=since)
    return max((getattr(e.data, "epoch", 0) for e in heard if e.time <= at), default=0)


def _is_overwritten(trace: Trace, ack: Event, order: str) -> bool:
    """Return whether the database that acknowledged an order has since taken a log without it."""
    logs = trace.select("deliver", ack.peer, "replicate", since=ack.sent_at)
    taken = (e.data.log for e in logs if e.data.epoch == _epoch(trace, e.node, e.time))
    return any(order not in (value for _, value in log) for log in taken)


def _lacked(trace: Trace, node: str | None, acks: dict[int, Event]) -> list[Operation]:
    """Return the acknowledged writes that a database has neither acknowledged nor copied."""
    logs = trace.select("deliver", node, "replicate")
    taken = [e.data.log for e in logs if e.data.epoch == _epoch(trace, node, e.time)]
    copied = {value for log in taken for _, value in log}
    others = (op for op in trace.history() if op.id in acks and acks[op.id].peer != node)
    return [op for op in others if op.value not in copied]


def _diverged(trace: Trace, acks: dict[int, Event]) -> list[Operation]:
    """If no log has every acknowledged write, return those that the newest leader lacks."""
    lacked = {node: _lacked(trace, node, acks) for node in ("a", "b")}
    newest = max(acks.values(), key=lambda ack: (_epoch(trace, ack.peer, ack.sent_at), ack.sent_at))
    return lacked[str(newest.peer)] if all(lacked.values()) else []


def _verdict_on_missing(trace: Trace, missing: list[Operation]) -> Verdict:
    """Tell the writes that the last log lacks apart: lost, or only out of reach."""
    acks = {event.seq: event for event in trace.select("deliver", kind="ok")}
    answers = {event.data["op"]: event.cause for event in trace.select("ok")}
    last, down = _last_log(trace), still_down(trace)
    appointed = [event.data.leader for event in trace.select("deliver", kind="heard")[-1:]]
    gone, holders = [], {}
    for op in missing:
        ack = acks[answers[op.id]]
        if _is_overwritten(trace, ack, op.value):
            gone.append(op)
            continue
        holders[op.id], epoch = ack.peer, _epoch(trace, ack.peer, ack.sent_at)
        if last is None or (epoch, ack.data.id) > (last.data.epoch, last.data.id):
            continue  # nobody has sent a log since
        if last.peer == ack.peer:  # its own later log lacks the order
            del holders[op.id]
        elif last.peer in down or (ack.peer in appointed and ack.peer not in down):
            continue  # the database that has the order may still lead
        gone.append(op)
    verdict = verdict_on_lost(trace, gone)
    if gone and gone[0].id in holders:
        text = f"Only {trace._name(holders[gone[0].id])} has it, and after a failover its log is"
        return replace(verdict, sentence=f"{verdict.sentence} {text} overwritten when it rejoins.")
    if missing and not gone:
        if gone := _diverged(trace, {op: acks[cause] for op, cause in answers.items()}):
            verdict = verdict_on_lost(trace, gone)
            text = "The logs have diverged, so whichever database leads, a write is lost."
            return replace(verdict, sentence=f"{verdict.sentence} {text}")
        first, holder = missing[0], holders[missing[0].id]
        where = trace._name(holder) + (", which is down" if holder in down else "")
        text = f"Write {first.value} is only on {where}. It is not lost yet, but it survives only"
        text += f" if {trace._name(holder)} leads and the standby accepts its copy."
        return Verdict(verdict.check, "undecided", text)
    return verdict


def verdict_on_lost(trace: Trace, gone: list[Operation]) -> Verdict:
    """Return the verdict on a run that lost these acknowledged writes."""
    name = "acked writes survive"
    if not gone:
        return Verdict(name, "ok", "No acknowledged write was lost.")
    first, more = gone[0], f", along with {len(gone) - 1:,} more" if len(gone) > 1 else ""
    text = (
        f"Write {first.value} was acknowledged at {first.return_ms:,.0f} ms but is missing at the "
        f"end of the run{more}."
    )
    return Verdict(name, "violated", text, first.return_ms, events_of(trace, first.id), (first.id,))


@any_workload
@labeled("only one leader acks writes")
def one_leader_acks(trace: Trace) -> Verdict:
    """Judge: when another database has begun to lead, the old one acknowledges nothing more."""
    name = "one leader acks"
    began = sorted(
        (_epoch(trace, event.node, event.time), event.time, event.node)
        for event in trace.select("state")
        if event.node in ("a", "b") and event.data.get("state") in ("leads", "leader")
    )  # fmt: skip
    acks = [row for row in trace if row.what == "deliver" and row.data.kind == "ok"]
    for time, seq, _, client, src, _, sent, _ in acks:
        epoch, since, leader = max((one for one in began if one[1] <= sent), default=(0, 0, src))
        # A leader that missed its replacement may be appointed again without ever stepping down.
        if leader != src and _epoch(trace, src, sent) <= epoch:
            text = f"{trace._name(src)} acknowledged a write from {trace._name(client)} at "
            text += f"{sent:,.0f} ms, although {trace._name(leader)} had been the leader since "
            text += f"{since:,.0f} ms."
            tag = "ack from a replaced leader"
            return Verdict(name, "violated", text, time, (seq,), tag=tag)
    return Verdict(name, "ok", "No old leader acknowledged a write after a failover.")
