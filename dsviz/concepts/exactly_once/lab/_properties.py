"""What the runs of lab 17 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.exactly_once.lab import _invariants as invariants
from dsviz.concepts.exactly_once.lab._cluster import WITHIN
from dsviz.grading._checking.long_runs import needs_the_whole_run
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import (
    Rule,
    promises,
)
from dsviz.grading.kit.promises import broken
from dsviz.trace import Trace


@needs_the_whole_run
@relies_on("read", "audit")
def all_or_nothing(trace: Trace) -> Verdict:
    """Check that in the end both logs have the same results."""
    name, history = "all or nothing", trace.history()
    reads = [op for op in history if op.f == "read" and op.status == "ok"]
    looks = [op for op in history if op.f == "audit" and op.status == "ok"]
    if reads and looks:
        for one, other, has, lacks in ((reads, looks, "o1", "o2"), (looks, reads, "o2", "o1")):
            for value in one[-1].result:
                if value not in other[-1].result:
                    said = f"at the end of the run, {value} is in {has} but not in {lacks}"
                    return broken(name, trace, said, one[-1], other[-1])
    return Verdict(name, "ok", "Both partitions have the same results.")


NO_ERRORS, *LOG_PROMISES = promises.log(WITHIN)
OUTCOME = (*LOG_PROMISES[:-1], all_or_nothing, LOG_PROMISES[-1])
RULES = {
    invariants.ONE_OPEN: Rule(5),
    invariants.FINAL: Rule(4, "Do you check whether this epoch already has a decision?"),
    invariants.DECISION_SAVED: Rule(4, "If the power fails right now, what is on the disk?"),
    invariants.ENDED: Rule(6, "Have both partitions confirmed the marker for this epoch?"),
    invariants.TOLD: Rule(7, "Do you resend unconfirmed markers, even after a restart?"),
    "all or nothing": Rule(7),
    invariants.LOG_SAVED: Rule(1, "If the power fails right now, what is on the disk?"),
    invariants.FENCED: Rule(3, "An epoch is committed, aborted or undecided. Which is this one?"),
    invariants.VISIBLE: Rule(2),
    "acked records survive": Rule(2),
    "no record twice": Rule(2),
    "what was read stays": Rule(2),
    "failed means absent": Rule(2),
    "goes on": Rule(8, "Which answer is the worker waiting for, and who should send it?"),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
