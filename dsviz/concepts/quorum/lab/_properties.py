"""What the runs of lab 04 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.verdict import Verdict
from dsviz.concepts.quorum.lab import _invariants, _search_properties, _step_properties
from dsviz.grading.lab import Rule
from dsviz.grading.properties import (
    answers_when_all_are_back,
    answers_with_a_majority,
    linearizable,
    no_errors,
)
from dsviz.trace import Trace

MAJORITY = _step_properties.MAJORITY


def a_majority_is_enough(trace: Trace) -> Verdict:
    """Check availability under a label of its own, because its rule is only a cost."""
    return replace(answers_with_a_majority(trace), label=MAJORITY)


REGISTER = (no_errors, linearizable, answers_when_all_are_back)
AVAILABLE = (no_errors, linearizable, a_majority_is_enough)
DURABLE = (*REGISTER, _invariants.durable_on_a_majority)
RULES = {
    _step_properties.KEEPS: Rule(1),
    _step_properties.REPLIES: Rule(
        1, "Does every message get exactly one reply, right away?", step_only=True
    ),
    _step_properties.READS: Rule(
        1,
        "Does the first phase wait for more than half of the replicas, each counted once, and "
        "keep the highest version together with its value?",
    ),
    _step_properties.WRITES: Rule(
        1,
        "After the first phase, does every replica get the client's key and value, with a counter "
        "above the highest that was found?",
    ),
    _step_properties.EVERYWHERE: Rule(
        1, "Does the second phase leave out any replica?", step_only=True
    ),
    _step_properties.UNIQUE: Rule(
        1,
        "Is a version chosen only once for each write, with a tie-breaker that no other write "
        "has, even through the same coordinator or after its restart?",
    ),
    MAJORITY: Rule(
        2, "A minority of the replicas may be down. How many replies does a phase need?", cost=True
    ),
    _step_properties.ANSWERED: Rule(
        2,
        "Does each phase send its message to every replica, with the operation's id, and end as "
        "soon as more than half of them have replied?",
        cost=True,
    ),
    _step_properties.CONFIRMED: Rule(
        3,
        "Does the client's answer wait until a majority of different replicas have acknowledged "
        "this very operation?",
    ),
    _invariants.DURABLE: Rule(
        3,
        "Does the coordinator wait for a majority, and does a replica confirm only what is "
        "synced, even if it read that version back after a crash?",
    ),
    "linearizable": Rule(4),
    "answers": Rule(
        5,
        "A message or its reply may be lost, and an outage can be long. Does the coordinator keep "
        "trying until the phase finishes?",
    ),
    _step_properties.RETRIED: Rule(
        5,
        "Does each operation repeat the message of its current phase every 50 ms until it is "
        "answered, and does a replica reply to every message, even a repeated one?",
    ),
    _search_properties.IN_TIME: Rule(
        5, "Does every operation keep its own retries going, in both phases, for at least 900 ms?"
    ),
    _search_properties.STOPS: Rule(
        6, "Do an operation's messages and its timer stop once the client has been answered?"
    ),
    "no errors": Rule(6),
    "comes to rest": Rule(6),
}
