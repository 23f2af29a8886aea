"""What the runs of lab 05 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from dsviz._prose import counted
from dsviz.check.liveness import Liveness
from dsviz.check.verdict import Verdict
from dsviz.concepts.idempotence.lab import _invariants as invariants
from dsviz.concepts.idempotence.lab._cluster import SETTLED
from dsviz.grading._checking.long_runs import needs_the_whole_run
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace
from dsviz.trace._history import Operation


@needs_the_whole_run
def each_is_paid_once(trace: Trace) -> Verdict:
    """Judge: what was bought is charged and booked once, and what failed is not."""
    name, label = "each is paid once", "one charge and one ledger entry"
    asked: dict[int, list[Operation]] = {}
    found: dict[str, Counter[int]] = {}
    for op in trace.history():
        if op.f == "read":
            found[op.key] = Counter(op.result)
        else:
            asked.setdefault(op.value, []).append(op)
    for amount, ops in asked.items() if len(found) == 2 else ():
        told = Counter(op.status for op in ops)
        most = len(ops) - told["fail"]
        for where, *noun in (("charges", "charge"), ("ledger", "ledger entry", "ledger entries")):
            times = found[where][amount]
            if not told["ok"] <= times <= most:
                said = f"{counted(len(ops), 'purchase')} for {amount} dollars ({told['ok']} ok, "
                said += f"{told['fail']} failed) led to {counted(times, *noun)}"
                return broken(name, trace, said, *ops, label=label)
        if found["charges"][amount] != found["ledger"][amount]:
            said = f"the amount {amount} has {counted(found['charges'][amount], 'charge')}, but "
            said += counted(found["ledger"][amount], "ledger entry", "ledger entries")
            return broken(name, trace, said, *ops, label=label)
    return Verdict(name, "ok", "Every purchase has one charge and one ledger entry.")


def receipts_are_good(trace: Trace) -> Verdict:
    """Judge: each purchase has a receipt of its own."""
    name, seen = "receipts are good", dict[str, Operation]()
    for op in trace.history():
        if op.f != "read" and op.status == "ok":
            if op.result is None or op.result in seen:
                text = f"a purchase for {op.value} got the receipt {op.result}"
                return broken(name, trace, f"{text}, which is not its own", op, label="receipts")
            seen[op.result] = op
    return Verdict(name, "ok", "Each purchase has its own receipt.")


def recovers(trace: Trace) -> Verdict:
    """Check that each purchase after the last fault gets its response in time."""
    return replace(Liveness(SETTLED, name="it goes on")(trace), label="the system recovers")


PROMISES = (
    no_errors,
    invariants.expired_keys_stay_unused,
    invariants.one_amount_per_key,
    invariants.replies_are_true,
    each_is_paid_once,
    receipts_are_good,
    recovers,
)
RULES = {
    "receipts are good": Rule(1, "Does each purchase have a key of its own at every step?"),
    invariants.OK_IS_TRUE: Rule(
        1, "Which response proves this? Do you ask for it, wait for it, and pass its receipt on?"
    ),
    "it goes on": Rule(2),
    invariants.ANSWERED_ONCE: Rule(1, "Is the purchase removed when its first response arrives?"),
    invariants.ALTERNATES: Rule(2, "Does each purchase count its own attempts?"),
    invariants.SAME_REQUEST: Rule(
        3, "Each purchase needs a new key, and its retries must repeat the first attempt."
    ),
    invariants.CHARGED_ONCE: Rule(3),
    "each is paid once": Rule(3),
    invariants.FAIL_IS_TRUE: Rule(4, "A timeout is not a failure: the card may have been charged."),
    invariants.ONE_AMOUNT: Rule(5, "Record the amount before you charge, and compare it later."),
    invariants.REFUSED: Rule(5, "Does “fail” get from the API server all the way to the sender?"),
    invariants.EXPIRED: Rule(
        6,
        "How old is the request at that moment, counted from its first attempt? It can grow old "
        "on its way to the server, and also while the server waits for db.",
    ),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
