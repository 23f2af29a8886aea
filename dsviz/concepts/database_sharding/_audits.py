"""What a what-if of lesson 20 looks for, besides its player's own checks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence

from dsviz.check._outages import still_down
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict
from dsviz.trace import Event, Trace


def _are_lost(keys: Sequence[str]) -> str:
    if len(keys) > 2:
        return f"{len(keys)} keys are lost"
    return f"The keys {' and '.join(keys)} are lost" if keys[1:] else f"The key {keys[0]} is lost"


def _lost_keys(trace: Trace) -> dict[str, Event]:
    """Return the keys that are neither on a shard nor on their way, each with its crash or drop."""
    held: defaultdict[str | None, set[str]] = defaultdict(set)
    losses: dict[str, Event] = {}
    for event in trace.select(("deliver", "drop", "crash")):
        if event.what == "crash":
            losses |= dict.fromkeys(sorted(held.pop(event.node, ())), event)
        elif event.what == "drop":
            if event.data.kind == "row" and not any(event.data.key in s for s in held.values()):
                losses[event.data.key] = event
        elif event.data.kind == "move":
            held[event.node].discard(event.data.key)
        elif event.data.kind in ("put", "row") and event.node != "r":
            held[event.node].add(event.data.key)
            losses.pop(event.data.key, None)
    acked = {op.key for op in trace.history() if op.status == "ok"}
    moving = {event.data.key for event in trace.select("flight", kind="row")}
    return {key: event for key, event in losses.items() if key in acked - moving}


def _keys_arrive(trace: Trace) -> Verdict:
    """Check that no key is lost between its old shard and its new one."""
    name = "keys survive a move"
    gone = {key: event for key, event in _lost_keys(trace).items() if event.what == "drop"}
    if not gone:
        return Verdict(name, "ok", "No acknowledged key was lost between two shards.")
    first, them = next(iter(gone.values())), "them" if len(gone) > 1 else "it"
    links = {(event.peer, event.node) for event in gone.values()}
    old, new = links.pop() if len(links) == 1 else ("the old owners", "the new ones")
    text = f"{_are_lost([*gone])}: {old} deleted {them}, but {new} never received {them}."
    return Verdict(name, "violated", text, first.time, (first.seq,), tag="lost key")


def _keys_stay(trace: Trace) -> Verdict:
    """Check that no key is lost with the memory of its shard."""
    name = "keys survive a crash"
    gone = {key: event for key, event in _lost_keys(trace).items() if event.what == "crash"}
    if not gone:
        return Verdict(name, "ok", "No shard crashed while it held an acknowledged key.")
    first, them = next(iter(gone.values())), "them" if len(gone) > 1 else "it"
    where = first.node if len({event.node for event in gone.values()}) == 1 else "their shards"
    text = f"{_are_lost([*gone])}: {where} had not saved {them} to disk before crashing."
    return Verdict(name, "violated", text, first.time, (first.seq,), tag="lost key")


def _first_saved(trace: Trace, deliveries: Iterable[Event]) -> Event | None:
    """Return the first delivery after which its node synced the disk before it crashed."""
    for event in deliveries:
        later = (e.what for e in trace.select(("synced", "crash"), node=event.node) if e > event)
        if next(later, None) == "synced":
            return event
    return None


def _new_maps(trace: Trace, shard: str) -> list[Event]:
    return [e for e in trace.select("deliver", node=shard, kind="map") if e.data.owner == "s2"]


def _writes_follow(trace: Trace) -> Verdict:
    """Check that no write is left on the old owner, even if nobody can read the bucket."""
    name = "no write is left behind"
    if switch := _first_saved(trace, _new_maps(trace, "s2")):  # an owner accepts no more copies
        copies = trace.select("deliver", node="s2", kind="entries")
        there = {value for e in copies if e.seq < switch.seq for _, value in e.data.entries}
        there |= {e.data.value for e in trace.select(("deliver", "flight"), node="s2", kind="put")}
        for op in trace.history():
            if op.f == "write" and op.status == "ok" and op.value not in there:
                text = (
                    f"Write {op.value} is lost: s1 acknowledged it, "
                    "but s2 took over the bucket without it."
                )
                at = max(switch.time, op.return_ms or 0.0)
                return Verdict(name, "violated", text, at, events_of(trace, op.id), (op.id,))
    return Verdict(name, "ok", "No change of owner left an acknowledged write behind.")


def _freeze_ends(trace: Trace) -> Verdict:
    """Check that the old owner does not hold its requests until the end."""
    name = "the freeze ends"
    freeze = _first_saved(trace, trace.select("deliver", node="s1", kind="freeze"))
    if not freeze or _new_maps(trace, "s1") or "s1" in still_down(trace):
        return Verdict(name, "ok", "No running shard is frozen at the end.")
    text = (
        f"s1 has been frozen since {freeze.time:,.0f} ms: "
        "it answers no request until it hears of a new owner."
    )
    return Verdict(name, "violated", text, trace.duration, (freeze.seq,), tag="still frozen")


def _finished(trace: Trace, outcome: str) -> dict[tuple[str | None, str], Event]:
    """Return when each (shard, transfer) first had this outcome."""
    return {
        (event.node, tx): event
        for event in reversed(trace.select("state"))
        for tx in event.data.get(outcome, "").split()[1:]
    }


def _locks_released(trace: Trace) -> Verdict:
    """Check that no shard is still in doubt. It may yet learn the decision, so it is only late."""
    name, committed = "locks are released", _finished(trace, "committed")
    voted = {(e.data.src, e.data.tx) for e in trace.select(kind="vote") if e.data.yes}
    in_doubt = voted - committed.keys() - _finished(trace, "aborted").keys()
    locks = [e for e in trace.select("deliver", kind="prepare") if (e.node, e.data.tx) in in_doubt]
    if not locks:
        return Verdict(name, "ok", "Every shard that voted yes has released its locks.")
    tx = locks[0].data.tx
    users = sorted({f"{u.title()}'s" for e in locks if e.data.tx == tx for u in e.data.changes})
    locked = f"{' and '.join(users)} {'accounts stay' if users[1:] else 'account stays'} locked"
    waiting = "their shards learn" if users[1:] else f"{locks[0].node} learns"
    done = [shard for shard, other in committed if other == tx]
    state = f"has committed only on {done[0]}" if done else "is in doubt"
    text = f"{tx} {state}, and {locked} until {waiting} the decision."
    return Verdict(name, "undecided", text, events=(locks[0].seq,))


def _transfers_kept(trace: Trace) -> Verdict:
    """Check that no shard aborts an acknowledged transfer, which is atomic if both do."""
    name = "acknowledged transfers commit"
    aborts = sorted(_finished(trace, "aborted").items(), key=lambda pair: pair[1].seq)
    for op in trace.history():
        own = [event for (_, tx), event in aborts if tx == op.key]
        if own and op.status == "ok":
            shards = "both shards" if own[1:] else own[0].node
            text = f"The app was told that {op.key} had committed, but {shards} aborted it."
            at = max(own[-1].time, op.return_ms or 0.0)
            return Verdict(name, "violated", text, at, tuple(e.seq for e in own), (op.id,))
    return Verdict(name, "ok", "No shard aborted an acknowledged transfer.")


def _updated_once(trace: Trace) -> Verdict:
    """Check that no half of the transfer is repeated. If both are, the total stays the same."""
    name = "no update is repeated"
    first: dict[str, Event] = {}
    for event in trace.select("deliver", kind="update"):
        earlier = first.setdefault(event.data.user, event)
        if earlier is not event:
            text = (
                f"{event.node} applied the transfer to {event.data.user.title()}'s account twice."
            )
            return Verdict(name, "violated", text, event.time, (earlier.seq, event.seq))
    return Verdict(name, "ok", "No account was updated twice.")
