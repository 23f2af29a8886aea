"""Assigns the labs of a whole run to columns, without overwriting a grade on a guess."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from dsviz.classroom._imports import Given, key_of
from dsviz.classroom._matching import Matches
from dsviz.classroom._points import NO_GRADE, as_number
from dsviz.classroom.columns import (
    _grades_in,
    _unconfirmed,
    add_column,
    by_lab,
    column_of,
    maximum_of,
)
from dsviz.classroom.platforms import CANVAS, MOODLE, Submitter
from dsviz.classroom.roster import WORKSHEET, Roster
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_named

Owners = dict[str, dict[int, list[Submitter]]]  # by lab and row


def owners_of(matches: Matches, labs: Mapping[Submitter, Iterable[str]]) -> Owners:
    """Return whose grade belongs in each row, given the labs of each submitter."""
    owners: Owners = {}
    for submitter, places in matches.rows.items():
        for lab in labs[submitter]:
            for place in dict.fromkeys(places):
                owners.setdefault(lab, {}).setdefault(place, []).append(submitter)
    return owners


def target_columns(
    roster: Roster,
    matches: Matches,
    owners: Owners,
    options: Sequence[str],
    given: Mapping[str, Given],
) -> dict[str, int]:
    """Return each lab's column, and add those that are missing. Raises DsvizError when in doubt."""
    labs = sorted(set(owners) - {""})
    usual = max(labs, key=lambda lab: len(owners[lab]), default="")
    if roster.platform == WORKSHEET and len(labs) > 1:
        raise DsvizError(f"{roster.path} has room for one lab; add --lab {usual}")
    chosen = by_lab("--column", options, labs) if labs else {}
    # Only participant numbers prove that a worksheet and an export are of the same assignment.
    proven = not matches.groups and all(one.platform == MOODLE for one in matches.rows)
    used: dict[int, str] = {}
    for lab in labs:
        # A column that an earlier run has filled for these students needs no second confirmation.
        earlier = (given.get(key_of(lab, roster.name(place))) for place in roster.students)
        known = next((one.heading for one in earlier if one and one.heading in roster.head), None)
        column = column_of(roster, lab, chosen.get(lab, known))
        if column is None:
            column = add_column(roster, lab)
        elif lab not in chosen and _grades_in(roster, column):
            if roster.platform == WORKSHEET and not (proven or known):
                raise _unconfirmed(roster, lab, column, "already has grades")
            if _is_stray(roster, column, owners[lab], owners[usual]):
                doubt = (
                    f"already has grades, and the few notebooks of {lab} may have been handed in "
                    f"by mistake. To skip them, add --lab {usual}"
                )
                raise _unconfirmed(roster, lab, column, doubt)
        if used.setdefault(column, lab) != lab:
            raise DsvizError(f"{used[column]} and {lab} need different columns; use --column")
    return {lab: column for column, lab in used.items()}


def maxima_of(
    roster: Roster, columns: Mapping[str, int], options: Sequence[str]
) -> dict[str, float]:
    """Return what each lab's column is out of. Raises DsvizError instead of guessing."""
    chosen, maxima = by_lab("--max-points", options, list(columns)) if columns else {}, {}
    for lab, column in columns.items():
        heading, stated = roster.head[column], maximum_of(roster, column, roster.students[0])
        wanted = as_number(chosen.get(lab, ""), thousands=False)
        if lab in chosen and not wanted:
            raise DsvizError(f"--max-points {chosen[lab]} must be a number above 0")
        if stated and wanted and stated != wanted:
            raise DsvizError(f"{heading!r} is worth {stated:g} points; leave out --max-points")
        # We have made a column of that name, and Canvas is told what it is worth.
        is_ours = heading == lab and roster.platform in ("", CANVAS)
        maxima[lab] = stated or wanted or lab_named(lab).worth * is_ours
        if not maxima[lab]:
            raise DsvizError(
                f"{roster.path} does not say how many points {heading!r} is worth; add "
                f"--max-points {lab}=NUMBER"
            )
    return maxima


def _is_stray(
    roster: Roster, column: int, owners: Mapping[int, object], usual: Mapping[int, object]
) -> bool:
    """Whether a lab that few students handed in would replace a grade of theirs."""
    graded = any(roster.rows[place][column].strip().lower() not in NO_GRADE for place in owners)
    return graded and 2 * len(owners) <= len(usual)
