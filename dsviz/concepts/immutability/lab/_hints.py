"""Hints for the exceptions that are typical of lab 01."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def _for_error(name: str, words: tuple[str, ...], fact: str, advice: str) -> Hint:
    """Return a hint for an exception whose report, which quotes the line, has all these words."""

    def tell(trace: Trace, verdict: Verdict) -> str | None:
        fits = verdict.check == "no errors" and all(word in verdict.sentence for word in words)
        return fact if fits else None

    return Hint(name, advice, tell)


HINTS = (
    _for_error(
        "no time of replacement",
        ("KeyError", "replaced_at["),
        "no time of replacement was recorded for that version",
        _TEXT.hint("no-time-of-replacement"),
    ),
    _for_error(
        "no pending write",
        ("'NoneType' object has no attribute", "self.request"),
        "no write was pending",
        _TEXT.hint("no-pending-write"),
    ),
)
