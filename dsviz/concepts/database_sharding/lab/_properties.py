"""What the runs of lab 20 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from itertools import pairwise

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.database_sharding.lab import _invariants as invariants
from dsviz.concepts.database_sharding.lab._cluster import SOON, WITHIN
from dsviz.grading.kit import (
    Rule,
    promises,
)
from dsviz.trace import Trace


@labeled("reads include acknowledged writes")
def reads_see_what_was_stored(trace: Trace) -> Verdict:
    """Check that a read includes every write that was acknowledged before it began."""
    name, history = "reads see what was stored", trace.history()
    stored = [op for op in history if op.f == "write" and op.status == "ok"]
    for read in history:
        if read.f != "read" or read.status != "ok":
            continue
        for op in stored:
            if (op.returned or 0) < read.invoked and op.value not in read.result:
                said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms"
                missed = f"a read that began at {read.call_ms:,.0f} ms did not include it"
                return promises.broken(name, trace, f"{said}, and {missed}", op, read)
    return Verdict(name, "ok", "Every read included all earlier acknowledged writes.")


@labeled("the move finishes")
def arrives(trace: Trace) -> Verdict:
    """Check that a requested move finishes soon after the last fault."""
    name, since = "the bucket arrives", last_fault(trace)
    orders = trace.shown("map", "wanted") if "map" in trace.nodes else []
    for (at, wanted), (end, _) in pairwise([*orders, (trace.duration, None)]):
        began = max(at, since)
        owner = [who for when, who in trace.shown("map", "owner") if when <= end][-1]
        if owner != wanted and end - began >= SOON:
            said = f"the bucket was due to move to {wanted} from {began:,.0f} ms"
            said += f", but {owner} still owned it at {end:,.0f} ms"
            return Verdict(name, "violated", said, end)
    return Verdict(name, "ok", "Every move finished in time.")


@labeled("placement is even and consistent")
def keys_have_their_place(trace: Trace) -> Verdict:
    """Check that keys are spread evenly, stay where they are, and move to a new shard only."""
    name = "keys have their place"
    asked = [op for op in trace.history() if op.f == "where" and op.status == "ok"]
    places = {op.value: op.result for op in asked}
    for op in asked:
        moved = sum(a != b for a, b in zip(op.result, places[op.value], strict=True))
        most = max(op.result.count(shard) for shard in range(op.value))
        if {*op.result} - {*range(op.value)}:
            said = f"a key was on shard {max(op.result, key=str)} of {op.value}"
        elif moved:
            said = (
                f"{moved} of 1,000 keys were placed differently in two calls with {op.value} shards"
            )
        elif most > 1.5 * 1000 / op.value:
            said = f"{most} of 1,000 keys were on the same one of {op.value} shards"
        else:
            continue
        return promises.broken(name, trace, f"at {op.return_ms:,.0f} ms {said}", op)
    for few, many in pairwise(sorted(asked, key=lambda op: op.value)):
        pairs = zip(few.result, many.result, strict=True)
        old = sum(a != b and b < few.value for a, b in pairs)
        if old:
            said = f"with {many.value} shards instead of {few.value}, {old} of 1,000 keys had moved"
            said = f"at {many.return_ms:,.0f} ms, {said} from one old shard to another"
            return promises.broken(name, trace, said, few, many)
    return Verdict(name, "ok", "Keys are placed evenly and consistently.")


JUDGED = (
    *promises.log(WITHIN),
    reads_see_what_was_stored,
    arrives,
    keys_have_their_place,
    promises.saves_before_sending("saved first", "entries are saved first", ("done", "ack")),
    invariants.only_the_owner_answers,
    invariants.hands_over_a_complete_copy,
    invariants.copies_only_grow,
)
RULES = {
    "keys have their place": Rule(1, "Which keys does a new shard need, and which can stay?"),
    "acked records survive": Rule(2),
    "what was read stays": Rule(2),
    "failed means absent": Rule(2),
    "reads see what was stored": Rule(2),
    invariants.GROWS: Rule(2, "Can these entries be older than those that the shard already has?"),
    "no record twice": Rule(3),
    invariants.OWNER: Rule(4),
    invariants.HANDOVER: Rule(
        5, "Which report did the rebalancer act on, and from which epoch was it?"
    ),
    "saved first": Rule(6, "If the power fails just after this message, what is on the disk?"),
    "goes on": Rule(7),
    "the bucket arrives": Rule(8),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
