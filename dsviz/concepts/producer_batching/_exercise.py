"""The goal of the exercise: a `flush()` that waits for every record."""

from __future__ import annotations

from typing import Any

from dsviz.check._goals import require, run
from dsviz.concepts.producer_batching import cluster, demos
from dsviz.sim.node import Node

#: The number of records, when `flush()` is called, and the broker's options.
_CASES: dict[str, tuple[int, float, dict[str, Any]]] = {
    "The broker rejects the first request.": (6, 36, {"rejects": (0,)}),
    "The broker accepts every request.": (6, 36, {}),
    "The broker rejects the first batch twice.": (6, 36, {"rejects": (0, 2)}),
    "The broker rejects the last batch twice.": (6, 36, {"rejects": (1, 2)}),
    "There are 30 records, and a slow broker.": (30, 156, {"request_ms": 60}),
    "Every record was acknowledged before the call.": (6, 150, {}),
}


def goal(producer: Node) -> str:
    """`flush()` returns, and only when every record is in the log."""
    for when, (records, flush_at, options) in _CASES.items():
        app = cluster.Application(times=tuple(range(10, 10 + 5 * records, 5)), flush_at=flush_at)
        trace = run(
            demos._system("Shutdown", (app, producer, cluster.Broker(**options)), 800), when
        )
        returned = trace.select("deliver", kind="flushed")
        require(returned, f"{when} flush() never returns.")
        missing = records - len(set(demos.stored(trace, until=returned[0].time)))
        require(
            not missing, f"{when} flush() returns while the log lacks {missing} of the records."
        )
    return "flush() returns only when every record is in the log."
