"""What the runs of lab 03 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.failover.lab import _invariants as invariants
from dsviz.concepts.failover.lab import _search_properties as searched
from dsviz.concepts.failover.lab import _step_properties as steps
from dsviz.concepts.failover.lab._cluster import LEASE, SETTLED, SYNC
from dsviz.grading.kit import Rule, promises
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace


def a_vote_is_lent_to_one(trace: Trace) -> Verdict:
    """Check that no monitor grants its vote to a server while another one holds it."""
    name, lent = "a vote is lent to one", dict[str, tuple[float, str]]()
    label = "a vote goes to one server at a time"
    yes = [row for row in trace if row.what == "deliver" and row.data.kind == "vote"]
    for vote in sorted(yes, key=lambda row: row.sent_at):
        time, seq, at = vote.time, vote.seq, vote.sent_at
        server, monitor = vote.data.dst, vote.data.src
        since, holder = lent.get(monitor, (at, server))
        if holder != server and at < since + LEASE - SYNC:
            said = f"{monitor} granted its vote to {server} at {at:,.0f} ms"
            said += f", although {holder} had it until {since + LEASE:,.0f} ms"
            return Verdict(name, "violated", said, time, (seq,), label=label)
        lent[monitor] = at, server
    return Verdict(name, "ok", "Each vote was granted to one server at a time.", label=label)


def a_vote_is_renewed(trace: Trace) -> Verdict:
    """Check that the holder of a vote is not refused when it asks again in the same epoch.

    For runs in which no monitor restarts, and messages keep their order.
    """
    name, asked = "a vote is renewed", dict[int, int]()
    lent = dict[str, tuple[str, int, float]]()  # by monitor: to whom, in which epoch, until when
    for time, seq, what, server, monitor, msg, at, _ in trace.rows:
        if what != "deliver":
            continue
        if msg.kind == "request_vote":
            asked[msg.id] = msg.epoch
        elif msg.kind == "vote" and msg.re in asked:
            lent[monitor] = server, asked[msg.re], at + LEASE - SYNC
        elif msg.kind == "refused" and monitor in lent:
            holder, epoch, until = lent[monitor]
            if (server, asked.get(msg.re)) == (holder, epoch) and at < until:
                said = f"{monitor} refused {server} at {at:,.0f} ms"
                said += f", although {server} had its vote in epoch {epoch}"
                return Verdict(name, "violated", said, time, (seq,))
    return Verdict(name, "ok", "Every renewal was granted.")


def reads_are_fresh(trace: Trace) -> Verdict:
    """Check that a read sees every write that was acknowledged before it began."""
    history = [op for op in trace.history() if op.status == "ok"]
    writes = [op for op in history if op.f == "write"]
    for read in (op for op in history if op.f == "read"):
        for write in writes:
            if (write.returned or 0) < read.invoked and write.value not in read.result:
                said = f"{write.value} was acknowledged at {write.return_ms:,.0f} ms"
                said += f", and {read.process} did not see it at {read.return_ms:,.0f} ms"
                return broken("reads are fresh", trace, said, write, read)
    return Verdict("reads are fresh", "ok", "Every read saw all that was stored before.")


PROMISES = (
    no_errors,
    invariants.storage_is_fenced,
    a_vote_is_lent_to_one,
    invariants.leader_has_its_evidence,
    reads_are_fresh,
    *promises.log(SETTLED)[1:],
)
RULES = {
    invariants.SAVED: Rule(1, "If the power fails just after this reply, what is on the disk?"),
    steps.APPENDED: Rule(
        1,
        "Does every request get a reply, with a saved log that has each value exactly once?",
        step_only=True,
    ),
    invariants.FENCED: Rule(2, "Is the epoch of every message checked before anything changes?"),
    steps.TOKEN: Rule(
        2,
        "Which is the highest epoch that the storage has seen, and is it on the disk? Compare the "
        "request's epoch with it before anything changes.",
        step_only=True,
    ),
    "a vote is lent to one": Rule(3),
    searched.EXPIRES: Rule(3, "Until when can the other server rely on its latest vote?"),
    invariants.ONE_PER_EPOCH: Rule(3, "In which epochs may a monitor still grant its vote?"),
    steps.GRANTED: Rule(
        3,
        "A renewal is always granted, and so is a higher epoch if no earlier vote can still be "
        "valid on the monitor's own clock. Does the reply copy both fields of the request?",
        step_only=True,
    ),
    "a vote is renewed": Rule(4, cost=True),
    invariants.LEASED: Rule(
        5,
        "Does the server check its lease before a read? The lease takes two votes of its current "
        "epoch, and is counted from when it asked for the older of its two newest.",
    ),
    steps.SERVES: Rule(
        5,
        "Which votes does the server have, until when do they last, and does it have the log?",
        step_only=True,
    ),
    invariants.STORED: Rule(6, "Which message shows that this value is in the storage?"),
    steps.ONCE: Rule(6, "Is a write still waiting after you have replied to it?", step_only=True),
    "acked records survive": Rule(6),
    "no record twice": Rule(6),
    "failed means absent": Rule(6),
    searched.GROWS: Rule(6, "Is each value added once, at the end, and saved before the reply?"),
    searched.ABSENT: Rule(6, "Once you have sent an append, can you know that it was not stored?"),
    "goes on": Rule(7),
    steps.ANSWERED: Rule(
        7, "Follow this request in the player. Which is the first message that is missing?"
    ),
    steps.READABLE: Rule(
        7,
        "Follow this request in the player. Which is the first message that is missing?",
        step_only=True,
    ),
    "what was read stays": Rule(8),
    "reads are fresh": Rule(8),
    searched.OPENED: Rule(8, "Could another leader have added values since that log was sent?"),
    searched.ORDERED: Rule(8, "Is the server's log always a copy of one that the storage sent?"),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
