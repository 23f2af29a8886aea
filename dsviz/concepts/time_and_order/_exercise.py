"""The goal of the exercise: the Lamport timestamps of a diagram."""

from __future__ import annotations

from collections.abc import Mapping
from numbers import Real

from dsviz.check._goals import require
from dsviz.concepts.time_and_order import checks, system


def goal(answers: Mapping[str, int]) -> str:
    """Every timestamp is right."""
    is_table = isinstance(answers, Mapping) and answers.keys() <= checks.EVENTS.keys()
    is_numbers = is_table and all(isinstance(one, Real) for one in answers.values())
    require(is_numbers, "Keep the dictionary and its keys, and give each a number without quotes.")
    hint = checks._hint(answers, system.LamportClock)
    require(not hint, hint)
    return f"All {len(checks.EVENTS)} timestamps are correct."
