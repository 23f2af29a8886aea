"""Lists the grades that have changed since the last command, and says why one has fallen."""

from __future__ import annotations

import json
from collections.abc import Iterable

from dsviz.classroom.record.causes import Earlier, why_lower
from dsviz.classroom.record.comparison import Status, is_lower, last_export
from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.record.standings import Comparison, Standings
from dsviz.classroom.reports.derived import Derived
from dsviz.grading.lab import rounded

_SHOWN = "cache/shown.json"


def changes(standings: Standings, derived: Derived) -> list[str]:
    """Return a line for each change, and remember today's grades for the next command."""
    earlier: dict[Pair, Earlier] = {}
    for who, lab, *rest in json.loads(derived.read(_SHOWN) or b"[]"):
        if student := standings.students.of(who):
            earlier[student, lab] = Earlier(*rest)
    # While a grade is missing, the old one is kept, to be compared with the next.
    now = earlier | {
        pair: _basis(one) for pair, one in standings.by_pair.items() if one.points is not None
    }
    rows = [(student.identities[0], lab, *one) for (student, lab), one in now.items()]
    derived.put(_SHOWN, json.dumps(sorted(rows)).encode())
    earlier |= _lowered_exports(standings, standings.comparisons, earlier)
    lines = []
    for pair, one in standings.by_pair.items():
        if pair in earlier and one.points is not None and one.points != earlier[pair].points:
            line = f"{one.student.label}, {one.lab}: {earlier[pair].points} -> {one.points}"
            is_lowered = one.points < earlier[pair].points
            lines.append(f"{line}, because {why_lower(one, earlier[pair])}" if is_lowered else line)
    return lines


def _basis(standing: Standing) -> Earlier:
    assert standing.points is not None
    counts = standing.counts
    work, penalty = (counts.work, counts.penalty) if counts else ("", 0)
    return Earlier(standing.points, standing.is_by_hand, work, penalty)


def _lowered_exports(
    standings: Standings, comparisons: Iterable[Comparison], shown: dict[Pair, Earlier]
) -> dict[Pair, Earlier]:
    """After a merge, the platform may have a grade that this copy's tables have never shown."""
    lowered = {}
    for one in comparisons:
        pair, standing = (one.student, one.sheet.lab), one.standing
        last = last_export(standings.histories[pair])
        if one.status != Status.NEW or not (last and standing and is_lower(one.grade, last.grade)):
            continue
        points = rounded(last.grade * standing.max / last.out_of)
        if pair not in shown or shown[pair].points <= (standing.points or 0):
            lowered[pair] = Earlier(points, last.is_by_hand, last.work, last.penalty)
    return lowered
