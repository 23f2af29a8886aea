"""Hints for lab 02 that are made from the facts of a failing run."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.checkpointing.lab._cluster import BARRIER
from dsviz.concepts.checkpointing.lab._properties import first_missing
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def passed_over(trace: Trace, verdict: Verdict) -> str | None:
    """Return where the operator restarted after a barrier that it never announced."""
    missing = first_missing(trace)
    if verdict.check != "goes on" or missing is None:
        return None
    barriers = {
        event.peer: event.data.offset + i
        for event in trace.select("deliver", kind="entries")
        for i, entry in enumerate(event.data.entries)
        if tuple(entry) == (BARRIER, missing[1])
    }
    starts = {event.seq for event in trace.select("start", node="op")}
    for event in trace.select("deliver", kind="fetch"):
        barrier = barriers.get(event.node)
        if event.cause in starts and barrier is not None and event.data.offset > barrier:
            said = f"op started at {event.info:,.0f} ms and read {event.node} from offset "
            return f"{said}{event.data.offset}, skipping that barrier at offset {barrier}"
    return None


HINTS = (Hint("passed over", _TEXT.hint("passed-over"), passed_over),)
