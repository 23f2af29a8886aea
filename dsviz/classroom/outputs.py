"""Writes everything that an instructor gets after a class has been graded."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

from dsviz.classroom import _moodle_files
from dsviz.classroom.gradebook import Filled, Grades, _check, fill
from dsviz.classroom.gradescope import write_results
from dsviz.classroom.layout import Entry, overview_names
from dsviz.classroom.many import Row, results_name, write_csv, write_grades
from dsviz.classroom.platforms import GRADESCOPE, MOODLE, Submitter
from dsviz.classroom.report import write_report
from dsviz.classroom.roster import Roster
from dsviz.classroom.uploads import _GROUP_NAME, write_uploads
from dsviz.grading.submission import NO_LAB

GRADEBOOK = "gradebook.csv"


def annotated(entries: Sequence[Entry], rows: Sequence[Row]) -> list[Row]:
    """Return the rows with late work flagged, and stray notebooks beside a graded one ignored."""
    graded = {row["student"] for row in rows if row["status"] == "marked"}
    result = []
    for entry, stored in zip(entries, rows, strict=True):
        row = {key: value for key, value in stored.items() if key != "key"}
        if entry.submitter.late:
            row["late"] = "late"
        if row["status"] != "marked" and row["student"] in graded and NO_LAB in row["reason"]:
            row |= {"status": "ignored", "reason": f"ignored {entry.path.name}, which {NO_LAB}"}
        result.append(row)
    return result


def write_outputs(
    entries: Sequence[Entry],
    rows: Sequence[Row],
    out: Path,
    roster: Roster | None = None,
    columns: Sequence[str] = (),
    groups: Roster | None = None,
) -> Filled:
    """Write the tables, the report and the files for platforms, and return what to say of them."""
    out.mkdir(parents=True, exist_ok=True)
    write_csv(rows, out / "marks.csv")
    text = json.dumps(rows, indent=1, ensure_ascii=False)
    (out / "marks.json").write_text(text + "\n", encoding="utf-8", errors="backslashreplace")
    names = overview_names(entries)
    by_person = [row | {"student": name} for row in rows for name in names[row["student"]]]
    write_grades(by_person, out / "grades.csv")
    for entry, row in zip(entries, rows, strict=True):
        if entry.submitter.platform == GRADESCOPE and row["status"] != "ignored":
            write_results(row, out / "gradescope" / results_name(row["file"]) / "results.json")
    lines = [*_remarks(entries, names), f"Class report: {write_report(rows, out)}"]
    grades = _grades(entries, rows)
    _moodle_files.remove_outdated(out / GRADEBOOK)
    lines += _moodle_feedback(entries, rows, out, roster, groups)
    if roster is None:
        return Filled([*lines, *write_uploads(grades, out)], True)
    (out / GRADEBOOK).unlink(missing_ok=True)  # an error must not leave an outdated one to import
    filled = fill(roster, grades, out / GRADEBOOK, columns, groups)
    return filled._replace(lines=[*lines, *filled.lines])


def _moodle_feedback(
    entries: Sequence[Entry],
    rows: Sequence[Row],
    out: Path,
    roster: Roster | None,
    groups: Roster | None,
) -> list[str]:
    """Only a worksheet tells a student's number from a group's."""
    worksheet = next((one for one in (roster, groups) if one and one._worksheet), None)
    if worksheet:
        participants = _moodle_files.participants_in(worksheet, entries, groups)
        return list(_moodle_files.write_feedback(entries, rows, participants, out))
    participants = _moodle_files.participants_of(entries)
    if groups or any(_GROUP_NAME.search(one.people[0].name) for one in participants):
        return []
    lines = list(_moodle_files.write_feedback(entries, rows, participants, out))
    warning = "  For a group assignment, do not upload that: grade with its worksheet as --roster."
    return lines and [*lines, warning]


def _check_roster(
    entries: Sequence[Entry],
    out: Path,
    roster: Roster,
    columns: Sequence[str],
    groups: Roster | None,
) -> None:
    """Raise DsvizError, before anything is graded, if the roster could not be filled in."""
    (out / GRADEBOOK).unlink(missing_ok=True)  # an error must not leave an outdated one to import
    rows = [{"student": one.submitter.label, "lab": one.lab, "points": None} for one in entries]
    _check(roster, _grades(entries, rows), columns, groups)


def _remarks(entries: Sequence[Entry], names: dict[str, list[str]]) -> list[str]:
    submitters = list(dict.fromkeys(entry.submitter for entry in entries))
    late = [one.label for one in submitters if one.late]
    apart = [one.label for one in submitters if not one.platform and "/" in one.label]
    moodle = [names[one.label][0] for one in submitters if one.platform == MOODLE]
    lines = []
    if late:
        lines.append(f"Late, with no penalty applied: {', '.join(late)}.")
    if apart:
        lines.append(f"Same name in different sections, kept apart: {', '.join(apart)}.")
    if len(set(moodle)) < len(moodle):
        lines.append(
            "grades.csv joins Moodle's assignments by name, so use it only as an overview."
        )
    return lines


def _grades(entries: Sequence[Entry], rows: Sequence[Row]) -> Grades:
    first: dict[str, Submitter] = {}  # attempts by one student differ in whether they are late
    grades: dict[Submitter, dict[str, int | None]] = {}
    for entry, row in zip(entries, rows, strict=True):
        own = grades.setdefault(first.setdefault(row["student"], entry.submitter), {})
        known = [points for points in (own.get(row["lab"]), row["points"]) if points is not None]
        own[row["lab"]] = max(known, default=None)
    return grades
