"""The hints of lab B that depend on the failing run."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.dives.replicated_database.lab._step_properties import ALL_ANSWERED
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def _stalls_without_faults(trace: Trace, verdict: Verdict) -> str | None:
    stalls = verdict.check == ALL_ANSWERED and "never" in verdict.sentence and not trace.faults
    return "the request got stuck even without a fault" if stalls else None


HINTS = (
    Hint(
        "a request stalls without faults",
        _TEXT.hint("request-stalls-without-faults"),
        _stalls_without_faults,
    ),
)
