"""Extends a run so that the system can recover before the final read. See docs/what-ifs.md."""

from __future__ import annotations

import copy
import math
from collections.abc import Iterable, Sequence
from dataclasses import replace

from dsviz.sim.faults import Delay, Fault, Reorder, Restart, Slow
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

_MAX_GROWTH = 5  # faults can be added until so many times the duration plus the settling time


class FinalRead(Op):
    """An operation that audits the end of a run. A what-if postpones it until it has settled."""


def latest_fault(scenario: Scenario, settle_ms: float) -> float:
    """Return until when a fault may begin. One that ends later counts as permanent."""
    return _MAX_GROWTH * (scenario.duration + settle_ms) if settle_ms else scenario.duration


def settled(
    scenario: Scenario,
    faults: Sequence[Fault],
    settle_ms: float,
    since: float,
    workloads: Iterable[str] = (),
    added: Sequence[Fault] = (),
) -> Scenario:
    """Return the scenario with `settle_ms` between the last fault and the final read, or the end.

    Nothing changes before `since` ms, so a final read from before then is repeated, not moved.
    So is one from before a later `added` fault, except a restart, for which the read waits.
    `workloads` are options, as in ``users.until``, whose time moves with the end.
    """
    limit = latest_fault(scenario, settle_ms)
    for fault in faults:
        fault.check(scenario.nodes, limit)
    reads = [op.at for node in scenario.nodes.values() for op in _final_reads(node) if op.at]
    reads = [at for at in reads if at <= scenario.duration]  # `up_to` leaves later ones in place

    def extension(some: Iterable[Fault]) -> float:
        times = [time for fault in some for time in _changes(fault) if time <= limit]
        missing = max(times, default=0.0) + settle_ms - min(reads, default=scenario.duration)
        step = 10.0 ** (math.floor(math.log10(settle_ms)) - 1)  # for round numbers on the time axis
        return max(0, math.ceil(missing / step)) * step

    # On a slow link or node, the final reads themselves need more time.
    is_slow = any(isinstance(one, Delay | Reorder | Slow) and one.ends is None for one in faults)
    slack = settle_ms if reads and is_slow else 0.0
    if not settle_ms or not (extra := extension(faults)):
        return replace(scenario, duration=scenario.duration + slack) if slack else scenario
    past = {0.0: since}  # by how much the reads were postponed, and when the next fault came
    for fault in added:
        if fault.at > since and not isinstance(fault, Restart):
            past[extension(one for one in faults if one not in added or one.at < fault.at)] = (
                fault.at
            )
    nodes = {name: _postponed(node, extra, past) for name, node in scenario.nodes.items()}
    for name, _, option in (workload.partition(".") for workload in workloads):
        if name in nodes:
            nodes[name] = _with(nodes[name], **{option: getattr(nodes[name], option) + extra})
    return replace(scenario, nodes=nodes, duration=scenario.duration + extra + slack)


def _changes(fault: Fault) -> list[float]:
    """Return when a fault begins and ends, and when a message that it holds up then arrives."""
    times = [fault.at] if fault.ends is None else [fault.at, fault.ends]
    return [*times, times[-1] + fault.ms] if isinstance(fault, Delay | Reorder) else times


def _final_reads(node: object) -> list[Op]:
    return [op for op in getattr(node, "operations", ()) if isinstance(op, FinalRead)]


def _postponed(
    node: Node | type[Node], extra: float, past: dict[float, float]
) -> Node | type[Node]:
    reads = _final_reads(node)
    if not reads:
        return node
    kept = [op for op in vars(node)["operations"] if op not in reads or (op.at or 0) < past[0.0]]
    for shift, until in past.items():
        if 0 < shift < extra:
            kept += [
                replace(op, at=op.at + shift) for op in reads if op.at and op.at + shift < until
            ]
    later = [replace(op, at=op.at and op.at + extra) for op in reads]
    return _with(node, operations=(*kept, *later))


def _with(node: Node | type[Node], **options: object) -> Node | type[Node]:
    changed = copy.copy(node)
    for name, value in options.items():
        setattr(changed, name, value)
    return changed
