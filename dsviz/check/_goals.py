"""What the goal of a lesson's exercise is written with. See "Exercises" in docs/lessons.md."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from dsviz.check.random_search._runs import Run, Runs
from dsviz.trace import Trace, _first_bug, _names


class NotYet(Exception):
    """The exercise is not solved. The text is one concrete reason, without the solution."""


class HandlerRaised(Exception):
    """A handler has raised an exception. The text is its traceback, as the trace has it."""


def require(condition: object, reason: str) -> None:
    """Raise `NotYet` unless the condition holds."""
    if not condition:
        raise NotYet(reason)


def require_no_exception(trace: Trace) -> None:
    """Raise `HandlerRaised` if a handler has raised an exception in this run."""
    if bug := _first_bug(trace):
        raise HandlerRaised(bug.data)


@contextmanager
def extra_test(what_happens: str) -> Iterator[None]:
    """Introduce the reasons from a case that the cell does not show, unless this is empty."""
    try:
        yield
    except NotYet as reason:
        if not what_happens:
            raise
        raise NotYet(f"In an extra test, {what_happens}. {reason}") from None


def run(scenario: Any, seed: int = 1) -> Trace:
    """Return a run that is `safe_runs` on its own."""
    return safe_runs(scenario, [seed])[0]


def safe_runs(
    scenario: Any,
    seeds: Iterable[int],
    schedule: Callable[[Any, int], Iterable[Any]] | None = None,
) -> list[Trace]:
    """Return the runs that `hunt` would make, so that a goal can see whether they did their work.

    Raises `NotYet` if a check is violated or never decided, and `HandlerRaised`.
    """
    traces, evidence = [], Runs()
    for seed in seeds:
        faults = (*scenario.faults, *(schedule(scenario, seed) if schedule else ()))
        trace = scenario.run(seed, faults)
        require_no_exception(trace)
        verdicts = scenario.judge(trace)
        if any(verdict.status == "violated" for verdict in verdicts):
            # A check can use the nodes' display names only in a run with views, which is slower.
            named = scenario.judge(scenario.run(seed, faults, views=True))
            first = next(one for one in (*named, *verdicts) if one.status == "violated")
            raise NotYet(_names.in_prose(scenario._cast, first.sentence))
        evidence.add(Run.of(scenario, trace, verdicts, faults))
        traces.append(trace)
    for position, finding in evidence.checks.doubts.items():
        require(position in evidence.checks.decided, finding.doubt)
    return traces


def succeeded(trace: Trace, kind: str) -> int:
    """Return how many operations of a kind succeeded."""
    return sum(op.f == kind and op.status == "ok" for op in trace.history())


def showing(node_class: type[Any], *attributes: str, **more: Any) -> type[Any]:
    """Return a subclass of the learner's node that shows more, for a goal to read."""
    members = {"shows": (*node_class.shows, *attributes), **more}
    return type(node_class.__name__, (node_class,), members)
