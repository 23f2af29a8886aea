"""Fills the grades into a roster, and says what could not be filled in."""

from __future__ import annotations

import copy
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from dsviz.classroom._changes import describe_changes
from dsviz.classroom._matching import group_advice, match
from dsviz.classroom._moodle_files import OVERRIDES, write_new_grades
from dsviz.classroom._moodle_upload import MoodleUpload
from dsviz.classroom._points import as_number
from dsviz.classroom._targets import owners_of, target_columns
from dsviz.classroom.columns import (
    maximum_of,
)
from dsviz.classroom.platforms import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE, Submitter
from dsviz.classroom.roster import Roster
from dsviz.classroom.spreadsheet import write_sheet
from dsviz.errors import DsvizError
from dsviz.grading.lab import all_labs

#: Each submitter's best points in each lab, or None without a grade. An unknown lab is "".
Grades = Mapping[Submitter, Mapping[str, int | None]]


class Filled(NamedTuple):
    """What to tell the instructor, and whether every submission has reached the gradebook."""

    lines: list[str]
    complete: bool


def fill(
    roster: Roster,
    grades: Grades,
    path: Path,
    columns: Sequence[str] = (),
    groups: Roster | None = None,
) -> Filled:
    """Write the roster to `path` with the grades filled in. Other cells keep their values.

    `groups` lists the members of each group. Raises DsvizError when it is unclear which column a
    lab belongs in.
    """
    matches = match(roster, list(grades), groups)
    owners = owners_of(matches, grades)
    first_new = len(roster.head) - (roster.platform == BRIGHTSPACE)
    targets = target_columns(roster, matches, owners, columns)
    lines, unmatched = [roster.note] if roster.note else [], list(matches.unmatched)
    upload = MoodleUpload(roster)
    changed: dict[str, list[int]] = {}
    for lab, column in targets.items():
        points: dict[int, int | None] = {}
        for place, found in owners[lab].items():
            labels = " and ".join(submitter.label for submitter in found)
            if len(found) > 1:
                unmatched.append(f"{labels}: each matches {roster.name(place)} for {lab}")
            elif reason := _why_locked(roster, column, place, upload):
                unmatched.append(f"{labels}: {reason}")
            else:
                points[place] = grades[found[0]][lab]
        before = {place: _grade(roster, column, place) for place in points}
        lines += _fill_column(roster, column, lab, points, new=column >= first_new)
        changed[lab] = [p for p in points if _grade(roster, column, p) != before[p]]
        lines += upload.advice(changed[lab])
        lines += upload.drafts(p for p in points if points[p] is not None)
        present = {*owners[lab], *owners.get("", ())}
        if absent := [place for place in roster.students if place not in present]:
            lines.append(f"  No matching submission: {'; '.join(map(roster.name, absent))}.")
    paths = [path]
    if roster.platform == MOODLE:
        paths = write_new_grades(roster, path, targets, changed)
        lines.append(OVERRIDES)
    else:
        _write(roster, path, list(targets.values()))
    if unmatched:
        lines += ["These submissions are not in the gradebook:", *(f"  {u}" for u in unmatched)]
    if matches.other_names and groups is None:
        lines.append(group_advice(list(grades)))
    if any(place in upload.locked for own in owners.values() for place in own):
        lines.append(
            "In Moodle's gradebook, clear 'Overridden' or 'Locked' for those grades. "
            "Then download the worksheet, and grade again."
        )
    lines[:0] = [f"Gradebook to import: {one}" for one in paths]
    return Filled(lines, not (unmatched or upload.misses_some))


def _check(roster: Roster, grades: Grades, columns: Sequence[str], groups: Roster | None) -> None:
    """Raise what `fill` would raise, or an error if the roster is not for these submissions."""
    matches = match(roster, list(grades), groups)
    if len(matches.rows) <= matches.other_names:
        advice = group_advice(list(grades)) if groups is None else ""
        raise DsvizError(
            f"{roster.path} does not fit these submissions ({matches.unmatched[0]}). "
            f"{advice}{' ' * bool(advice)}To grade without a gradebook, leave out --roster"
        )
    target_columns(copy.deepcopy(roster), matches, owners_of(matches, grades), columns)


def _grade(roster: Roster, column: int, place: int) -> float | None:
    return as_number(roster.rows[place][column], thousands=False)


def _why_locked(roster: Roster, column: int, place: int, upload: MoodleUpload) -> str:
    """Say why the platform would ignore a grade in this cell, or return ""."""
    if roster.platform == CANVAS and roster.rows[place][column].strip() == "N/A":
        return f"Canvas takes no grade for {roster.name(place)} in this assignment (N/A)"
    if place in upload.locked:
        return f"the grade of {roster.name(place)} is locked or overridden in Moodle"
    return ""


def _fill_column(
    roster: Roster, column: int, lab: str, points: Mapping[int, int | None], new: bool
) -> list[str]:
    most = all_labs()[lab].points
    separator = "," if _has_decimal_commas(roster) else "."
    scales: set[float | None] = set()
    excused = []
    changes: dict[tuple[str, str], list[str]] = defaultdict(list)
    for place, got in points.items():
        old = roster.rows[place][column].strip()
        if got is None:
            continue
        if old.upper() == "EX":
            excused.append(roster.name(place))
            continue
        maximum = maximum_of(roster, column, place)
        grade = f"{round(got * (maximum or most) / most, 2):g}".replace(".", separator)
        roster.rows[place][column] = grade
        scales.add(maximum)
        changes[old, grade].append(roster.name(place))
    said = f"{lab}: {sum(map(len, changes.values()))} of {len(roster.students)} grades filled in, "
    said += f"in the {'new ' * new}column {roster.head[column]!r}"
    said += "".join(f", scaled to {one:g} points" for one in sorted(filter(None, scales - {most})))
    lines = [f"{said}."]
    if new and roster.platform:
        lines[0] += " To use an existing column, add --column."
    elif None in scales and not new:
        lines[0] += f" The roster gives no maximum for it, so the grades are out of {most}."
    lines += describe_changes(changes)
    return lines + ([f"  Left as excused: {'; '.join(excused)}."] if excused else [])


def _has_decimal_commas(roster: Roster) -> bool:
    return bool(roster.platform) and any(
        re.fullmatch(r"\d+,\d\d?", cell) for row in roster.rows for cell in row
    )


def _write(roster: Roster, path: Path, filled: Sequence[int]) -> None:
    """Write the roster in the form that its platform imports."""
    accepted = {"": roster.separator, CANVAS: ",;"}.get(roster.platform, ",")
    separator = roster.separator if roster.separator in accepted else ","
    rows = [roster.head, *roster.rows]
    if roster.platform == BRIGHTSPACE:  # it asks for no names, email addresses or derived grades
        # Its ids and its end-of-line indicator begin with "#", whatever their headings are.
        marked = [i for i, cell in enumerate(rows[1]) if cell.startswith("#")]
        ids = [i for name in ("OrgDefinedId", "Username") if (i := roster.column(name)) is not None]
        kept = sorted({*marked, *ids, *filled, len(roster.head) - 1})
        if kept[0] not in filled:  # without an id, the names are all that tells the rows apart
            rows = [[row[i] for i in kept] for row in rows]
    # Canvas compares this first heading exactly, so nothing may come before it.
    bom = not (roster.platform == CANVAS and roster.head[0] == "LastName")
    write_sheet(path, rows, separator, quote_all=roster.platform == BLACKBOARD, bom=bom)
