"""What a run of lab E is checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.dives.sharded_store.lab import _invariants as invariants
from dsviz.dives.sharded_store.lab._cluster import BEGIN, SERVERS, WITHIN
from dsviz.dives.sharded_store.lab._invariants import MEMBERSHIP, acknowledges
from dsviz.errors import listed
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace
from dsviz.trace._history import Operation

NEARBY = 20  # ms for a read in the region of the leader
#: The balance of a placement: what is counted, among how many of each list, and the tolerance.
BALANCE = (("has {} replicas", None, 1), ("leads {} shards", 1, 2))

Balance = Sequence[tuple[str, int | None, int]]


@labeled("replicas are spread out")
def copies_have_their_place(trace: Trace, balance: Balance = BALANCE) -> Verdict:
    """Check that each shard survives the loss of any region, and that the load is balanced."""
    name = "copies have their place"
    before: dict[str, Any] = {}
    for op in trace.history():
        if op.f != "place" or op.status != "ok":
            continue
        shards, regions = op.value
        problem = misplaced(shards, regions, op.result, balance)
        if before.setdefault(repr(op.value), op.result) != op.result:
            problem = "the same arguments gave a different placement than before"
        if problem:
            said = f"{shards} shards, requested at {op.call_ms:,.0f} ms: {problem}"
            return broken(name, trace, said, op)
    return Verdict(name, "ok", "The replicas are spread out.")


def misplaced(shards: int, regions: Any, placed: Any, balance: Balance = BALANCE) -> str:
    """Return what is wrong with a placement, or an empty string."""
    servers = [server for region in regions.values() for server in region]
    if not isinstance(placed, (list, tuple)) or len(placed) != shards:
        return "the result is not a list with one entry per shard"
    for shard, copies in enumerate(placed):
        five = isinstance(copies, (list, tuple)) and len(copies) == 5
        if not five or len({*copies} & {*servers}) != 5:
            return f"shard {shard} is on {copies}, not on five servers"
        for region, gone in regions.items():
            left = sum(server not in gone for server in copies)
            if left < 3:
                return f"without region {region}, shard {shard} has {left} of 5 replicas left"
    for what, first, most in balance:
        count = Counter(server for members in placed for server in members[:first])
        many, few = max(servers, key=lambda s: count[s]), min(servers, key=lambda s: count[s])
        if count[many] - count[few] > most:
            return f"{many} {what.format(count[many])}, but {few} only {count[few]}"
    return ""


@labeled("counters are linearizable")
def counts_are_right(trace: Trace, key: str | None = None) -> Verdict:
    """Check linearizability. Each increment returns its own value, so no search is needed."""
    name, history = "counts are right", [op for op in trace.history() if key in (None, op.key)]
    adds = [op for op in history if op.f == "add"]
    told = [op for op in history if op.f in ("add", "get") and op.status == "ok"]
    told.sort(key=lambda op: op.returned or 0)
    owners: dict[int, Operation] = {}
    for op in told:
        begun = sum(one.invoked < (op.returned or 0) for one in adds)
        if type(op.result) is not int:
            said = f"{op.process} was told {op.result!r} at {op.return_ms:,.0f} ms, not a number"
            return broken(name, trace, said, op)
        if op.result > begun:
            said = f"{op.process} was told {op.result} at {op.return_ms:,.0f} ms, and only {begun} "
            said += "increment had been sent" if begun == 1 else "increments had been sent"
            return broken(name, trace, said, op)
        earlier = (one for one in told if (one.returned or 0) < op.invoked)
        most = max(earlier, key=lambda one: one.result, default=None)
        if most and op.result < most.result + (op.f == "add"):
            said = f"{most.process} was told {most.result} at {most.return_ms:,.0f} ms, and "
            said += f"{op.process}, who asked at {op.call_ms:,.0f} ms, was told {op.result}"
            return broken(name, trace, said, most, op)
        if op.f == "add" and owners.setdefault(op.result, op) is not op:
            said = f"two increments both returned {op.result}, at "
            said += f"{owners[op.result].return_ms:,.0f} and {op.return_ms:,.0f} ms"
            return broken(name, trace, said, owners[op.result], op)
    for op in told:
        if op.f == "add" and op.result < 1:
            said = f"{op.process}'s increment returned {op.result} at {op.return_ms:,.0f} ms, but "
            said += "a counter starts at 0, so its first increment returns 1"
            return broken(name, trace, said, op)
    return Verdict(name, "ok", "The counters were linearizable.")


def goes_on(trace: Trace, settled: float = 0.0) -> Verdict:
    """Check that requests are answered soon after the last fault, except impossible moves."""
    name, since = "goes on", max(last_fault(trace), settled)
    gone = {row.node: row.what == "crash" for row in trace if row.what in ("crash", "start")}
    for op in trace.history():
        due = max(op.call_ms or 0.0, since) + WITHIN
        late = op.status != "ok" or (op.return_ms or 0.0) > due
        if late and due <= trace.duration and not (op.f == "move" and gone.get(op.value[1])):
            said = f"{op.process}'s request at {op.call_ms:,.0f} ms had no response by "
            said += f"{due:,.0f} ms, although there was no fault after {since:,.0f} ms"
            return broken(name, trace, said, op, label="requests are answered in time")
    return Verdict(name, "ok", "Every request was answered in time.")


@labeled("reads are local")
def reads_are_near(trace: Trace) -> Verdict:
    """Check that a read from the leader's region waits for no other region."""
    name = "reads are near"
    for op in trace.history():
        took = (op.return_ms or trace.duration) - (op.call_ms or 0.0)
        if op.f == "get" and took > NEARBY and (op.call_ms or 0.0) > BEGIN:
            said = f"{op.process}, in the leader's region, read at {op.call_ms:,.0f} ms and "
            return broken(name, trace, f"{said}waited {took:,.0f} ms", op)
    return Verdict(name, "ok", "Reads were local.")


@labeled("the lease lasts as long as is safe")
def lease_is_used(trace: Trace) -> Verdict:
    """Check that each read is answered, in a run that ends just before the longest safe lease."""
    name = "the lease is used"
    for op in trace.history():
        if op.f == "get" and op.status != "ok":
            said = f"{op.process}'s read at {op.call_ms:,.0f} ms was not answered, although no "
            said += "other leader could have been elected yet, even with the worst clock drift"
            return broken(name, trace, said, op)
    return Verdict(name, "ok", "The leader answered reads for as long as that was safe.")


def counted(trace: Trace, verdict: Verdict) -> str | None:
    """Describe a membership that explains a stall: too small, not caught up, or unfinished."""
    has: set[str] = set()
    crashed = {row.node for row in trace if row.what == "crash"}  # the others catch up in time
    said, copies = "", ()
    for row in trace.select("deliver") if verdict.check == "goes on" else ():
        msg = row.data
        if acknowledges(msg):
            has.add(msg.src)
        elif msg.kind == "ok" and msg.dst == "ops" and len(copies) > 5:
            return f"{said}, and told ops “ok” at {row.time:,.0f} ms"
        for _, what, about in msg.body.get("entries", ()) if msg.kind == "append_entries" else ():
            if what == MEMBERSHIP and about != copies:
                copies = about
                said = f"from {msg.sent_at:,.0f} ms on, {msg.src}'s members were {listed(copies)}"
                empty = [one for one in copies if one in crashed and one not in (*has, msg.src)]
                if empty or len(copies) < 5:
                    return f"{said}, and {listed(empty)} had no log yet" if empty else said
    return None


def told_twice(trace: Trace, verdict: Verdict) -> str | None:
    """Name a request that got two values, unless a move may have split the shard in two."""
    if verdict.check != "counts are right" or any(op.f == "move" for op in trace.history()):
        return None
    asked: dict[int, tuple[str, int]] = {}  # by the id of a message, the request that it is
    first: dict[tuple[str, int], tuple[Any, str]] = {}
    for event in sorted(trace.select(("deliver", "drop")), key=lambda event: event.data.id):
        msg = event.data
        if msg.kind == "add" and msg.src not in SERVERS:
            asked[msg.id] = (msg.src, msg.number)
        elif msg.kind == "ok" and msg.re in asked:
            client, number = request = asked[msg.re]
            told = msg.body.get("value")
            said = f"by {msg.src} with {told} at {trace.event(event.cause).time:,.0f} ms"
            value, before = first.setdefault(request, (told, said))
            if value != told:
                return f"{client}'s request {number} was answered {before}, and {said}"
    return None


JUDGED = (
    no_errors,
    copies_have_their_place,
    counts_are_right,
    goes_on,
    invariants.reads_are_sure,
    invariants.moves_step_by_step,
)
RULES = {
    "copies have their place": Rule(
        6, "Count the replicas of each shard, in each region, and on each server."
    ),
    "counts are right": Rule(1),
    invariants.SURE: Rule(
        3, "Which servers count, which moment does each acknowledgment confirm, and for how long?"
    ),
    invariants.ONE_BY_ONE: Rule(5, "Could the old and the new members form separate majorities?"),
    invariants.MOVED: Rule(
        5, "If the leader dies now, can the next one still count the old server?"
    ),
    invariants.ADDS_FIRST: Rule(5, "Which of the two changes has to come first?"),
    invariants.CAUGHT_UP: Rule(2, "Had the new server caught up when it became a member?"),
    "goes on": Rule(2),
    "reads are near": Rule(4, "Does the leader answer at once while it has a lease?", cost=True),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
