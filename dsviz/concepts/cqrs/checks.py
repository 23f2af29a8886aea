"""Whether the customers of lesson 10 can see their own orders."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def missed(trace: Trace) -> list[Operation]:
    """Return the lookups that did not find an order that had been confirmed."""
    answered = [op for op in trace.history() if op.status == "ok"]
    confirmed = {op.key: op.return_ms or 0.0 for op in answered if op.f == "place_order"}
    misses = (op for op in answered if op.f == "find_order" and not op.result)
    return [op for op in misses if op.key in confirmed and confirmed[op.key] <= (op.call_ms or 0)]


def _read_your_writes(trace: Trace) -> Verdict:
    name = "read-your-writes"
    for op in missed(trace):
        text = f"Order {op.key} was confirmed, but the lookup at {op.call_ms:,.0f} ms missed it."
        entries = (("service", op.key),)
        return Verdict(
            name, "violated", text, op.return_ms, (), (op.id,), entries=entries, tag="missing"
        )
    return Verdict(name, "ok", "Every lookup found its order.")
