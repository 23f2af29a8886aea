"""The goal of the exercise: invalidating the cache after the database has committed."""

from __future__ import annotations

from dsviz.check._goals import extra_test, require, run, safe_runs, succeeded
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.caching import demos, system
from dsviz.sim.faults import Delay
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_DELAYS = Schedule(("Delay",), count=(1, 3), nodes=("app2", "db"), until=0.6)


def goal(app: Node) -> str:
    """Bob's write is acknowledged, no read after that is stale, and the cache is still used."""
    nodes = app, system.LeaseCache(), system.Database()
    busy = demos.price_change(*nodes, reads=range(10, 700, 30))
    calm = _require_answers(busy)
    require(calm.select("deliver", kind="hit"), "No read is served from the cache any more.")
    safe_runs(demos.price_change(*nodes, reads=[10, 62, 200]), range(30), _DELAYS)
    for node, name in (("db", "the database"), ("cache", "the cache")):
        for ms in (40, 200):
            with extra_test(f"messages from app server 2 to {name} are delayed by {ms} ms"):
                _require_answers(busy.branch(Delay(ms, "app2", node)))
    return "Bob's write is acknowledged, and no read after that returns the old price."


def _require_answers(scenario: Scenario) -> Trace:
    trace = run(scenario)
    require(succeeded(trace, "write"), "Bob's write is never acknowledged.")
    reads = [op for op in trace.history() if op.f == "read"]
    require(all(op.status == "ok" for op in reads), "One of Ann's reads is not answered.")
    return trace
