"""What a client that batches promises: its limits, judged by what it sent and what it answered.

The rules of the lab stand here as numbers; the notebook has them too.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from dsviz.check.verdict import Verdict, labeled
from dsviz.grading.kit.deeds import SENT
from dsviz.grading.kit.promises import broken
from dsviz.trace import Message, Trace, per_trace
from dsviz.trace._history import Operation

SIZE, ROOM, IN_FLIGHT = 4, 16, 3  # records in a batch and in the client; batches under way
LINGER, DEADLINE = 20, 150  # ms
Sent = tuple[float, Message]


class Batch(NamedTuple):
    """A batch, first sent at `begin`.

    From `end` on the client can know that it is stored, perhaps from the reply to a later batch.
    From `confirmed` on it must know, because the reply to this very batch has come.
    """

    begin: float
    end: float
    seq: int
    values: tuple[str, ...]
    confirmed: float = float("inf")
    retried: bool = False


@per_trace
def sent(trace: Trace, kind: str) -> list[Sent]:
    """Return the messages of a kind, each with when it was sent, in that order."""
    rows = (row for row in trace if row.what in SENT and row.data.kind == kind)
    times = ((row.sent_at, row.data) for row in rows)
    return sorted(times, key=lambda one: (one[0], one[1].id))


@per_trace
def batches(trace: Trace) -> list[Batch]:
    """Return all batches, in the order in which they were first sent."""
    stored: dict[tuple[str, int], float] = {}
    for event in trace.select("deliver", node="p", kind="ack"):
        stored.setdefault((event.data.producer, event.data.seq), event.time)
    first: dict[tuple[str, int], Sent] = {}
    tries: Counter[tuple[str, int]] = Counter()
    for at, msg in {msg.id: (at, msg) for at, msg in sent(trace, "produce")}.values():
        first.setdefault((msg.producer, msg.seq), (at, msg))
        tries[msg.producer, msg.seq] += 1
    tries.update((e.data.producer, e.data.seq) for e in trace.select("deliver", "p", "error"))
    found = []
    for key, (at, msg) in first.items():
        proofs = (time for (who, seq), time in stored.items() if who == key[0] and seq >= key[1])
        end, confirmed = min(proofs, default=trace.duration), stored.get(key, trace.duration)
        found.append(Batch(at, end, msg.seq, msg.values, confirmed, tries[key] > 1))
    return found


@per_trace
def taken(trace: Trace) -> dict[str, float]:
    """Return when each record was let in, by its value."""
    asked = {event.data.id: event.data.value for event in trace.select("deliver", kind="write")}
    return {asked[msg.re]: at for at, msg in reversed(sent(trace, "returned")) if msg.re in asked}


@per_trace
def writes(trace: Trace) -> dict[str, Operation]:
    """Return the calls of send(), by the value of the record."""
    return {op.value: op for op in trace.history() if op.f == "write"}


@labeled("batches are limited")
def small_batches(trace: Trace) -> Verdict:
    """Judge: no batch is too large, and no more of them are under way than may be."""
    name, found, calls = "keeps to its limits", batches(trace), writes(trace)
    for number, batch in enumerate(found):
        if not batch.values:
            return Verdict(
                name, "violated", f"an empty batch left at {batch.begin:,.0f} ms", batch.begin
            )
        first = calls[batch.values[0]]
        if len(batch.values) > SIZE:
            said = f"the batch that left at {batch.begin:,.0f} ms held {len(batch.values)} records"
            return _broken_at(batch.begin, name, f"{said}, but the limit is {SIZE}", first)
        others = sum(other.end > batch.begin for other in found[:number])
        if others >= IN_FLIGHT and not _restarted(trace):
            said = f"the batch with {first.value} left at {batch.begin:,.0f} ms"
            said += f", when {others} others were in flight"
            return _broken_at(batch.begin, name, said, first)
    return Verdict(name, "ok", "No batch was too large, and the in-flight limit was respected.")


@labeled("batches leave on time")
def leaves_in_time(trace: Trace) -> Verdict:
    """Judge: a record waits no longer than it has to, if a batch more may be under way."""
    name, found, let_in, calls = "leaves in time", batches(trace), taken(trace), writes(trace)
    for number, batch in enumerate(found):
        if not batch.values:
            continue  # `small_batches` reports it
        value, last = batch.values[0], batch.values[-1]
        since = let_in.get(value, batch.begin)
        full = let_in.get(last, batch.begin) if len(batch.values) == SIZE else trace.duration
        due = min(since + LINGER, full)
        if batch.begin > max(due, _free_slot(found[:number])) + 1:
            said = (
                f"{value} entered the buffer at {since:,.0f} ms and left at {batch.begin:,.0f} ms"
            )
            why = (
                f"although the linger is {LINGER} ms"
                if due < full
                else f"although its batch was full at {full:,.0f} ms"
            )
            return _broken_at(batch.begin, name, f"{said}, {why}", calls[value])
    return Verdict(name, "ok", "Every batch was sent on time.")


def _broken_at(at: float, name: str, sentence: str, op: Operation) -> Verdict:
    """Return a violation at the time `at`, which can be long before the operation returns."""
    return Verdict(name, "violated", sentence, at, (), (op.id,))


def _free_slot(earlier: list[Batch]) -> float:
    """Return from when on these batches no longer hold back the next one."""
    waits = [one.confirmed if one.retried else one.begin for one in earlier]
    if len(earlier) >= IN_FLIGHT:
        waits.append(sorted(one.confirmed for one in earlier)[-IN_FLIGHT])
    return max(waits, default=0.0)


@labeled("send() blocks exactly when the buffer is full")
def keeps_to_its_room(trace: Trace) -> Verdict:
    """Judge: the client never holds more records than it may, and lets in who has room."""
    name, let_in, calls = "keeps to its room", taken(trace), writes(trace)
    sent_in = {value: batch for batch in batches(trace) for value in batch.values}
    held: list[tuple[float, float]] = []  # when each earlier record may, and must, free its room
    turn = 0.0  # calls are taken in order
    for value, op in () if _restarted(trace) else calls.items():
        answered = trace.duration if op.return_ms is None else op.return_ms
        batch, called = sent_in.get(value), op.call_ms or 0.0
        at = let_in.get(value, answered)
        inside = 1 + sum(at < may for may, _ in held)
        if value in let_in and inside > ROOM:
            said = f"with {value} there were {inside} records in the buffer at {at:,.0f} ms"
            return _broken_at(at, name, f"{said}, but the limit is {ROOM}", op)
        room = sorted(must for _, must in held)[-ROOM] if len(held) >= ROOM else 0.0
        due = max(called, turn, room)
        if at > due + 1:
            said = f"send() of {value} was blocked until {at:,.0f} ms"
            return _broken_at(at, name, f"{said}, although there was room at {due:,.0f} ms", op)
        if value in let_in:
            held.append((batch.end, batch.confirmed) if batch else (answered, answered))
        turn = max(turn, at)
    return Verdict(name, "ok", "The buffer was used up to its limit, and never beyond it.")


@labeled("outcomes are reported by the deadline")
def tells_in_time(trace: Trace) -> Verdict:
    """Judge: whoever sends a record is told what became of it, before its deadline is over."""
    name = "tells in time"
    for value, op in writes(trace).items():
        due = (op.call_ms or 0.0) + DEADLINE
        late = op.return_ms is None or op.return_ms > due + 1
        if late and due < trace.duration and not _restarted(trace):
            said = f"{value} was sent at {op.call_ms:,.0f} ms, but by {due:,.0f} ms"
            return _broken_at(due, name, f"{said} no outcome had been reported", op)
    return Verdict(name, "ok", "Every outcome was reported by its deadline.")


@labeled("a record that never left has failed")
def knows_what_never_left(trace: Trace) -> Verdict:
    """Judge: of a record that never left the client, its sender is told that it failed."""
    name, left = "knows what never left", {v for one in batches(trace) for v in one.values}
    for value, op in writes(trace).items():
        if op.status == "info" and op.return_ms is not None and value not in left:
            said = f"{value} never left the producer, but at {op.return_ms:,.0f} ms it"
            return broken(name, trace, f"{said} got “unknown” instead of “fail”", op)
    return Verdict(name, "ok", "No record got “unknown” without having been sent.")


@labeled("records are stored in order")
def in_order(trace: Trace) -> Verdict:
    """Judge: the log has the records in the order in which they were sent."""
    name = "in order"
    place = {value: number for number, value in enumerate(writes(trace))}
    for read in [op for op in trace.history() if op.f == "read" and op.status == "ok"][-1:]:
        for before, value in zip(read.result, read.result[1:], strict=False):
            if place[value] < place[before]:
                said = f"{value} was sent before {before} but comes after it in the log"
                return broken(name, trace, said, read)
    return Verdict(name, "ok", "The log is in order.")


def flushes(trace: Trace) -> Verdict:
    """Judge: when a flush is over, all that was sent before it has been answered."""
    name = "flushes"
    for flush in (op for op in _flushes(trace) if op.status != "ok"):
        said = f"the flush that was called at {flush.call_ms:,.0f} ms was never answered"
        return broken(name, trace, said, flush, label="every flush is answered")
    for flush in (op for op in trace.history() if op.f == "flush" and op.status == "ok"):
        for value, op in writes(trace).items():
            still_open = op.return_ms is None or op.return_ms > (flush.return_ms or 0.0)
            if op.invoked < flush.invoked and still_open and not _restarted(trace):
                said = f"flush() returned at {flush.return_ms:,.0f} ms, but {value}"
                return broken(
                    name,
                    trace,
                    f"{said}, sent before it, had no outcome yet",
                    flush,
                    label="a flush waits for earlier records",
                )
    return Verdict(name, "ok", "Every flush waited for the records sent before it.")


@labeled("batches linger")
def waits_for_company(trace: Trace) -> Verdict:
    """Judge what it costs: no batch leaves half empty before its time."""
    name, let_in, calls = "waits for company", taken(trace), writes(trace)
    flushing = [(op.call_ms or 0.0, op.return_ms or trace.duration) for op in _flushes(trace)]
    for batch in (one for one in batches(trace) if one.values):
        flushed = any(begin <= batch.begin <= end for begin, end in flushing)
        age = batch.begin - let_in.get(batch.values[0], 0.0)
        if len(batch.values) < SIZE and age < LINGER - 1 and not flushed:
            said = f"{batch.values[0]} left at {batch.begin:,.0f} ms, after {age:,.0f} ms"
            text = f"{said}, in a batch with room for more"
            return broken(name, trace, text, calls[batch.values[0]])
    return Verdict(name, "ok", "No partly filled batch was sent early.")


def _flushes(trace: Trace) -> Iterator[Operation]:
    return (op for op in trace.history() if op.f == "flush")


def _restarted(trace: Trace) -> bool:
    """Whether the client was started again: what was in its memory then is gone."""
    return len(trace.select("start", node="p")) > 1
