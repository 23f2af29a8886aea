"""The goal of the exercise: the Lamport timestamps of a diagram."""

from __future__ import annotations

from collections.abc import Mapping

from dsviz.check._goals import require
from dsviz.concepts.time_and_order import checks, system


def goal(answers: Mapping[str, int]) -> str:
    """Every timestamp is right."""
    hint = checks._hint(answers, system.LamportClock)
    require(not hint, hint)
    return f"All {len(checks.EVENTS)} timestamps are correct."
