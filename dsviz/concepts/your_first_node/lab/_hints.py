"""Explains the two exceptions that a beginner's client is most likely to raise."""

from __future__ import annotations

from collections.abc import Callable

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def _key_error_after_reply(what: str, facts: str) -> Callable[[Trace, Verdict], str | None]:
    """Recognize a KeyError in the client, on an event of this kind, for a confirmed sale."""

    def tell(trace: Trace, verdict: Verdict) -> str | None:
        if verdict.check != "no errors" or "KeyError" not in verdict.sentence:
            return None
        cause = trace.event(verdict.events[0]).cause
        replies = trace.select("deliver", "client", "added", until=verdict.at or 0.0)
        earlier = (getattr(one.data, "request_id", None) for one in replies if one.seq != cause)
        confirmed = any(f"KeyError: {id!r}" in verdict.sentence for id in earlier)
        return facts if confirmed and cause >= 0 and trace.event(cause).what == what else None

    return tell


HINTS = (
    Hint(
        "timer after reply",
        _TEXT.hint("timer-after-reply"),
        _key_error_after_reply("timer", "a timer fired for a sale that was already confirmed"),
    ),
    Hint(
        "second reply",
        _TEXT.hint("second-reply"),
        _key_error_after_reply("deliver", "a second reply arrived for a confirmed sale"),
    ),
)
