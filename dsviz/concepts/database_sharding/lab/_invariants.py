"""The invariants of a handover in lab 20, checked on the messages and the map."""

from __future__ import annotations

from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace

OWNER = "only the owner answers"
HANDOVER = "a handover waits for a complete copy"
GROWS = "a copy never shrinks"


def _sent(trace: Trace, *kinds: str) -> list[tuple[float, int, Message]]:
    """Return (send time, causing event, message) for these kinds, in the order of sending."""
    found = [
        (info[0] if what == "drop" else info, cause, data)
        for _, _, what, _, _, data, info, cause in trace.rows
        if what in ("deliver", "drop", "flight") and data.kind in kinds
    ]
    return sorted(found, key=lambda one: (one[0], one[2].id))


def only_the_owner_answers(trace: Trace) -> Verdict:
    """Check that a shard answers a request only if it owned the bucket while that was open.

    Confirming a write again is harmless, so any shard may do that.
    """
    owners = trace.shown("map", "owner") if "map" in trace.nodes else []
    asked: dict[Any, tuple[float, str]] = {}
    stored: set[Any] = set()
    for time, cause, msg in _sent(trace, "put", "get", "done"):
        request = getattr(msg, "request", None)
        if msg.kind != "done":
            asked.setdefault(request, (time, msg.kind))
        elif request in asked and request not in stored:
            since, kind = asked[request]
            during = [who for at, who in owners if at < since][-1:]
            during += [who for at, who in owners if since <= at <= time]
            if during and msg.src not in during:
                said = f"{msg.src} answered a “{kind}” from {msg.dst} at {time:,.0f} ms, although "
                said += f"the map had given the bucket to {during[-1]}"
                return Verdict(OWNER, "violated", said, time, (cause,))
            if kind == "put":
                stored.add(request)
    return Verdict(OWNER, "ok", "Every request was answered by the owner.")


def hands_over_a_complete_copy(trace: Trace) -> Verdict:
    """Check that the map changes the owner only after the mover heard, from the same epoch, that
    the bucket is frozen and completely copied."""
    owner, epoch = "s1", 1
    complete: dict[Any, float] = {}  # by epoch: when the mover first heard it
    for time, _, what, _, _, msg, sent, cause in trace.rows:
        if what != "deliver" or msg.kind not in ("copied", "assign"):
            continue
        body = msg.body
        if msg.kind == "copied" and body.get("frozen") and body.get("left", 1) <= 0:
            complete.setdefault(body.get("epoch"), time)
        elif msg.kind == "assign" and body.get("epoch") == epoch + 1:
            if body.get("owner") != owner and complete.get(epoch, time) > sent:
                said = f"mv assigned the bucket to {body.get('owner')} at {sent:,.0f} ms, before "
                said += f"{owner} had reported it frozen and completely copied in epoch {epoch}"
                return Verdict(HANDOVER, "violated", said, sent, (cause,))
            owner, epoch = msg.owner, epoch + 1
    return Verdict(HANDOVER, "ok", "Every new owner had a complete copy.")


def copies_only_grow(trace: Trace) -> Verdict:
    """Check that an `entries` message never leaves a shard with fewer entries than it had."""
    last: dict[str, Any] = {}  # by shard: the event that it handled last
    sizes: dict[str, int] = {}
    for time, seq, what, node, _, data, _, _ in trace.rows:
        if what in ("deliver", "start", "timer"):
            last[node] = seq if what == "deliver" and data.kind == "entries" else None
        elif what == "state" and "entries" in data:
            before, sizes[node] = sizes.get(node, 0), data["entries"]
            if last.get(node) is not None and sizes[node] < before:
                said = f"{node} had {before} entries, but only {sizes[node]} after it received "
                said += f"“entries” at {time:,.0f} ms"
                return Verdict(GROWS, "violated", said, time, (last[node],))
    return Verdict(GROWS, "ok", "No copy lost entries.")


def late_freeze(trace: Trace, verdict: Verdict) -> str | None:
    """Say which `freeze` from an earlier epoch stopped the bucket for the rest of the run."""
    epochs = trace.shown("map", "epoch") if verdict.check == "goes on" else []
    if not epochs:
        return None
    since, epoch = epochs[-1]
    for event in trace.select("deliver", kind="freeze", since=since):
        frozen = [
            (e.time, e.data["frozen"])
            for e in trace.select("state", event.node)
            if "frozen" in e.data
        ]
        if event.info < since and frozen and frozen[-1][1] and frozen[-1][0] >= event.time:
            return (
                f"{event.node} froze in epoch {epoch} for a “freeze” that was sent in an earlier "
                f"epoch, at {event.info:,.0f} ms, and it stayed frozen"
            )
    return None
