"""The rule of lab 06 that each property belongs to."""

from __future__ import annotations

from dsviz.concepts.load_balancing.lab import _invariants as invariants
from dsviz.grading.kit import Rule

RULES = {
    invariants.RESPONDS: Rule(
        1, "Does each request get one response: “ok” after a success, “fail” if it is not retried?"
    ),
    invariants.TIMES_OUT: Rule(
        1, "Does each attempt have its own timer, which ends it as a failure after TIMEOUT ms?"
    ),
    invariants.UNUSED: Rule(
        3, "Can every server be chosen, unless its last three attempts have all failed?"
    ),
    invariants.LESS_BUSY: Rule(
        2, (
            "Do you count every attempt up and down, and compare two different servers? Are the "
            "right servers among the candidates?"
        )
    ),
    invariants.RESTS: Rule(
        3, "Timeouts are failures, and only a success resets the count. Which servers are allowed?"
    ),
    invariants.ONE_TRY: Rule(4, "How do you limit a half-open server to one trial request?"),
    invariants.RETURNS: Rule(4, "How can an ejected server show that it has recovered?"),
    invariants.ALL_ASKED: Rule(
        5, "If nearly all servers look unhealthy, which ones do you choose from, and how?"
    ),
    invariants.RETRIES: Rule(
        6, (
            "Does a retry go to another server, whenever there are time and tokens for it? Do you "
            "pay only when you retry?"
        )
    ),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}  # fmt: skip
