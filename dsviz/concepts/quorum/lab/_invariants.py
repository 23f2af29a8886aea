"""An invariant of lab 04 that holds whatever a solution calls its messages."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import field, timeline
from dsviz.check.verdict import Verdict
from dsviz.grading.register import holds
from dsviz.trace import Message, Trace

DURABLE = "a value is durable on a majority before ok"


def durable_on_a_majority(trace: Trace) -> Verdict:
    """Check that a majority has received and synced each value that a client is told about.

    A value that no message visibly carries is skipped: it may be encoded, or superseded.
    """
    steps = timeline(trace)
    replicas = {name for name in trace.nodes if name.startswith("r")}
    values = [op.value for op in trace.history() if op.f == "write"]
    writing = {step.event for step in steps if step.what == "write"}
    requests: dict[int, Message] = {}
    unsynced: dict[str, set[Any]] = defaultdict(set)  # by replica
    durable: dict[Any, set[str]] = {}  # by value
    for step in steps:
        msg, node = step.data, step.node
        if step.what == "deliver" and node in replicas:
            for value in (value for value in values if holds(msg.body, value)):
                durable.setdefault(value, set())
                if step.event in writing:
                    unsynced[node].add(value)
                elif value not in unsynced[node]:
                    durable[value].add(node)  # it may have a newer version
        elif step.what == "deliver" and msg.src.startswith("c"):
            requests[msg.id] = msg
        elif step.what == "synced":
            for value in unsynced.pop(node, ()):
                durable[value].add(node)
        elif step.what == "send" and msg.kind == "ok" and msg.re in requests:
            request = requests[msg.re]
            value = field(request if request.kind == "write" else msg, "value", str)
            if value in durable and 2 * len(durable[value]) < len(replicas):
                said = (
                    f"{node} answered the {request.kind} of {value} at {step.time:,.0f} ms, when "
                )
                said += f"only {len(durable[value])} of {len(replicas)} replicas had synced it"
                return step.violation(DURABLE, said)
    return Verdict(DURABLE, "ok", "Every value was durable on a majority before it was reported.")
