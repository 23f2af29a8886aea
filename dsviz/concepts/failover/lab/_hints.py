"""The hints of lab 03 that are made from the facts of a failing run."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def list_of_old(trace: Trace, verdict: Verdict) -> str | None:
    """Return the late reply of an earlier epoch from which a server answered a read."""
    if verdict.check != "reads are fresh":
        return None
    read = next(op for op in trace.history() if op.id == verdict.operations[-1])
    epochs = dict[str, int]()
    for event in trace.select("deliver", until=read.return_ms or 0):
        if event.data.kind == "open":
            epochs[event.data.src] = event.data.epoch
        elif event.data.kind == "log" and event.data.log == read.result:
            epoch = epochs.get(event.node or "", 0)
            if event.data.epoch < epoch:
                said = f"{event.node}, in epoch {epoch}, got a log of epoch {event.data.epoch}"
                return f"{said} at {event.time:,.0f} ms, and took it for the newest"
    return None


HINTS = (Hint("list of old", _TEXT.hint("list-of-old"), list_of_old),)
