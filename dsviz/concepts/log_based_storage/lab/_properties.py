"""What the runs of lab 19 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.log_based_storage.checks import in_words, wrong_reads
from dsviz.concepts.log_based_storage.lab import _invariants as invariants
from dsviz.concepts.log_based_storage.lab._cluster import (
    CROWDED,
    ROOM,
    SETTLED,
    WITHIN,
    WITHIN_CROWDED,
)
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, PowerLoss, Restart
from dsviz.trace import Trace


def newest_value_counts(trace: Trace) -> Verdict:
    """Check that a read finds what was written last, and nothing that was deleted."""
    name = "the newest value counts"
    for read, last in wrong_reads(trace.history()):
        said = in_words(read, last).rstrip(".")
        said = said[0].lower() + said[1:]
        ops = (op for op in (last, read) if op)
        return broken(name, trace, said, *ops, label="reads return the latest value")
    return Verdict(name, "ok", "Every read returned the latest value.")


def it_fits(trace: Trace) -> Verdict:
    """Check that the disk never holds more than there is room for."""
    looks = [op for op in trace.history() if op.f == "usage" and op.status == "ok"]
    worst = max(looks, key=lambda op: op.result, default=None)
    if worst and worst.result > ROOM:
        held = f"shortly before {worst.return_ms:,.0f} ms there were {worst.result} records"
        return broken(
            "it fits",
            trace,
            f"{held} on the disk, and only {ROOM} fit",
            worst,
            label="the records fit on the disk",
        )
    return Verdict("it fits", "ok", "The records always fit on the disk.")


def goes_on(trace: Trace) -> Verdict:
    """Check that requests are answered in time while the store is up."""
    away, since = [], None
    for fault in trace.faults:
        if isinstance(fault, Crash | PowerLoss):
            since = fault.at if since is None else since
        elif isinstance(fault, Restart) and since is not None:
            away.append((since, fault.at + SETTLED))
            since = None
    if since is not None:
        away.append((since, trace.duration))
    for op in trace.history():
        asked = op.call_ms or 0.0
        due = asked + (WITHIN_CROWDED if trace.name == CROWDED else WITHIN)
        calm = all(end < asked or due < begin for begin, end in away) and due < trace.duration
        if calm and (op.status != "ok" or (op.return_ms or 0.0) > due):
            said = f"{op.f} {op.key}, sent at {asked:,.0f} ms, had no answer by {due:,.0f} ms"
            return broken("it goes on", trace, said, op, label="requests are answered in time")
    return Verdict("it goes on", "ok", "Every request was answered in time.")


PROMISES = (
    no_errors,
    newest_value_counts,
    it_fits,
    goes_on,
    invariants.what_was_read_stays,
    invariants.segments_are_closed,
)
RULES = {
    "the newest value counts": Rule(1),
    invariants.SHORT: Rule(2, "How many records are in the active segment, even after a restart?"),
    "it fits": Rule(3),
    invariants.STAYS: Rule(
        4, "Was that record durable when it was read, or only in the page cache?"
    ),
    "it goes on": Rule(5),
    "no errors": Rule(6),
    "comes to rest": Rule(6),
}
