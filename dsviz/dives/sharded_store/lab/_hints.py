"""Hints for capstone E that are made from the facts of a failing run."""

from __future__ import annotations

from dsviz.dives.sharded_store.lab._properties import counted, told_twice
from dsviz.grading.lab import Hint

HINTS = (
    Hint(
        "counted",
        "A majority of those members must be up. Which of them could fail together?",
        counted,
    ),
    Hint(
        "told twice",
        "A retry can put a request in the log twice. What should the second entry return?",
        told_twice,
    ),
)
