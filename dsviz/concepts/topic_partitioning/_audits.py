"""Damage that the order of processing does not show: a lost record, or a key that went back."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace

from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.topic_partitioning.checks import _rolled_back, _verdict_on_rollback
from dsviz.trace import Event, Trace

_Record = tuple[str, int]  # its key and its number
_FATES = ("deliver", "drop", "flight")
_CARRIERS = ("produce", "record", "apply")


def _record(message: Event) -> _Record:
    data = message.data
    return data.key, data.seq if data.kind == "apply" else data.number


def _with_sends(trace: Trace) -> list[Event]:
    """Return the arrivals, drops and crashes, with an event for the sending of each message."""
    sends = [
        event._replace(time=event.sent_at, what="send", node=event.peer, peer=event.node)
        for event in sorted(trace.select(_FATES), key=lambda event: event.data.id)
    ]
    events = [*trace.select("crash"), *sends, *trace.select(("deliver", "drop"))]
    return sorted(events, key=lambda event: event.time)


def _follow(trace: Trace) -> tuple[set[_Record], dict[_Record, tuple[Event, str]]]:
    """Return the records that can still reach the database, and where each lost a copy."""
    logs: dict[str, list[_Record]] = defaultdict(list)
    produced: dict[str, set[_Record]] = defaultdict(set)
    to_send: dict[str, set[_Record]] = defaultdict(set)
    positions: dict[str, tuple[str, int]] = {}
    moving: dict[int, _Record] = {}
    losses: dict[_Record, tuple[Event, str]] = {}
    for event in _with_sends(trace):
        node = str(event.node)
        if event.what == "crash":
            why = f"the crash of {trace._name(node)} erased it"
            losses |= dict.fromkeys(logs.pop(node, ()), (event, why))
            # After a restart, both a producer and a consumer start from the beginning.
            to_send[node] = set(produced[node])
            positions.pop(node, None)
        elif (event.what, event.data.kind) == ("send", "fetch"):
            positions[node] = str(event.peer), event.data.offset
        elif event.data.kind not in _CARRIERS:
            continue
        elif event.what == "send":
            moving[event.data.id] = record = _record(event)
            to_send[node].discard(record)
            if event.data.kind == "produce":
                produced[node].add(record)
        elif event.what == "drop":
            if (dropped := moving.pop(event.data.id, None)) and event.data.kind == "produce":
                losses[dropped] = event, "it never reached its partition"
            elif dropped and event.data.kind == "apply":
                losses[dropped] = event, "its result never reached the database"
        else:
            moving.pop(event.data.id, None)
            if event.data.kind == "produce":
                logs[node].append(_record(event))
            elif event.data.kind == "record":
                to_send[node].add(_record(event))
    offsets = dict(positions.values())
    unread = [log[offsets.get(partition, 0) :] for partition, log in logs.items()]
    return set(moving.values()).union(*to_send.values(), *unread), losses


@labeled("no record is lost")
def _records_kept(trace: Trace) -> Verdict:
    """Judge: every record that was sent has reached the database, or still can."""
    name = "no record is lost"
    applied = set(map(_record, trace.select("deliver", kind="apply")))
    sent = {_record(event): event for event in trace.select(_FATES, kind="produce")}
    missing = [record for record in sent if record not in applied and record[0] != "barrier"]
    coming, losses = _follow(trace) if missing else (set(), {})
    if lost := [record for record in missing if record not in coming]:
        key, number = first = lost[0]
        event, why = losses.get(first, (sent[first], "its consumer's offset is already past it"))
        more = f" ({len(lost) - 1:,} more lost)" if lost[1:] else ""
        text = f"For {key}, record {number} is lost, because {why}{more}."
        events = tuple(sorted({sent[first].seq, event.seq}))
        return Verdict(name, "violated", text, event.time, events, tag=f"{key} #{number} lost")
    for key, number in missing:
        if (key, number) in losses:
            text = f"For {key}, record {number} is missing, because {losses[key, number][1]}."
            return Verdict(name, "undecided", f"{text} Another copy of it may still arrive.")
    return Verdict(name, "ok", "Every record that was sent is in the database or on its way.")


@labeled("no repeat undoes a newer record")
def _newest_kept(trace: Trace) -> Verdict:
    """Judge: a key that a repeat has set back can still return to its newest record."""
    name, pairs = "no repeat undoes a newer record", _rolled_back(trace)
    if not pairs:
        return Verdict(name, "ok", "No key ends on a repeat of an older record.")
    coming = _follow(trace)[0]
    for newest, last in pairs:
        if not any(key == newest.data.key and seq >= newest.data.seq for key, seq in coming):
            verdict = _verdict_on_rollback(name, trace, newest, last)
            events, tag = (newest.seq, last.seq), f"{last.data.key} back at #{last.data.seq}"
            return replace(verdict, status="violated", at=last.time, events=events, tag=tag)
    return _verdict_on_rollback(name, trace, *pairs[0])
