"""The goal of the exercise: the offset that a pool of workers may commit."""

from __future__ import annotations

from dataclasses import replace
from itertools import count
from typing import Any

from dsviz.check._goals import extra_test, require, run, safe_runs
from dsviz.check.timeline import timeline
from dsviz.concepts.offset_management import cluster, demos
from dsviz.sim.values import plain_number
from dsviz.trace import Trace


def goal(consumer: type[Any]) -> str:
    """Each commit is the first unfinished offset, with any number of workers."""
    uneven = demos.uneven(consumer)
    cases = {
        "": uneven,
        "the consumer has only one worker": uneven.with_nodes(c=consumer(workers=1)),
        "the consumer has three workers": uneven.with_nodes(c=consumer(workers=3, slow={0: 90.0})),
        "records arrive in batches of two": uneven.with_nodes(b1=cluster.Broker(batch_size=2)),
    }
    for what_happens, scenario in cases.items():
        with extra_test(what_happens):
            _require_exact_commits(run(replace(scenario, checks=())))
    with extra_test("the consumer crashes and restarts"):
        for trace in safe_runs(uneven, range(20), demos.CRASHES):
            _require_exact_commits(trace)
    return "Each commit goes as far as is safe, so a crash skips no record."


def _require_exact_commits(trace: Trace) -> None:
    first, finished, committed = 0, set[int](), None
    for step in timeline(trace):
        if step.receives("committed"):  # the consumer starts from here
            first, finished = step.data.offset, set()
        elif step.sends("write"):
            finished.add(step.data.offset)
        elif step.sends("commit"):
            committed = step.data.offset
            unfinished = next(offset for offset in count(first) if offset not in finished)
            said = f"At {step.time:,.0f} ms, the consumer commits {committed!r}"
            is_offset = isinstance(plain_number(committed), int) and committed >= 0
            require(is_offset, f"{said}, which is not an offset.")
            require(committed <= unfinished, f"{said}, so a crash would skip m{unfinished}.")
            repeated = " to ".join(dict.fromkeys([f"m{committed}", f"m{unfinished - 1}"]))
            reason = f"{said}, so a crash would needlessly repeat {repeated}."
            require(committed == unfinished, reason)
    require(committed == 6, "The consumer never commits the last record.")
