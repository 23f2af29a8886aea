"""Assigns the labs of a whole run to columns, without overwriting a grade on a guess."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from dsviz.classroom._matching import Matches
from dsviz.classroom._points import NO_GRADE
from dsviz.classroom.columns import _grades_in, _unconfirmed, add_column, chosen_columns, column_of
from dsviz.classroom.platforms import MOODLE, Submitter
from dsviz.classroom.roster import WORKSHEET, Roster
from dsviz.errors import DsvizError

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
    roster: Roster, matches: Matches, owners: Owners, options: Sequence[str]
) -> dict[str, int]:
    """Return each lab's column, and add those that are missing. Raises DsvizError when in doubt."""
    labs = sorted(set(owners) - {""})
    usual = max(labs, key=lambda lab: len(owners[lab]), default="")
    if roster.platform == WORKSHEET and len(labs) > 1:
        raise DsvizError(f"{roster.path} has room for one lab; add --lab {usual}")
    chosen = chosen_columns(options, labs) if labs else {}
    # Only participant numbers prove that a worksheet and an export are of the same assignment.
    proven = not matches.groups and all(one.platform == MOODLE for one in matches.rows)
    used: dict[int, str] = {}
    for lab in labs:
        column = column_of(roster, lab, chosen.get(lab))
        if column is None:
            column = add_column(roster, lab)
        elif lab not in chosen and _grades_in(roster, column):
            if roster.platform == WORKSHEET and not proven:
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


def _is_stray(
    roster: Roster, column: int, owners: Mapping[int, object], usual: Mapping[int, object]
) -> bool:
    """Whether a lab that few students handed in would replace a grade of theirs."""
    graded = any(roster.rows[place][column].strip().lower() not in NO_GRADE for place in owners)
    return graded and 2 * len(owners) <= len(usual)
