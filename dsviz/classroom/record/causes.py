"""Says why a grade is lower than it was."""

from __future__ import annotations

from typing import NamedTuple

from dsviz.classroom.record.decisions import short
from dsviz.classroom.record.scoring import Standing, State


class Earlier(NamedTuple):
    """What a grade has rested on. An earlier release has not kept the work and the penalty."""

    points: float
    is_by_hand: bool = False
    work: str = ""
    penalty: float = 0


def why_lower(standing: Standing, earlier: Earlier) -> str:
    """Return the cause as a clause."""
    if standing.state == State.ON_PLATFORM:
        return "it was set on the platform"
    if standing.decision:
        return str(standing.decision)
    if earlier.is_by_hand:
        return "the points that were set by hand no longer apply"
    same = next((one for one in standing.attempts if one.work == earlier.work), None)
    scored = same if earlier.work else standing.counts
    if scored is None:
        return "the attempt that counted is now somebody else's, or is missing"
    if scored.is_void:
        return f"attempt {short(scored.work)} is void"
    if any(one.work == scored.work for one in standing.under_review):
        return f"attempt {short(scored.work)} needs a review"
    if scored.points is None:
        return f"attempt {short(scored.work)} has no grade: {scored.problem}"
    if scored.penalty > earlier.penalty:
        return f"this course's dates and late rule apply. {scored.late_note}"
    if not earlier.work and any(one.is_void for one in standing.attempts):
        return "a better attempt is void"
    return f"the lab as it is now gives attempt {short(scored.work)} {scored.earned} points"
