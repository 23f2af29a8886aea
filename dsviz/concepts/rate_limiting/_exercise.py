"""The goal of the exercise: a queue that lets the backend recover from a stall."""

from __future__ import annotations

from dataclasses import replace
from numbers import Real

from dsviz.check._goals import extra_test, require, run
from dsviz.concepts.rate_limiting import checks, demos, system
from dsviz.sim.node import Node


def goal(backend: Node) -> str:
    """More than 95% of the requests succeed after the stall, and a full queue drains in time."""
    limit = getattr(backend, "max_queue", 0)
    require(isinstance(limit, Real), f"`max_queue` must be a number, not {limit!r}.")
    trace = run(replace(demos.stall(system.Gateway(), backend, until=12_000), checks=()))
    share = checks.succeeded(trace, "users", 6000)
    later = [op.status for op in trace.history() if (op.call_ms or 0) >= 6000 and op.return_ms]
    fates = f"{later.count('info')} time out, and {later.count('fail')} are rejected"
    require(share > 95, f"Too few requests after 6 s succeed: {fates}.")
    with extra_test("80 requests per second keep the queue full"):
        crowded = run(demos.crowd(system.Gateway(), backend, per_s=80, until=3000))
        late = sum(op.status == "info" for op in crowded.history() if op.return_ms)
        require(not late, f"The backend admits {late} requests that then miss their deadline.")
    return "The backend recovers without an operator, and a full queue drains within the deadline."
