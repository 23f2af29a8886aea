"""Describes the reviews of the platform's grades, each with the commands that close it."""

from __future__ import annotations

import shlex
from collections import defaultdict
from collections.abc import Iterator

from dsviz.classroom.platforms.roster import WORKSHEET
from dsviz.classroom.record.comparison import Dispute
from dsviz.classroom.record.history import Review
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.values import EMPTY, shown

_MOST_LISTED = 5  # of one lab and kind; `settle` lists the others
_FRESH = "and pass a fresh roster"


def by_kind(standings: Standings) -> dict[tuple[str, Review], list[Standing]]:
    """Return the open reviews of the platform's grades, by lab and kind."""
    found = defaultdict(list)
    for standing in standings.by_pair.values():
        if standing.dispute:
            found[standing.lab, standing.dispute.kind].append(standing)
    return dict(sorted(found.items()))


def disputes(standings: Standings) -> Iterator[str]:
    """Yield the lines for the end of a command's output."""
    for (lab, kind), own in by_kind(standings).items():
        for standing in own[:_MOST_LISTED]:
            assert standing.dispute is not None
            yield f"Review {standing.student.label} ({lab}): {standing.dispute.reason}."
            yield from (f"    {line}" for line in _choices(standing, standing.dispute))
        if len(own) > 1:
            settle = f"python -m dsviz settle {lab} {kind}"
            yield f"{lab} has {len(own)} reviews of this kind. To list and close them all: {settle}"


def decide_command(name: str, lab: str) -> str:
    """Return the beginning of a command about one student or group."""
    return f"python -m dsviz decide {shlex.join(filter(None, (name, lab)))}"


def _choices(standing: Standing, dispute: Dispute) -> Iterator[str]:
    command = decide_command(standing.student.label, standing.lab)
    theirs, ours = (
        "none" if one == EMPTY else shown(one) for one in (dispute.value, dispute.record)
    )
    if dispute.kind == Review.LOCKED:
        yield f"Type {shown(dispute.record, dispute.sheet.decimal)} into that cell, {_FRESH}."
        if dispute.sheet.platform == WORKSHEET:
            yield f"Or clear 'Overridden' or 'Locked' in Moodle's gradebook, {_FRESH}."
    elif dispute.kind == Review.NOT_CLEARED:
        yield f"Clear that cell, {_FRESH}. To give points instead: {command} --points N"
    else:
        yield f"To keep the record's grade ({ours}): {command} --keep-record"
    if dispute.kind == Review.LOST_EXTENSION:
        yield f"To grant the extension here: {command} --extend DATE"
    elif dispute.kind == Review.LOST_FACT:
        yield f"Or restore graded/facts from a copy, or decide again: {command} --points N"
    else:
        yield f"To keep the platform's grade ({theirs}): {command} --keep-platform"
    if dispute.kind in (Review.OLD_ROSTER, Review.TWO_ROSTERS):
        yield "If you are not sure which is current, export the gradebook again, and pass that."
