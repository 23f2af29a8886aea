"""What a run of lab 08 is checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.concepts.leader_follower_replication.lab import _invariants as invariants
from dsviz.concepts.leader_follower_replication.lab import _step_properties as steps
from dsviz.concepts.leader_follower_replication.lab._cluster import SETTLED
from dsviz.grading.kit import Rule, promises
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace


def goes_on(trace: Trace) -> Verdict:
    """Check that writes are acknowledged once the cluster has had time to recover.

    An earlier write may have gone to a former leader, and the app does not retry.
    """
    since = last_fault(trace)
    for op in trace.history():
        lost = op.f == "write" and op.status in ("fail", "info")
        if lost and (op.call_ms or 0.0) >= since + SETTLED:
            said = f"{op.value}, sent at {op.call_ms:,.0f} ms, was not acknowledged"
            calm = f"although nothing went wrong since {since:,.0f} ms"
            return promises.broken("goes on", trace, f"{said}, {calm}", op, label="recovery")
    return Verdict("goes on", "ok", "The cluster recovered.")


JUDGED = (no_errors, invariants.replicates_safely, *promises.log(SETTLED)[1:-1], goes_on)
RULES = {
    invariants.SAVED: Rule(1, "If the power fails just after this message, what is on the disk?"),
    steps.APPENDED: Rule(
        1,
        "Append one pair of the epoch and the value, and acknowledge it with the new LSN.",
        step_only=True,
    ),
    invariants.MATCHING: Rule(
        2,
        "A message proves a match only up to its last entry, and only if you have the entry "
        "before its first one, with the same epoch. What does your reply claim?",
    ),
    steps.DESCRIBED: Rule(
        2,
        "Compare your four fields with the diagram. The first LSN is 1, so the entries after LSN "
        "n start at index n of the list.",
    ),
    steps.EXACT: Rule(
        2, "Every message gets a reply, computed from that message and not from your own log."
    ),
    steps.ONLY_NEW: Rule(
        2, "Does the leader keep the highest LSN that each follower has confirmed, and use it?"
    ),
    invariants.REPLICATED: Rule(3, "Has a follower replied, and which entries does that cover?"),
    invariants.REPLACED: Rule(
        3,
        "When a server becomes the leader again, what should happen to the writes that were still "
        "waiting in its earlier epoch?",
    ),
    steps.ONCE: Rule(3, "Is a write still waiting after you have replied to it?", step_only=True),
    "acked records survive": Rule(4),
    "no record twice": Rule(4),
    "what was read stays": Rule(4),
    "failed means absent": Rule(4),
    "goes on": Rule(5),
    steps.ACCEPTED: Rule(5),
    steps.ANSWERED: Rule(
        5,
        "Follow this write in the player. Which is the first message that is missing?",
        step_only=True,
    ),
    steps.CAUGHT_UP: Rule(
        5,
        "Find the first LSN at which the two logs differ. Does the leader ever send that entry, "
        "and what does the follower do with it?",
        step_only=True,
    ),
    invariants.KEPT: Rule(6, "Did the leader have a different entry at that position?"),
    invariants.CURRENT: Rule(
        7,
        "Do you check the epoch of every message, and save a newer epoch that you learn from a "
        "leader's message?",
    ),
    steps.SAVED_AT_ONCE: Rule(
        7, "Do you save a newer epoch even if you reject the entries?", step_only=True
    ),
    steps.ONE_LEADER: Rule(7, "When you adopt a newer epoch, who is the leader of that epoch?"),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
