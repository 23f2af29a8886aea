"""The invariants of lab 03, checked on messages and disks, so that any design can be judged.

They catch a bug where it happens. A client would notice it only after a further failover.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import Saved, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace

LEASE = 150  # ms, as the notebook gives it

FENCED = "the storage ignores older epochs"
SAVED = "state is saved before it is announced"
ONE_PER_EPOCH = "a monitor votes for one server per epoch"
LEASED = "a server answers reads only during its lease"
STORED = "ok waits for the storage"


def storage_is_fenced(trace: Trace) -> Verdict:
    """Check that the storage obeys no older epoch, and has saved whatever it reports."""
    saved, newest = Saved(), 0
    asked: dict[int, Message] = {}
    allowed: set[Any] = set()  # the values of appends that were not outdated
    for step in timeline(trace):
        msg = step.data
        if step.node != "storage":
            continue
        saved.follow(step)
        if step.what == "deliver" and (epoch := field(msg, "epoch", int)) is not None:
            asked[msg.id] = msg
            saved.learn("storage", (epoch, field(msg, "value", str)))
            if epoch >= newest:
                allowed.add(field(msg, "value", str))
        elif step.what == "send" and msg.kind == "log" and msg.re in asked:
            epoch, when = asked[msg.re].epoch, f"at {step.time:,.0f} ms"
            if epoch < newest:
                said = f"the storage accepted a message from {msg.dst} in epoch {epoch} {when}"
                return step.violation(FENCED, f"{said}, after a leader of epoch {newest}")
            newest = epoch
            values = [one for one in field(msg, "log", tuple | list) or () if isinstance(one, str)]
            for fact in (epoch, *values):
                if fact != epoch and fact not in allowed:
                    said = f"the storage had {fact} in its log {when}, although no leader of a "
                    return step.violation(FENCED, f"{said}current epoch had appended it")
                if not saved.has("storage", fact):
                    what = f"epoch {epoch}" if fact == epoch else fact
                    said = f"the storage replied to {msg.dst} {when} without having saved {what}"
                    return step.violation(SAVED, said)
    return Verdict(FENCED, "ok", "The storage obeyed no older epoch, and saved before it replied.")


def votes_are_binding(trace: Trace) -> Verdict:
    """Check that a monitor saves each vote first, and changes it only for a newer epoch."""
    saved = Saved()
    asked: dict[int, Message] = {}
    votes: dict[str, tuple[int, str]] = {}  # by monitor
    for step in timeline(trace):
        msg = step.data
        saved.follow(step)
        if step.what == "deliver" and msg.kind == "request_vote":
            asked[msg.id] = msg
            saved.learn(step.node, [(msg.epoch, msg.src)])
        elif step.what == "send" and msg.kind == "vote" and msg.re in asked:
            vote = asked[msg.re].epoch, msg.dst
            before = votes.get(step.node, vote)
            said = f"{step.node} voted for {msg.dst} in epoch {vote[0]} at {step.time:,.0f} ms"
            if vote != before and vote[0] <= before[0]:
                said += f", after it had voted for {before[1]} in epoch {before[0]}"
                return step.violation(ONE_PER_EPOCH, said)
            if not saved.has(step.node, vote):
                return step.violation(SAVED, f"{said} without having saved that vote")
            votes[step.node] = vote
    return Verdict(ONE_PER_EPOCH, "ok", "Every vote was saved, and none went to an older epoch.")


def leader_has_its_evidence(trace: Trace) -> Verdict:
    """Check that a server answers a read only with two live votes of one epoch, and a write only
    after the storage has reported it."""
    asks: dict[int, tuple[float, int]] = {}  # when each was sent, in true time, and its epoch
    votes: dict[str, dict[int, dict[str, float]]] = {}  # by server, epoch and monitor
    stored: dict[str, set[str]] = defaultdict(set)  # by server
    requests: dict[int, Message] = {}
    for step in timeline(trace):
        msg, server = step.data, step.node
        if step.what == "deliver":
            requests[msg.id] = msg
            if msg.kind == "vote" and msg.re in asks:
                at, epoch = asks[msg.re]
                held = votes[server].setdefault(epoch, {})
                held[msg.src] = max(at, held.get(msg.src, at))
            elif msg.kind == "log":
                stored[server].update(map(str, field(msg, "log", tuple | list) or ()))
        elif step.what == "send" and msg.kind == "request_vote":
            asks[msg.id] = step.time, msg.epoch
            votes.setdefault(server, {})
        elif step.what == "send" and msg.kind == "ok" and msg.re in requests:
            request, when = requests[msg.re], f"at {step.time:,.0f} ms"
            if request.kind == "write" and request.value not in stored[server]:
                said = f"{server} acknowledged {request.value} {when}, before the storage had "
                return step.violation(STORED, f"{said}reported it")
            if request.kind == "read" and server in votes:  # stand-ins hold no elections
                rounds = (sorted(held.values()) for held in votes[server].values())
                ends = [times[-2] + LEASE for times in rounds if len(times) > 1]
                if step.time > max(ends, default=0.0) + 1e-6:
                    why = "it never had two votes in one epoch"
                    why = f"its lease had ended at {max(ends):,.0f} ms" if ends else why
                    return step.violation(
                        LEASED, f"{server} answered a read {when}, although {why}"
                    )
    return Verdict(LEASED, "ok", "Every reply of a server was backed by votes or by the storage.")
