"""The properties that every problem shares. They look only at what clients see."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import wraps

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Property
from dsviz.problems._nodes import SERVERS
from dsviz.trace import Trace, per_trace
from dsviz.trace._history import Operation

RESPONSE_MS = 400

#: Yields each violation as a sentence, followed by the operations that show it.
Violations = Iterator[tuple[str, *tuple[Operation, ...]]]


def guarantee(name: str) -> Callable[[Callable[[Trace], Violations]], Property]:
    """Turn a generator of violations into a property. ``problem.toml`` lists it by `name`."""

    def decorate(violations: Callable[[Trace], Violations]) -> Property:
        @wraps(violations)
        def check(trace: Trace) -> Verdict:
            for sentence, *operations in violations(trace):
                return broken(name, trace, sentence, *operations)
            return Verdict(name, "ok", "No violation was found in this run.")

        return check

    return decorate


def began(op: Operation) -> float:
    """Return when a request was first sent."""
    return op.call_ms or 0.0


def acknowledged(op: Operation) -> float:
    """Return when a request got its ``ok``, or infinity if it did not."""
    return (op.return_ms or 0.0) if op.status == "ok" else float("inf")


@per_trace
def requests(trace: Trace, kind: str) -> list[Operation]:
    """Return the requests of one kind, in the order in which they began."""
    return [op for op in trace.history() if op.f == kind]


@per_trace
def answered(trace: Trace, kind: str) -> list[Operation]:
    """Return those of them that got ``ok``."""
    return [op for op in requests(trace, kind) if op.status == "ok"]


@per_trace
def calm_since(trace: Trace) -> float:
    """Return when the last fault ended. A delay lasts until its messages have arrived."""
    end = last_fault(trace)
    arrivals = (event.time for event in trace.select("deliver") if event.info < end) if end else ()
    return max(end, max(arrivals, default=0.0))


@guarantee("requests complete")
def requests_complete(trace: Trace) -> Violations:
    calm = calm_since(trace)
    for op in trace.history():
        deadline = max(began(op), calm) + RESPONSE_MS
        what = f"the {op.f} request that began at {began(op):,.0f} ms"
        if op.status == "fail":
            yield f"{what} got the reply “fail”", op
        elif deadline < min(acknowledged(op), trace.duration):
            yield f"{what} had no “ok” by its deadline at {deadline:,.0f} ms", op


def servers_have_no_disk(trace: Trace) -> Verdict:
    """A server's disk would hide what a design stores."""
    for event in trace.select("write"):
        if event.node in SERVERS:
            said = (
                f"{event.node} wrote to self.disk at {event.time:,.0f} ms, but only db is durable"
            )
            return Verdict("servers have no disk", "violated", said, event.time, (event.cause,))
    return Verdict("servers have no disk", "ok", "No server used a disk.")
