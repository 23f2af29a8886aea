"""The goal of the exercise: a `flush()` that waits for every record."""

from __future__ import annotations

from typing import Any

from dsviz.check._goals import extra_test, require, run
from dsviz.concepts.producer_batching import cluster, demos
from dsviz.sim.node import Node

#: The number of records, when `flush()` is called, and the broker's options.
_CASES: dict[str, tuple[int, float, dict[str, Any]]] = {
    "": (6, 36, {"rejects": (0,)}),
    "the broker rejects nothing": (6, 36, {}),
    "the broker rejects the first batch twice": (6, 36, {"rejects": (0, 2)}),
    "the broker rejects the last batch twice": (6, 36, {"rejects": (1, 2)}),
    "the application sends 30 records to a slow broker": (30, 156, {"request_ms": 60}),
    "every record is acknowledged before the call": (6, 150, {}),
}


def goal(producer: Node) -> str:
    """`flush()` returns, and only when every record is in the log."""
    for what_happens, (records, flush_at, options) in _CASES.items():
        app = cluster.Application(times=tuple(range(10, 10 + 5 * records, 5)), flush_at=flush_at)
        nodes = app, producer, cluster.Broker(**options)
        with extra_test(what_happens):
            trace = run(demos._system("Shutdown", nodes, 800))
            returned = trace.select("deliver", kind="flushed")
            require(returned, "The call to flush() never returns.")
            stored = len(set(demos.stored(trace, until=returned[0].time)))
            reason = f"When flush() returns, the log has {stored} of the {records} records."
            require(stored >= records, reason)
    return "flush() returns only when every record is in the log."
