"""What a run of a design costs, and the budgets that it has to meet."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from math import ceil
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

NAME = "within budget"
HEADER_BYTES = 20
_BYTES, _COLLECTIONS = (bytes, bytearray), (tuple, list, set, frozenset)

Classes = Mapping[str, type[Node]]


class Metric(NamedTuple):
    """One cost of a run. `detail` may add a sentence about where it arose."""

    label: str
    measure: Callable[[Trace], float]
    detail: Callable[[Trace], str] = lambda trace: ""


def size_of(value: Any) -> int:
    """Return the bytes that a value takes, as a compact binary encoding would need them."""
    if isinstance(value, str):
        return len(value.encode(errors="replace"))
    if isinstance(value, _BYTES):
        return len(value)
    if value is None or isinstance(value, bool):
        return 1
    if isinstance(value, int):
        return max(4, ceil(value.bit_length() / 8))
    if isinstance(value, _COLLECTIONS):
        return sum(map(size_of, value))
    if isinstance(value, Mapping):
        return sum(map(size_of, value)) + sum(map(size_of, value.values()))
    return (
        8 if isinstance(value, float) else size_of(tuple(getattr(value, "__dict__", {}).values()))
    )


def internal_messages(trace: Trace) -> list[Message]:
    """Return the messages of a run, except those to and from its clients."""
    clients = {name for name, role in trace.nodes.items() if role == "client"}
    sent = {
        event.data.id: event.data
        for what in ("deliver", "drop", "flight")
        for event in trace.select(what)
    }
    return [one for one in sent.values() if one.src not in clients and one.dst not in clients]


def bytes_of(message: Message) -> int:
    """Return a message's size. The id of a call is part of its header."""
    return HEADER_BYTES + sum(size_of(one) for name, one in message.body.items() if name != "call")


def _p99(trace: Trace) -> float:
    ended = ((op, op.return_ms or trace.duration) for op in trace.history())
    latencies = sorted(end - (op.call_ms or 0.0) for op, end in ended)
    return latencies[ceil(0.99 * len(latencies)) - 1] if latencies else 0.0


def _commonest_kinds(trace: Trace) -> str:
    kinds = Counter(message.kind for message in internal_messages(trace)).most_common(3)
    return "The most common kinds are " + ", ".join(f"“{kind}” ({n:,})" for kind, n in kinds) + "."


def _busiest_key(trace: Trace) -> tuple[str, int]:
    calls = trace.select("deliver", "db")
    keys = Counter(repr(event.data.body.get("key")) for event in calls)
    return keys.most_common(1)[0] if keys else ("", 0)


MESSAGES = Metric("Messages", lambda trace: len(internal_messages(trace)), _commonest_kinds)
LATENCY = Metric("p99 latency (ms)", _p99)
BYTES_SENT = Metric("Bytes sent", lambda trace: sum(map(bytes_of, internal_messages(trace))))
BYTES_STORED = Metric("Bytes stored", lambda trace: max(n for _, n in trace.shown("db", "stored")))
HOT_KEY = Metric(
    "Calls to the busiest key",
    lambda trace: _busiest_key(trace)[1],
    lambda trace: f"That key is {_busiest_key(trace)[0]}.",
)
ALWAYS_SHOWN = (MESSAGES, LATENCY, BYTES_SENT, BYTES_STORED)


@dataclass(frozen=True)
class Workload:
    """A run without faults, whose costs are measured. `build` takes the classes and a seed."""

    name: str
    build: Callable[[Classes, int], Scenario]
    budgets: Mapping[Metric, int]

    def scenario(self, classes: Classes, seed: int) -> Scenario:
        """Return the run, under the name by which `within_budgets` recognizes it."""
        return replace(self.build(classes, seed), name=self.name)

    def costs(self, trace: Trace) -> dict[str, int]:
        """Return each cost by its label, beginning with those that have a budget."""
        metrics = dict.fromkeys((*self.budgets, *ALWAYS_SHOWN))
        return {metric.label: round(metric.measure(trace)) for metric in metrics}


def within_budgets(workloads: Sequence[Workload]) -> Callable[[Trace], Verdict]:
    """Return the property that a workload meets its budgets. It says nothing of other runs."""
    budgets = {one.name: one.budgets for one in workloads}

    def within_budget(trace: Trace) -> Verdict:
        if trace.faults or trace.name not in budgets:
            return Verdict(NAME, "ok", "This run has no budgets.")
        for metric, limit in budgets[trace.name].items():
            if (cost := round(metric.measure(trace))) > limit:
                said = (
                    f"in the workload “{trace.name}”, the cost “{metric.label}” is {cost:,}, but "
                    f"its budget is {limit:,}. {metric.detail(trace)}"
                )
                return Verdict(NAME, "violated", said.rstrip(), trace.duration)
        return Verdict(NAME, "ok", "Every cost is within its budget.")

    return within_budget
