"""What a run of lab A is checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.message_log.lab import _invariants as invariants
from dsviz.dives.message_log.lab._cluster import END, WITHIN
from dsviz.grading.kit import (
    Rule,
    promises,
)
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, PowerLoss, Restart
from dsviz.trace import Trace


def nothing_is_lost(trace: Trace) -> Verdict:
    """Check that every running broker answers the final read with all acknowledged records."""
    return reads_are_complete(trace, trace.duration - END)


def reads_are_complete(trace: Trace, since: float) -> Verdict:
    """Check that from `since` on, running brokers answer reads with all acknowledged records."""
    name, stopped = "nothing is lost", set[str]()
    for fault in sorted(trace.faults, key=lambda fault: fault.at):
        if isinstance(fault, Crash | PowerLoss):
            stopped |= {*fault.nodes}
        elif isinstance(fault, Restart):
            stopped -= {fault.node}
    stored = [op for op in trace.history() if op.f == "produce" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read" and op.key not in stopped):
        if (read.call_ms or 0.0) < since:
            continue
        if read.status != "ok":
            said = f"{read.key} was asked at {read.call_ms:,.0f} ms for its log"
            return promises.broken(name, trace, f"{said}, and did not answer", read)
        for op in (op for op in stored if op.value not in read.result):
            said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms"
            said += f", and {read.key} does not have it at the end of the run"
            return promises.broken(name, trace, said, op, read)
    return Verdict(name, "ok", "Every acknowledged record is in every log.")


def no_record_twice(trace: Trace) -> Verdict:
    """Check for a duplicate, and point at its appends, which can be long before the read."""
    verdict = promises.no_record_twice(trace)
    if verdict.ok:
        return verdict
    [log] = (op.result for op in trace.history() if op.id in verdict.operations)
    value = next(value for offset, value in enumerate(log) if value in log[:offset])
    appends = invariants.appends_of(trace, value, verdict.at or trace.duration)
    return replace(verdict, events=(*appends, *verdict.events))


def readers_agree(trace: Trace) -> Verdict:
    """Check that of any two reads, one is a prefix of the other, whichever brokers were asked."""
    name = "readers agree"
    reads = [op for op in trace.history() if op.f == "read" and op.status == "ok"]
    for place, read in enumerate(reads[1:], 1):
        longest = max(reads[:place], key=lambda op: len(op.result))
        for old, new in zip(longest.result, read.result, strict=False):
            if old != new:
                said = f"{longest.key} showed {old} at {longest.return_ms:,.0f} ms"
                said += f", but {read.key} showed {new} at that offset at {read.return_ms:,.0f} ms"
                return promises.broken(name, trace, said, longest, read)
    return Verdict(name, "ok", "All reads saw the same log.")


def in_order(trace: Trace) -> Verdict:
    """Check that each producer's records are in the log in the order in which it sent them."""
    name, history = "in order", trace.history()
    reads = [op for op in history if op.f == "read" and op.status == "ok"]
    for producer in ("p1", "p2") if reads else ():
        sent = [op.value for op in history if op.process == producer]
        kept = [value for value in reads[-1].result if value in sent]
        for value, right in zip(kept, sent, strict=False):
            if value != right:
                said = f"{producer} sent {right} before {value}, and the log has {value} first"
                return promises.broken(name, trace, said, reads[-1])
    return Verdict(name, "ok", "Each producer's records are in order.")


def goes_on(trace: Trace) -> Verdict:
    """Check that a record that is sent after the last fault is acknowledged in time."""
    name, since = "goes on", last_fault(trace)
    label = "writes succeed after recovery"
    for op in (op for op in trace.history() if op.f == "produce"):
        sent = op.call_ms or 0.0
        due = sent + WITHIN
        in_time = op.status == "ok" and (op.return_ms or 0.0) <= due
        if since <= sent and due <= trace.duration and not in_time:
            said = f"{op.value}, sent at {sent:,.0f} ms, was not acknowledged by {due:,.0f} ms, "
            said += f"although there were no faults after {since:,.0f} ms"
            return promises.broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every record was acknowledged in time.", label=label)


JUDGED = (
    no_errors,
    nothing_is_lost,
    no_record_twice,
    readers_agree,
    in_order,
    goes_on,
    invariants.reveals_only_what_is_safe,
    invariants.ignores_other_epochs,
)
RULES = {
    "no record twice": Rule(1),
    "in order": Rule(1),
    "goes on": Rule(2),
    invariants.ACKNOWLEDGED: Rule(3, "Which brokers had this record when it was acknowledged?"),
    invariants.SHOWN: Rule(4, "Up to which offset was this broker's log known to be committed?"),
    "readers agree": Rule(4),
    "nothing is lost": Rule(5),
    invariants.KEPT: Rule(5, "Which records would be lost if this broker were elected now?"),
    invariants.FENCED: Rule(6, "Does a fetch from another epoch say what the follower has now?"),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
