"""Invariants on the messages of lab 13's client, which hold for any design."""

from __future__ import annotations

from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_batching.lab._properties import batches, sent, writes
from dsviz.grading.kit.promises import broken
from dsviz.trace import Trace

NUMBERED = "a batch keeps its number and its records"
CONFIRMED = "only stored records are acknowledged"
GIVES_UP = "a record is given up only at its deadline"
PATIENCE = 120  # ms before which no record is given up
RECOVERY = 600  # ms: a deadline's worth of backlog, then three retries with a backoff of 100 ms


def batches_keep_their_numbers(trace: Trace) -> Verdict:
    """Check that each number stands for the same records, and each record has one number."""
    contents: dict[tuple[str, int], Any] = {}
    numbers: dict[str, int] = {}
    for at, msg in sent(trace, "produce"):
        said = ""
        before = contents.setdefault((msg.producer, msg.seq), msg.values)
        if before != msg.values:
            said = f"batch {msg.seq} first held {list(before)}, but {list(msg.values)}"
        for value in msg.values:
            if numbers.setdefault(value, msg.seq) != msg.seq:
                said = f"{value} was sent in batch {numbers[value]}, and again in batch {msg.seq}"
        if said:
            return Verdict(NUMBERED, "violated", f"{said} at {at:,.0f} ms", at, (msg.id,))
    return Verdict(NUMBERED, "ok", "Every retry repeated its batch.")


def confirms_what_is_stored(trace: Trace) -> Verdict:
    """Check that the application hears `ok` only after the broker has confirmed the record."""
    known = {value: batch.end for batch in batches(trace) for value in batch.values}
    for value, op in writes(trace).items():
        if op.status == "ok" and (op.return_ms or 0.0) < known.get(value, trace.duration):
            said = f"{value} got “ok” at {op.return_ms:,.0f} ms, before the broker confirmed it"
            return broken(CONFIRMED, trace, said, op)
    return Verdict(CONFIRMED, "ok", "The broker had confirmed every acknowledged record.")


def gives_up_only_when_it_must(trace: Trace) -> Verdict:
    """Check that `fail` and `unsure` come neither early nor after the broker's confirmation."""
    known = {value: batch.confirmed for batch in batches(trace) for value in batch.values}
    for value, op in writes(trace).items():
        if op.status == "ok" or op.return_ms is None:
            continue
        said = f"{value} was given up at {op.return_ms:,.0f} ms"
        waited = op.return_ms - (op.call_ms or 0.0)
        if waited < PATIENCE:
            return broken(GIVES_UP, trace, f"{said}, after only {waited:,.0f} ms", op)
        if known.get(value, trace.duration) < op.return_ms:
            said += f", although the broker had confirmed it at {known[value]:,.0f} ms"
            return broken(GIVES_UP, trace, said, op)
    return Verdict(GIVES_UP, "ok", "No record was given up too soon.")


def recovers(trace: Trace) -> Verdict:
    """Check that every record is stored once the client has had time to clear its backlog."""
    name, label, calm = "goes on", "the producer recovers", last_fault(trace)
    since = calm + RECOVERY if trace.faults else 0.0
    for value, op in writes(trace).items():
        if (op.call_ms or 0.0) >= since and op.status != "ok":
            said = f"{value}, sent at {op.call_ms:,.0f} ms, never got “ok”, although there were "
            said += f"no faults after {calm:,.0f} ms"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every record was stored after the recovery.", label=label)
