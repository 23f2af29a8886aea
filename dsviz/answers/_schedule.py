"""When an interview card or a kind of question comes back: Leitner's boxes, one rule for both."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from typing import Any

RESTS = (0, 2, 4, 8, 16)  # days that an item stays in each box before it is due
#: The groups of `priority`, the most urgent first.
MISSED, DUE, NEW, RESTING = range(4)


def saved_box(name: str, answers: Mapping[str, Any]) -> tuple[int, date | None]:
    """Return an item's box (1 to 5) and since when it is there, or box 0 if it has none."""
    try:
        box, since = answers[f"{name}/box"]
        return min(max(int(box), 1), len(RESTS)), date.fromisoformat(since)
    except (KeyError, TypeError, ValueError):
        return 0, None


def rescheduled(box: int, since: date | None, went_well: bool, today: date) -> tuple[int, date]:
    """Return an item's box after an answer, and since when it is there.

    Repeating an item that is not due says nothing about remembering it, so that moves nothing up.
    """
    if not went_well:
        return 1, today
    if since and priority(box, since, today)[0] == RESTING:
        return box, since
    return min(max(box, 1) + 1, len(RESTS)), today


def priority(box: int, since: date | None, today: date) -> tuple[int, int]:
    """Return an item's group, and within that a number that is lowest for the most overdue."""
    late = (today - since).days - RESTS[box - 1] if since and box else 0
    return NEW if box == 0 else MISSED if box == 1 else DUE if late >= 0 else RESTING, -late
