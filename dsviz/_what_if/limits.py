"""Whether a fault meets a limit of the model. It does only if the real system would survive it."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import replace

from dsviz._what_if.effects import kinds_in
from dsviz._what_if.notes import Limit
from dsviz.check._outages import unhealed
from dsviz.sim.faults import (
    Crash,
    Cut,
    Delay,
    Fault,
    Loss,
    Partition,
    Pause,
    PowerLoss,
    Reorder,
    Restart,
)
from dsviz.trace import Event, Trace


def meets(limit: Limit, fault: Fault, effects: list[Event], trace: Trace) -> bool:
    """Return whether a limit is about a fault that had these effects."""
    if is_permanent_cut(fault, trace) and not limit.permanent:
        return False
    if isinstance(fault, Delay | Reorder) and limit.is_about(Reorder):
        effects = _overtaken(effects, trace)
    if limit.needs_one_of and not _one_is_left(limit.needs_one_of, trace):
        return False
    return bool(effects) and limit.covers(fault, kinds_in(effects))


def is_permanent_cut(fault: Fault, trace: Trace) -> bool:
    """Return whether a link drops everything until the end, so that no resending could help."""
    is_total = isinstance(fault, Cut | Partition) or (isinstance(fault, Loss) and fault.p >= 1)
    return is_total and fault in unhealed(trace)


def lifted(limit: Limit, met: Sequence[Fault], faults: Sequence[Fault]) -> tuple[Fault, ...]:
    """Return the added `faults` that a system without the limit would still suffer."""
    restarted = {one.node for one in met if isinstance(one, Restart)}
    rest: list[Fault] = []
    for fault in faults:
        spared = {*(limit.nodes or fault.nodes)} if fault in met else restarted
        others = tuple(node for node in fault.nodes if node not in spared)
        if isinstance(fault, PowerLoss) and others:
            rest.append(replace(fault, targets=others))
        # Removing only a restart would leave its node down for good.
        elif fault not in met and (others or not isinstance(fault, Crash | PowerLoss)):
            rest.append(fault)
    return tuple(rest)


def _overtaken(messages: list[Event], trace: Trace) -> list[Event]:
    """Return those that arrived after a later message on their link, or have still not arrived."""
    newest: dict[tuple[str | None, str | None], int] = {}
    late = set()
    for event in trace.select(("deliver", "flight")):
        link = event.peer, event.node
        if event.data.id < newest.get(link, -1):
            late.add(event.data.id)
        elif event.what == "deliver":
            newest[link] = event.data.id
    return [event for event in messages if event.data.id in late]


def _one_is_left(nodes: Sequence[str], trace: Trace) -> bool:
    """Return whether one of these nodes is running and reachable at all times."""
    outages = [one for one in trace.faults if isinstance(one, Cut | Partition | Pause)]
    changes = trace.select(("crash", "start"))
    for at in {*(one.at for one in outages), *(event.time for event in changes)}:
        is_up = {event.node: event.what == "start" for event in changes if event.time <= at}
        away = {n for one in outages if one.at <= at < (one.ends or math.inf) for n in one.nodes}
        if not any(is_up.get(node) and node not in away for node in nodes):
            return False
    return True
