"""The points inside a run's handlers at which a node can be stopped. Times are in ms.

A window between two syncs lasts about a millisecond, so a crash at a random time rarely hits it.
Like the storage testers ALICE and CrashMonkey, the search lists these windows and tries each kind.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from random import Random
from string import digits
from typing import NamedTuple

from dsviz.check.explorer.model import INSTANT, STOPS, FaultModel, end_of
from dsviz.check.explorer.mutations import NO_DIGITS, Plan, signature
from dsviz.check.explorer.swarm import on_link, on_node
from dsviz.trace import Trace

RECOVERY = 10  # after the last fault, in which a node's start can be interrupted too


class _Action(NamedTuple):
    time: float
    order: int
    type: Hashable
    dst: str | None  # of a message; the others are writes and syncs
    is_sync: bool = False


class CrashPoint(NamedTuple):
    """`node` has a `fault` just after `time`, before its messages to the nodes in `unsent`.

    Points of one `type` are at the same place in the same kind of handler. The search tries
    a type less often the higher its `rank` is.
    """

    time: float
    node: str
    fault: str
    unsent: tuple[str, ...]
    rank: int
    type: Hashable


def crash_points(model: FaultModel, plan: Plan, trace: Trace) -> list[CrashPoint]:
    """Return the points of a run at which the model lets a node stop."""
    faults: dict[str, list[str]] = {}
    for group, kind in model.options(STOPS):
        for node in group.names:
            faults.setdefault(node, []).append(kind)
    until = min(plan.horizon, max([model.until, *(end_of(one) + RECOVERY for one in plan.faults)]))
    lossy, found = _lossy_links(model), []
    for node, event, actions in _handlers(trace, set(faults)):
        if not model.since <= actions[0].time <= until:
            continue
        writes = any(one.dst is None for one in actions)
        for done, last in enumerate(actions, 1):
            # Actions of one instant can be told apart only by losing the later messages.
            rest = [one.dst or "" for one in actions[done:] if one.time == last.time]
            sent = {one.dst for one in actions[:done] if one.time == last.time}
            if any(dst in sent or (node, dst) not in lossy for dst in rest):
                continue
            place = (node.rstrip(digits), event, _kinds(actions[:done]), _kinds(actions[done:]))
            unsent, rank = tuple(dict.fromkeys(rest)), _rank(actions[:done], actions[done:])
            for fault in faults[node] if writes else faults[node][-1:]:
                found.append(CrashPoint(last.time, node, fault, unsent, rank, (fault, place)))
    return found


def stopped_at(model: FaultModel, plan: Plan, point: CrashPoint, random: Random) -> Plan:
    """Return a plan with a stop at this point, or the same one if the model rules that out."""
    time, node, kind = point[:3]
    group = next(one for one, _ in model.options((kind,)) if node in one.names)
    down = 1 if random.random() < 0.6 else model.duration(group, random)
    lossy = _lossy_links(model)
    added = [on_link(lossy[node, to], (node, to), time, INSTANT, 0, 1.0) for to in point.unsent]
    added += on_node(group, kind, node, time + INSTANT, down)
    if kind == "Crash" and "PowerLoss" in group.kinds and random.random() < 0.5:
        # The node may have recovered from data that is still only in the page cache.
        later = round(time + down + 1 + model.duration(group, random), 3)
        added += on_node(group, "PowerLoss", node, later, 1) if later <= plan.horizon else []
    faults = (*plan.faults, *added)
    if not model.allows(faults):
        return plan._replace(change=None)
    return plan._replace(faults=faults, change=point.type)


def _rank(done: list[_Action], left: list[_Action]) -> int:
    """Most bugs lie between two durable changes. Mutations also reach the end of a handler."""
    if any(one.is_sync for one in done) and any(one.dst is None for one in left):
        return 1
    return 3 if left else 10


def _kinds(actions: list[_Action]) -> tuple[Hashable, ...]:
    """A loop is the same kind of work, however often it goes round."""
    return tuple(dict.fromkeys(one.type for one in actions))


def _lossy_links(model: FaultModel) -> dict[tuple[str, str], str]:
    return {
        link: kind for kind in ("Loss", "Cut") for one in model.links(kind) for link in one.pairs
    }


def _handlers(trace: Trace, nodes: set[str]) -> Iterator[tuple[str, str, list[_Action]]]:
    """Yield each handler of these nodes that did something: its node, its event and its actions."""
    events: dict[int, str] = {}
    actions: dict[tuple[str, int], list[_Action]] = {}
    for time, seq, what, node, peer, data, info, cause in trace.rows:
        if what in ("deliver", "drop", "flight"):
            events[seq] = data.kind
            if peer in nodes:
                action = _Action(
                    info[0] if what == "drop" else info, data.id, signature(data), node
                )
                actions.setdefault((peer, cause), []).append(action)
        elif what == "timer":
            events[seq] = str(data)
        elif what in ("write", "synced") and node in nodes:
            file = str(data if what == "write" else info).translate(NO_DIGITS)[:12]
            action = _Action(time, seq, (what, file), None, what == "synced")
            actions.setdefault((node, cause), []).append(action)
    for (node, cause), own in actions.items():
        yield node, events.get(cause, "start"), sorted(own, key=lambda one: one[:2])
