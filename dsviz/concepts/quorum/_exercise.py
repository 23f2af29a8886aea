"""The goal of the exercise: skipping a read repair only when that is safe."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import extra_test, require, safe_runs, succeeded
from dsviz.concepts.quorum import demos, system
from dsviz.sim.node import Node
from dsviz.trace import Trace


def goal(coordinator: Node) -> str:
    """Every run is linearizable, every read is answered, and some take one round trip."""
    racing = demos.Store(system.Replica).racing_reads(coordinator)
    racing = demos._TEAM(replace(racing, checks=(demos._one_copy,)))  # which names the readers
    for trace in safe_runs(racing, range(200)):
        require(succeeded(trace, "read") == 2, "One of the two reads is never answered.")
    with extra_test("the write reaches all three replicas"):
        calm = safe_runs(replace(racing, faults=()), range(10))
        for trace in calm:
            require(succeeded(trace, "read") == 2, "One of the two reads is never answered.")
        require(any(map(_skips_a_repair, calm)), "Even then, no read skips the repair.")
    return "Every run is linearizable, and reads with nothing to repair take one round trip."


def _skips_a_repair(trace: Trace) -> bool:
    answers = (one for one in trace.select("deliver", kind="ok") if one.peer == "k2")
    causes = (trace.event(answer.cause) for answer in answers)
    return any(cause.what == "deliver" and cause.data.kind == "value" for cause in causes)
