"""Hints for the capstone that are made from the facts of a failing run."""

from __future__ import annotations

import re

from dsviz.check.timeline import field, timeline
from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

_NOT_A_LOG = re.compile(
    r"'(list|tuple)' object has no attribute '(saved|compact|compacted|compacted_term)'"
)
_LOG_IS_ADDED = re.compile(r"for \+: 'Log' and|concatenate \w+ \(not \"Log\"\)")


def _wrong_snapshot_term(trace: Trace, verdict: Verdict) -> str | None:
    """Find a snapshot whose term differs from that of its last entry in the same leader's log."""
    claimed = {}  # by the leader's term and the snapshot's index
    for step in timeline(trace):
        if step.sends("install_snapshot"):
            match field(step.data, "snapshot"):
                case (int(index), int(term), *_):
                    claimed[step.field("term"), index] = term
        elif step.sends("append_entries") and step.time <= (verdict.at or 0.0):
            last, actual = step.field("prev_log_index"), step.field("prev_log_term")
            if (said := claimed.get((step.field("term"), last), actual)) != actual:
                sent = f"{step.node} sent a snapshot with index {last} and term {said}"
                return f"{sent}, but entry {last} is from term {actual}"
    return None


def _log_was_replaced(trace: Trace, verdict: Verdict) -> str | None:
    """Recognize the errors of a Raft that builds a new list, which show up in other methods."""
    if verdict.check != "no errors":
        return None
    if found := _NOT_A_LOG.search(verdict.sentence):
        return f"self.log must stay a Log, but it was replaced by a {found[1]}"
    if _LOG_IS_ADDED.search(verdict.sentence):
        return "self.log must stay a Log, and adding to it would make a new list"
    return None


HINTS = (
    Hint("the log was replaced", _TEXT.hint("log-was-replaced"), _log_was_replaced),
    Hint("the snapshot's term", _TEXT.hint("snapshot-term"), _wrong_snapshot_term),
)
