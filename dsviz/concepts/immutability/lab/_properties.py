"""What the runs of lab 01 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.immutability.lab import _invariants as invariants
from dsviz.concepts.immutability.lab._cluster import SETTLED
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Rule, promises
from dsviz.grading.lab import Property
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace


def _of_the_list(judge: Property, trace: Trace) -> Verdict:
    """Evaluate a property of a log, and call the log by this lab's name for it."""
    verdict = judge(trace)
    return replace(verdict, sentence=verdict.sentence.replace("the log", "the list"))


@relies_on("write")
def some_write_succeeds(trace: Trace) -> Verdict:
    """Check that an append was acknowledged, for runs that test nothing else about progress."""
    if any(op.f == "write" and op.status == "ok" for op in trace.history()):
        return Verdict("goes on", "ok", "An append was acknowledged.")
    said = f"no append had been acknowledged by {trace.duration:,.0f} ms"
    return Verdict("goes on", "violated", said, trace.duration)


PROMISES: tuple[Property, ...] = (
    no_errors,
    invariants.replies_are_true,
    *(partial(_of_the_list, judge) for judge in promises.log(SETTLED)[1:]),
)
RULES = {
    invariants.REPLIED: Rule(1, "Does the handler reply once, as in the step's diagram?"),
    invariants.READS_NEWEST: Rule(
        1, "Does the reply have the number in head, and does head move to each new version?"
    ),
    invariants.UNCHANGED: Rule(
        2, "Which items were stored under that number, and which number does the reply use?"
    ),
    invariants.NUMBERED: Rule(
        2, "Does head move to each new version, and does the reply have that version's number?"
    ),
    invariants.NEWEST: Rule(3, "Is the writer's version number compared with head?"),
    invariants.HEAD_KEPT: Rule(
        4, "Is the newest version stored and never deleted? An empty list is a version too."
    ),
    invariants.KEPT: Rule(
        4, "When did head move away from this version, and how long ago was that?"
    ),
    invariants.PINNED: Rule(
        4,
        "Look for that pin in the player's table. Is it on the version that the read returned, "
        "and does it keep that version until its own “done” or, from step 7 on, its expiry time?",
    ),
    invariants.DELETED: Rule(
        5, "Why does it still count as needed? A snapshot read is no reason to keep a version."
    ),
    invariants.RELEASED: Rule(5, "The reader has sent “done”. Is its pin removed for good?"),
    invariants.EXPIRED: Rule(
        5, "Does an expired pin still count as live, or has a snapshot read extended it?"
    ),
    invariants.SENDS_DONE: Rule(
        5, "Every page comes with a pin, even if no write is pending any more.", cost=True
    ),
    invariants.IN_THE_LIST: Rule(
        6, "Look at the versions in the player. Was this item published, and before the reply?"
    ),
    "acked records survive": Rule(
        6, "Is each new list built from all the items of the page whose version it names?"
    ),
    "no record twice": Rule(
        6, "An earlier attempt may have succeeded, and other items may have been added after it."
    ),
    "what was read stays": Rule(
        6, "Does each new list have the items of the page in their order, and then the new one?"
    ),
    "failed means absent": Rule(6),
    "goes on": Rule(7, "Follow that write in the player. After which message does it stop?"),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
