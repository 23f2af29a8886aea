"""What a log promises those who write to it: judged by what a reader finds in the end."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

from dsviz.check.causes import _answer
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.trace import Event, Trace
from dsviz.trace._history import Operation


def found(trace: Trace) -> tuple[Any, ...]:
    """Return what the last answered read of the log found, nothing when there was none."""
    read = _last_read(trace)
    return tuple(read.result) if read else ()


def lost(trace: Trace) -> list[Operation]:
    """Return the records that were reported as stored, and are not there when somebody reads."""
    return [op for op, excuse in _why_unread(trace) if not excuse]


def _unread_records(trace: Trace) -> list[Operation]:
    there = set(found(trace))
    produced = (op for op in trace.history() if op.f == "produce" and op.status == "ok")
    return [op for op in produced if op.value not in there] if _last_read(trace) else []


def _why_unread(trace: Trace) -> Iterator[tuple[Operation, str]]:
    """Yield each record that the last read missed, and why it need not be lost, or else ""."""
    read, unread = _last_read(trace), _unread_records(trace)
    if read is None or not unread:
        return
    answer = _answer(trace, read.id)
    assert answer is not None
    held, broker = set(_held_back(trace)), answer.peer
    roles = trace.select(("deliver", "drop"), kind="role")
    newest = max((e for e in roles if e.sent_at <= answer.sent_at), key=_order, default=None)
    for record in unread:
        if (record.return_ms or 0.0) > answer.sent_at:
            yield record, "no read has been answered since"
        elif record.value in held:
            yield record, f"it cannot be read from {broker}, which has it above the high watermark"
        elif newest and newest.data.leader != broker:
            yield record, f"the last read went to {broker}, which was no longer the leader"
        else:
            yield record, ""


def _held_back(trace: Trace) -> list[str]:
    """Return the records that were above the high watermark at the last read."""
    read = _last_read(trace)
    answer = _answer(trace, read.id) if read else None
    if answer is None:
        return []
    notes = trace.select("log", node=answer.peer, since=answer.sent_at, until=answer.sent_at)
    return [value for note in notes for value in note.data.removeprefix("holds back").split()]


def _order(event: Event) -> tuple[int, int]:
    """A controller that has restarted sends old versions, which the brokers ignore."""
    return getattr(event.data, "version", event.data.epoch), event.data.id


def twice(trace: Trace) -> list[Any]:
    """Return the records that are there more than once."""
    return [value for value, count in Counter(found(trace)).items() if count > 1]


def acked_records_survive(trace: Trace) -> Verdict:
    """Judge: what was reported as stored is there in the end."""
    name, gone = "acked records survive", lost(trace)
    if _last_read(trace) is None:
        return _unread(name)
    if not gone and (unread := next(_why_unread(trace), None)):
        first, excuse = unread
        text = f"Record {first.value} was acknowledged at {first.return_ms:,.0f} ms, but "
        return Verdict(name, "undecided", f"{text}{excuse}.")
    if not gone:
        return Verdict(name, "ok", "Every acknowledged record is in the log.")
    first = gone[0]
    at = first.return_ms
    more = f", along with {len(gone) - 1:,} more" if len(gone) > 1 else ""
    text = (
        f"Record {first.value} was acknowledged at {at:,.0f} ms but is missing from the log{more}."
    )
    return Verdict(name, "violated", text, at, events_of(trace, first.id), (first.id,))


@any_workload
@labeled("no duplicate records")
def no_record_twice(trace: Trace) -> Verdict:
    """Judge: no record is in the log more than once."""
    name, read, again = "no record twice", _last_read(trace), twice(trace)
    if read is None:
        return _unread(name)
    for op in () if again else trace.history():  # losing the log does not undo a read
        if op.f == "read" and op.status == "ok" and len(set(op.result)) < len(op.result):
            text = f"Record {Counter(op.result).most_common()[0][0]} was read more than once."
            return Verdict(name, "violated", text, op.return_ms, events_of(trace, op.id), (op.id,))
    held = [*found(trace), *_held_back(trace)]
    if not again and len(held) > len(set(held)):
        return Verdict(name, "undecided", "A duplicate is in the log, but cannot be read yet.")
    if not again:
        return Verdict(name, "ok", "The log contains no duplicates.")
    text = f"Record {again[0]} is in the log more than once"
    more = f", along with {len(again) - 1:,} more" if len(again) > 1 else ""
    return Verdict(
        name, "violated", f"{text}{more}.", read.return_ms, events_of(trace, read.id), (read.id,)
    )


CHECKS = (acked_records_survive, no_record_twice)


def _last_read(trace: Trace) -> Operation | None:
    reads = [op for op in trace.history() if op.f == "read" and op.status == "ok"]
    return reads[-1] if reads else None


def _unread(name: str) -> Verdict:
    return Verdict(name, "undecided", "The log could not be read to the end.")


def fates(trace: Trace) -> dict[tuple[str, str], int]:
    """Return how many records were told what, and are there or not: ``("unknown", "there")``."""
    there = set(found(trace))
    words = {"ok": "stored", "fail": "refused", "info": "unknown"}
    told = Counter(
        (words[op.status], "there" if op.value in there else "not there")
        for op in trace.history()
        if op.f == "produce"
    )
    return dict(sorted(told.items()))
