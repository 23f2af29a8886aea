"""Hints for lab E that are made from the facts of a failing run."""

from __future__ import annotations

from dsviz.content._wording import feedback_text
from dsviz.dives.sharded_store.lab._properties import counted, told_twice
from dsviz.grading.lab import Hint

_TEXT = feedback_text(__file__)

HINTS = (
    Hint("counted", _TEXT.hint("counted-members"), counted),
    Hint("told twice", _TEXT.hint("told-twice"), told_twice),
)
