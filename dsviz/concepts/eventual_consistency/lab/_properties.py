"""What the runs of lab 07 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.eventual_consistency.lab import _invariants as invariants
from dsviz.concepts.eventual_consistency.lab._cluster import SETTLED
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace
from dsviz.trace._history import Operation

_SPREAD = invariants.WITHIN + 30  # ms in which a change is made, and a round of gossip delivers it


def _ends(trace: Trace) -> list[Operation]:
    """Return the final reads at each replica, as far as they were answered."""
    looks = [op for op in trace.history() if op.process.startswith("look-")]
    return [op for op in looks if op.status == "ok"]


def _unsettled(trace: Trace) -> set[str]:
    """Return the items that were changed too late for the final reads.

    A client waits for each answer, so it falls behind if the replicas take the time of rule 8.
    """
    end = min((look.call_ms or 0.0 for look in _ends(trace)), default=trace.duration)
    changes = (op for op in trace.history() if op.f in ("add", "remove"))
    return {op.value for op in changes if (op.call_ms or 0.0) + _SPREAD > end}


@labeled("replicas converge")
def sites_converge(trace: Trace) -> Verdict:
    """Check that all replicas show the same cart in the end."""
    name, ends, unsettled = "sites converge", _ends(trace), _unsettled(trace)
    for look in ends[1:]:
        differ = sorted(({*look.result} ^ {*ends[0].result}) - unsettled)
        if differ:
            one, other = ends[0].process[5:], look.process[5:]
            text = f"at the end of the run, {one} and {other} disagree about {differ[0]}"
            return broken(name, trace, text, ends[0], look)
    return Verdict(name, "ok", "All replicas end up with the same cart.")


def nothing_is_lost_and_nothing_comes_back(trace: Trace) -> Verdict:
    """Check that an added item stays, unless a replica that had the add removed it."""
    name, about = "nothing is lost, and nothing comes back", dict[str, list[Operation]]()
    unsettled = _unsettled(trace)
    for op in trace.history():
        if op.f in ("add", "remove") and op.value not in unsettled:
            about.setdefault(op.value, []).append(op)
    for look in _ends(trace):
        for item, done in about.items():
            if any(op.status != "ok" for op in done):
                continue  # nobody knows what became of it
            removed = any(op.f == "remove" for op in done)
            late = _came_after(done) if item.startswith("both") else not removed
            if late is None or late == (item in look.result):
                continue
            if late and removed and _merged_during_removal(trace, item):
                continue  # the removal may have seen the second add
            where = f"in the final cart at {look.process[5:]}"
            text = f"{item} was added but is not {where}" if late else f"{item} is {where}"
            why = ", although the removal had not seen the second add"
            text += why if late and removed else "" if late else ", although it was removed"
            label = invariants.wrong_cart(missing=late, removed=removed)
            return broken(name, trace, text, done[-1], look, label=label)
    return Verdict(
        name,
        "ok",
        "Carts hold what was added, and not what was removed.",
        label="no lost or resurrected items",
    )


def _merged_during_removal(trace: Trace, item: str) -> bool:
    """Tell whether a replica received a state while it held the removal of an item."""
    held: dict[int, str] = {}  # the replica, by request
    for step in timeline(trace):
        if step.receives("remove") and step.data.value == item:
            held[step.data.id] = step.node
        elif step.sends("ok"):
            held.pop(step.data.re, None)
        elif step.receives("state") and step.node in held.values():
            return True
    return False


def _came_after(done: list[Operation]) -> bool | None:
    """Tell whether an add and a removal at different replicas were concurrent."""
    adds = [op for op in done if op.f == "add"]
    removed = next((op for op in done if op.f == "remove"), None)
    if removed is None or len(adds) < 2 or adds[0].returned is None:
        return None
    apart = abs((removed.call_ms or 0.0) - (adds[-1].call_ms or 0.0))
    return True if apart < 1 and adds[0].returned < removed.invoked else None


@labeled("read-your-writes")
def clients_see_their_own(trace: Trace) -> Verdict:
    """Check that clients see their own adds and removals at every replica."""
    name, own = "clients see what they did", dict[str, Operation]()
    for op in trace.history():
        if op.process not in ("ann", "bob"):
            continue
        if op.status == "ok" and (op.f == "add" or op.value in own):
            own[op.value] = op
        elif op.f != "read":
            own.pop(op.value, None)  # nobody knows what became of it
        for item, last in own.items() if op.f == "read" and op.status == "ok" else ():
            who, there = op.process, item in op.result
            if last.process != who or item.startswith("both") or there == (last.f == "add"):
                continue
            text = f"{who} had added {item}, and did not see it"
            text = f"{who} had removed {item}, and saw it" if there else text
            return broken(name, trace, f"{text} at {op.return_ms:,.0f} ms", last, op)
    return Verdict(name, "ok", "Every client saw its own changes.")


@labeled("replicas answer")
def sites_answer(trace: Trace) -> Verdict:
    """Check that every request is answered once the faults have ended."""
    name, since = "sites answer", last_fault(trace) + SETTLED
    for op in trace.history():
        if op.status != "ok" and since <= (op.call_ms or 0.0) <= trace.duration - 120:
            text = f"{op} at {op.call_ms:,.0f} ms got no answer, although all faults had ended"
            return broken(name, trace, text, op)
    return Verdict(name, "ok", "Every request was answered.")


PROMISES = (
    no_errors,
    invariants.replies_are_true,
    clients_see_their_own,
    nothing_is_lost_and_nothing_comes_back,
    sites_converge,
    sites_answer,
)
RULES = {
    invariants.NUMBERED: Rule(
        1, "Does every add and every removal count once, before its answer and after a restart?"
    ),
    invariants.NEW_TAG: Rule(
        1, "Is every add stored, under a tag that no replica can ever make a second time?"
    ),
    invariants.TAGGED: Rule(1, "Does every add put its item in `self.added`?", step_only=True),
    invariants.NOT_LOST: Rule(
        2,
        "Follow the item's tag in the player. Was it stored under a new tag, and where does it "
        "disappear? From step 5 on, the vector must not count a change before the cart has it.",
    ),
    "sites converge": Rule(3),
    invariants.ADD_WINS: Rule(
        4,
        "Follow the tag of the add that no removal had seen. Is that tag new, and does every "
        "merge keep it? A tombstone cancels one tag, not an item.",
    ),
    invariants.TOMBSTONES: Rule(
        5,
        "The other replicas learn of a removal only from its tombstones, one for each tag.",
        step_only=True,
    ),
    invariants.STAYS_REMOVED: Rule(
        5,
        "Follow the item's tags in the player. Does each get a tombstone and leave the cart, and "
        "does every merge keep it out? From step 5 on, the vector must not count a change before "
        "the cart has it.",
    ),
    invariants.MERGED: Rule(
        6,
        "A merge may raise a count, but never lower it or add to it, because a state can be old "
        "or repeated. A state also includes what its sender got from the third replica. If you "
        "hold an answer, its token must be the vector at the time when you send it.",
    ),
    invariants.WAITS: Rule(7, "Do you compare the token for every replica before you answer?"),
    "clients see what they did": Rule(7),
    invariants.PROMPT: Rule(
        8,
        "Does every request get to its answer? Only a read may wait, and only until a state "
        "brings the changes that its token counts. One state can release several reads, and a "
        "loop skips some if it removes from the list that it iterates over.",
    ),
    invariants.ONCE: Rule(8, "Does a read leave the waiting list when it is answered?"),
    "sites answer": Rule(8),
    invariants.SAVED: Rule(9, "If the power fails just after this reply, what is on the disk?"),
    invariants.RESTORED: Rule(
        9,
        "What had been written and synced when the power failed? Does the restart load the items, "
        "the tombstones and the version vector?",
    ),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}
