"""What the runs of lab 14 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.concepts.topic_partitioning.lab import _invariants as invariants
from dsviz.concepts.topic_partitioning.lab._cluster import HOT, SALTED, WITHIN, sub_key
from dsviz.concepts.topic_partitioning.lab._invariants import LOGS
from dsviz.concepts.topic_partitioning.partitioners import java, murmur2
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def in_its_log(trace: Trace) -> Verdict:
    """Check that each record is in the partition that Kafka's Java client would choose, given the
    newest metadata that the producer had when it received the record."""
    name, ops = "in its log", _writes(trace)
    label = "records go to the right partition"
    told = [(row.time, row.data.version) for row in trace.select("deliver", "p", "metadata")]
    got = {
        (row.data.key, row.data.value): row.time for row in trace.select("deliver", "p", "write")
    }
    rows = trace.select("deliver", kind="produce")
    for row in sorted(rows, key=lambda row: row.data.key == HOT):  # unsalted keys first
        key, seq, version = row.data.key, row.data.seq, row.data.version
        op = ops.get((key, seq))
        if op is None or version not in [*LOGS]:
            said = f"the producer sent record {seq} of {key} with version {version}, but "
            said += "the app never sent that record" if op is None else "there is no such version"
            return broken(name, trace, said, label=label)
        right = f"t{java(sub_key(key, seq), LOGS[version])}"
        if row.node != right:
            hashed = sub_key(key, seq)
            said = f"record {seq} of {key} went to partition {row.node} instead of {right} "
            said += f"(the murmur2 hash of “{hashed}” is {murmur2(hashed.encode()) % 2**32:,}, "
            said += f"and there are {LOGS[version]} partitions)"
            return broken(name, trace, said, op, label=SALTED if key == HOT else label)
        known = [(at, new) for at, new in told if at < got.get((key, seq), 0) and new > version]
        if known:
            at, new = known[0]
            said = f"record {seq} of {key} was sent with version {version}, although the "
            said += f"producer had received version {new} at {at:,.0f} ms"
            return broken(name, trace, said, op, label=label)
    return Verdict(
        name,
        "ok",
        "Every record went to the same partition as in Kafka's Java client.",
        label=label,
    )


def keys_in_order(trace: Trace) -> Verdict:
    """Check that no record is first processed after a later record with the same key."""
    name, ops = "each key in order", _writes(trace)
    label = "per-key order is preserved"
    newest: dict[str, int] = {}
    seen: dict[tuple[str, int], int] = {}  # each record's position in the order of processing
    for position, row in enumerate(trace.select("deliver", kind="apply"), 1):
        key, seq = row.data.key, row.data.seq
        hashed = sub_key(key, seq)
        last = newest.get(hashed, 0)
        if seq < last and (key, seq) not in seen and (key, seq) in ops:
            said = f"record {last} of {hashed} was processed before record {seq}"
            verdict = broken(name, trace, said, ops[key, last], ops[key, seq], label=label)
            return replace(verdict, entries=(("db", seen[key, last]), ("db", position)))
        newest[hashed] = max(seq, last)
        seen[key, seq] = position
    return Verdict(
        name, "ok", "Each key's records were processed in the order they were sent.", label=label
    )


def goes_on(trace: Trace) -> Verdict:
    """Check that each record is processed within `WITHIN` ms of its send or the last fault."""
    name, since = "goes on", last_fault(trace)
    label = "records are processed on time"
    for (key, seq), op in _writes(trace).items():
        due = max(op.call_ms or 0.0, since) + WITHIN
        done = op.status == "ok" and (op.return_ms or 0.0) <= due
        if due <= trace.duration and not done:
            said = f"record {seq} of {key} was sent at {op.call_ms:,.0f} ms but was not processed"
            return broken(name, trace, f"{said} by {due:,.0f} ms", op, label=label)
    return Verdict(name, "ok", "Every record was processed before its deadline.", label=label)


def _writes(trace: Trace) -> dict[tuple[str, int], Operation]:
    return {(op.key, op.value): op for op in trace.history() if op.f == "write"}


PROMISES = (
    no_errors,
    in_its_log,
    keys_in_order,
    invariants.marks_before_new_records,
    invariants.waits_for_barriers,
    goes_on,
)
RULES = {
    "in its log": Rule(1),
    SALTED: Rule(2, "Which text do you hash for this record of the hot key?"),
    "each key in order": Rule(3),
    "goes on": Rule(4),
    "no errors": Rule(5),
    "comes to rest": Rule(5),
    invariants.ONCE: Rule(6, step_only=True),
    invariants.MARKED: Rule(6, "Which partitions was the producer using before this version?"),
    invariants.WAITS: Rule(7),
}
