"""Hints for the lab's violations. They state only what the failing run itself shows."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def _nothing(trace: Trace, verdict: Verdict) -> str:
    """The verdict says it all."""
    return ""


def _who_appended(trace: Trace, verdict: Verdict) -> str:
    """Name the desk whose event it was: the last one that the store has added by then."""
    added = next(row for row in trace.select("log", "store") if _said(row, verdict))
    append = trace.event(added.cause)
    return f"{append.peer} sent that “append” at {append.info:,.0f} ms"


def _said(row: Any, verdict: Verdict) -> bool:
    what, order, _ = row.data.split()
    return verdict.sentence.startswith(f"{order} was {what} at {row.time:,.0f} ms")


def _mailed_again(trace: Trace, verdict: Verdict) -> str | None:
    """Say that the mailer restarted with nothing on its disk; None if that did not happen."""
    starts = trace.select("start", "mailer")
    if len(starts) < 2 or verdict.check != "one mail for each order":
        return None
    began = starts[-1].time
    wrote, synced = (trace.select(what, "mailer", until=began) for what in ("write", "synced"))
    if synced:
        return None
    unsynced = ": what it had written was not synced" if wrote else ""
    return f"mailer started at {began:,.0f} ms, and found nothing on its disk{unsynced}"


def _hint(words: str, advice: str, facts: Callable[[Trace, Verdict], str | None]) -> Hint:
    return Hint(words, advice, lambda run, v: facts(run, v) if words in v.sentence else None)


HINTS = (
    _hint("seats were free", _TEXT.hint("refused-with-free-seats"), _nothing),
    _hint("lower number", _TEXT.hint("lowest-free-seat"), _nothing),
    _hint("already had its answer", _TEXT.hint("answer-changed"), _who_appended),
    _hint("although it was", _TEXT.hint("illegal-transition"), _who_appended),
    _hint("was told", _TEXT.hint("deciding-event"), _nothing),
    _hint(" and at ", _TEXT.hint("and-at"), _nothing),
    _hint("that it was paid", _TEXT.hint("paid-hold-expired"), _nothing),
    _hint("and got its money back", _TEXT.hint("and-got-money-back"), _nothing),
    _hint("when it had", _TEXT.hint("wrong-seat-in-email"), _nothing),
    _hint("never had a seat", _TEXT.hint("email-without-seat"), _nothing),
    _hint("and again at", _TEXT.hint("and-again-at"), _mailed_again),
)
