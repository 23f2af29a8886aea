"""How a run is judged if it ends before its nodes are done. See docs/search.md."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import replace
from inspect import signature
from math import inf
from typing import TypeVar

from dsviz.check.explorer.model import INSTANT
from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.sim.faults import Crash, Delay, Duplicate, PowerLoss, Reorder, Restart
from dsviz.sim.node import Client
from dsviz.sim.scenario import Scenario
from dsviz.trace import Operation, Trace

Judge = TypeVar("Judge", bound=Callable[..., Verdict])


def is_livelock(trace: Trace, since: float) -> bool:
    """Whether the events from `since` ms on achieved nothing, although no fault prevented it."""
    if trace.duration == since:
        return True
    answers = _answer_times(trace)
    last_answer = max((time for _, time in answers), default=-inf)
    excuses = [*_outages(trace), *_long_delays(trace, trace.duration - since)]

    def is_excused(start: float) -> bool:
        return any(at < trace.duration and start < end for at, end in excuses)

    def is_waiting(op: Operation) -> bool:
        called = op.call_ms or 0.0
        if op.status != "info" or called >= since or (op.process, op.return_ms) in answers:
            return False
        if op.return_ms is None or op.return_ms >= since:
            return True
        # The clients may all have timed out long before a livelock uses up the run's events.
        return last_answer < op.return_ms and not is_excused(called)

    return last_answer < since and not is_excused(since) and any(map(is_waiting, trace.history()))


def _answer_times(trace: Trace) -> set[tuple[str | None, float]]:
    """Return which clients were told an outcome, and when. Their own timeouts do not count."""
    return {
        (event.node, event.time)
        for status in ("ok", "fail", "info")
        for event in trace.select(status)
        if status == "ok" or (event.cause >= 0 and trace.event(event.cause).what == "deliver")
    }


def _long_delays(trace: Trace, wait: float) -> Iterator[tuple[float, float]]:
    """Yield the periods in which a fault can add `wait` ms to a round trip."""
    for fault in trace.faults:
        if isinstance(fault, Delay | Reorder) and 2 * fault.ms >= wait:
            yield fault.at, inf if fault.ends is None else fault.ends + fault.ms


def _outages(trace: Trace) -> Iterator[tuple[float, float]]:
    restarts = [fault for fault in trace.faults if isinstance(fault, Restart)]
    for fault in trace.faults:
        if isinstance(fault, Crash | PowerLoss):
            for node in fault.nodes:
                later = (one.at for one in restarts if one.node == node and one.at >= fault.at)
                yield fault.at, min(later, default=inf)
        elif not isinstance(fault, Restart | Duplicate | Delay | Reorder):
            yield fault.at, inf if fault.ends is None else fault.ends


def needs_the_whole_run(judge: Judge) -> Judge:
    """Mark a property that compares final states, so that a run that is cut short skips it."""
    vars(judge)["needs_the_whole_run"] = True
    return judge


def eventual(judge: Judge) -> Judge:
    """Mark a step's property whose rule sets no deadline, so that a grade allows it more time.

    If it has a parameter `is_extended`, that is true for the longer run.
    """
    vars(judge)["eventual"] = True
    return judge


def answer_due(ms: float) -> Callable[[Judge], Judge]:
    """Mark a step's property whose rule wants a client answered `ms` after the last fault."""

    def mark(judge: Judge) -> Judge:
        vars(judge)["answer_due"] = ms
        return judge

    return mark


def judged_as_extended(judge: Callable[..., Verdict], trace: Trace) -> Verdict:
    """Return a property's verdict on a step's run that a grade has extended."""
    asks = "is_extended" in signature(judge).parameters
    return judge(trace, is_extended=True) if asks else judge(trace)


def still_listening(longer: Scenario, trace: Trace, judge: object) -> Scenario:
    """Return the extension of a run, with clients that wait for as long as the rule allows.

    The timeouts within `trace` stay, so both runs are the same up to its end.
    """
    due = getattr(getattr(judge, "func", judge), "answer_due", inf)
    until = min(last_fault(trace) + due + INSTANT, longer.duration)  # the last moment counts too
    clients = {name: copy(node) for name, node in longer.nodes.items() if isinstance(node, Client)}
    for client in clients.values():
        client._listens = (trace.duration, until)
    return replace(longer, nodes={**longer.nodes, **clients})


def is_final(verdict: Verdict, trace: Trace) -> bool:
    """Whether a verdict is a violation that the rest of the run could not have undone."""
    if verdict.status != "violated" or verdict.at is None:
        return False
    if verdict.check == "no errors":
        return True
    # Deadlines count from the last fault, and the trace does not show that one is still to end.
    if any(
        at <= time <= end for at, end in _outages(trace) for time in (verdict.at, trace.duration)
    ):
        return False
    delays = (fault for fault in trace.faults if isinstance(fault, Delay | Reorder))
    if any(one.at <= verdict.at and trace.duration < (one.ends or 0.0) for one in delays):
        return False
    waiting = {op.id for op in trace.history() if op.return_ms is None}
    return verdict.at < trace.duration and waiting.isdisjoint(verdict.operations)
