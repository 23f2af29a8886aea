"""What the runs of lab 12 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_acks.lab import _invariants as invariants
from dsviz.concepts.producer_acks.lab._cluster import EVERY, RECOVERY, WITHIN
from dsviz.grading.kit import (
    Rule,
    promises,
)
from dsviz.grading.kit.promises import broken
from dsviz.sim.faults import Cut
from dsviz.trace import Trace

REPEATS_WISH = "a lost proposal is repeated"
SETTLED = "a current proposal leads to a new epoch"
DROPS_FOLLOWER = "writes go on without a follower"


def failed_means_absent(trace: Trace) -> Verdict:
    """Check that no failed record is in the log, unless the network duplicated one of its tries.

    One copy may then be refused and the other one written, which no producer can know.
    """
    verdict = promises.failed_means_absent(trace)
    if verdict.ok:
        return verdict
    failed = {op.value for op in trace.history() if op.id in verdict.operations}
    tries = [e.data.id for e in trace.select("deliver", kind="produce") if e.data.value in failed]
    excused = Verdict(verdict.check, "ok", "Only a duplicate was written.", label=verdict.label)
    return excused if len(set(tries)) < len(tries) else verdict


def recovers(trace: Trace) -> Verdict:
    """Check that records are stored promptly once the cluster has had time to recover.

    Before that, a producer may report that a record was refused.
    """
    calm = last_fault(trace)
    since = calm + RECOVERY if trace.faults else 0.0
    deaf = any(isinstance(fault, Cut) and fault.ends is None for fault in trace.faults)
    name, label = "goes on", "writes succeed after recovery"
    if deaf:  # to wait for that follower is only slow, but to abandon a wish is a bug
        wishes = trace.select(("deliver", "drop"), kind="alter_isr")
        lost = wishes and wishes[-1].what == "drop"
        name, label = (REPEATS_WISH, REPEATS_WISH) if lost else (name, DROPS_FOLLOWER)
        # The follower falls behind only with the next record, which shrinking may postpone.
        calls = (op.call_ms or 0.0 for op in trace.history() if op.f == "write")
        behind = min((at for at in calls if at >= calm), default=calm)
        since = max(since, behind + RECOVERY - EVERY)
    for op in (op for op in trace.history() if op.f == "write" and (op.call_ms or 0.0) >= since):
        due = (op.call_ms or 0.0) + WITHIN
        if op.status != "ok" or (op.return_ms or 0.0) > due:
            said = f"write {op.value}, sent at {op.call_ms:,.0f} ms, was not acknowledged by "
            said += f"{due:,.0f} ms, although there were no new faults after {calm:,.0f} ms"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every write after the recovery was acknowledged.", label=label)


OUTCOME = (
    promises.acked_records_survive,
    promises.no_record_twice,
    promises.what_was_read_stays,
    failed_means_absent,
    recovers,
)


RULES = {
    invariants.ELIGIBLE: Rule(8, "Which brokers are sure to have every committed record?"),
    invariants.EPOCHS: Rule(
        7, "What must the controller check and save before it announces an epoch?"
    ),
    invariants.SAFE: Rule(
        2, "Whose fetches, from which epoch, show that this record is committed?"
    ),
    "acked records survive": Rule(2),
    "what was read stays": Rule(2),
    invariants.WISHED: Rule(5, "The controller may have accepted your proposal already."),
    invariants.CAUGHT_UP: Rule(5, "A member of the ISR may become the leader at any moment."),
    REPEATS_WISH: Rule(5, "The last proposal never reached the controller. Do you repeat it?"),
    SETTLED: Rule(5, "The leader waits for every broker that it proposed. What ends that wait?"),
    "no record twice": Rule(3, "The producer retries. Do you look for the record in your log?"),
    invariants.TRUTH: Rule(9, "What do you know about each attempt to send this record?"),
    "failed means absent": Rule(9),
    "goes on": Rule(6),
    DROPS_FOLLOWER: Rule(4, cost=True),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}
