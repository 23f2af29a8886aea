"""Makes everything that an instructor gets after a class has been graded."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path
from typing import Any

from dsviz.classroom import _canvas_files, _moodle_files
from dsviz.classroom._copies import REVIEW_NOTE
from dsviz.classroom._record import Graded, Record
from dsviz.classroom.gradebook import Grade, Gradebook, Grades
from dsviz.classroom.gradescope import results_json
from dsviz.classroom.layout import Entry, overview_names
from dsviz.classroom.many import Row, final_points, is_set_by_hand
from dsviz.classroom.platforms import ANONYMOUS, GRADESCOPE, MOODLE, Submitter
from dsviz.classroom.report import class_pages
from dsviz.classroom.roster import Roster
from dsviz.classroom.spreadsheet import sheet_bytes
from dsviz.errors import DsvizError
from dsviz.grading.submission import NO_LAB

_NO_ZIP = "There is no zip of feedback for Moodle, because {}. Attach the pages in {} by hand."
_MARKS = ("student", "lab", "points", "max", "status", "reason", "file", "feedback", "late")


def annotated(entries: Sequence[Entry], rows: Sequence[Row]) -> list[Row]:
    """Return the rows with late work and copies flagged, and stray notebooks ignored."""
    graded = {row["student"] for row in rows if row["status"] == "marked"}
    result = []
    for entry, stored in zip(entries, rows, strict=True):
        row = dict(stored)
        if entry.submitter.late:
            row["late"] = "late"
        if entry.is_reference and row["status"] == "marked" and "reviewed" not in row:
            row |= {"needs_review": True, "notes": [REVIEW_NOTE, *row["notes"]]}
        if row["status"] != "marked" and row["student"] in graded and NO_LAB in row["reason"]:
            row |= {"status": "ignored", "reason": f"ignored {entry.path.name}, which {NO_LAB}"}
        result.append(row)
    return result


def review_late_work(rows: Sequence[Row], outdated: Collection[tuple[str, str]]) -> None:
    """Flag a late attempt that raises a grade without a rule, or competes with an outdated one."""
    marked = [row for row in rows if row["status"] == "marked"]
    settled = best_grades(row for row in marked if row.get("penalty", 0) is not None)
    for row in marked:
        others = settled.get(pair := (row["student"], row["lab"]), Grade(0)).points or 0
        raises = row.get("penalty", 0) is None and row["points"] > others
        if (raises or pair in outdated) and "reviewed" not in row:
            row["needs_review"] = True


def public(row: Row) -> Row:
    """Return a row without what only the record needs."""
    return {field: value for field, value in row.items() if field not in ("key", "name")}


def best_grades(rows: Iterable[Row]) -> dict[tuple[str, str], Grade]:
    """Return each student's grade in each lab. The best notebook counts."""
    attempts = defaultdict(list)
    for row in rows:
        attempts[row["student"], row["lab"]].append(row)
    grades = {}
    for pair, own in attempts.items():
        marked = [row for row in own if row["status"] == "marked"]
        # A review could raise any attempt, unless another one already has every point.
        sure = [row for row in marked if not row.get("needs_review")]
        is_open = len(sure) < len(marked) and all(row["points"] < row["max"] for row in sure)
        grades[pair] = Grade(max((row["points"] for row in marked), default=None), is_open)
    return grades


def submitters_of(entries: Iterable[Entry]) -> dict[Submitter, set[str]]:
    """Return the labs of each submitter, whose attempts may differ in whether they are late."""
    first: dict[str, Submitter] = {}
    labs = defaultdict(set)
    for entry in entries:
        labs[first.setdefault(entry.submitter.label, entry.submitter)].add(entry.lab)
    return dict(labs)


def fill_gradebook(
    gradebook: Gradebook, entries: Sequence[Entry], rows: Sequence[Row], record: Record
) -> tuple[list[str], bool]:
    """Make the files to import, and close the reviews that the roster has a grade for.

    Returns what to say, and whether every submission has its row. Call it before `Record.add`.
    """
    now, before = best_grades(rows), best_grades(one.row for one in record.results)
    earlier = {pair: grade.points for pair, grade in before.items() if not grade.needs_review}
    closed = {(row["student"], row["lab"]) for row in rows if "reviewed" in row}

    def grade(pair: tuple[str, str]) -> Grade:
        found = now.get(pair, Grade(None))
        # After a review, the roster's grade stands, even if the export is an older one.
        return Grade(found.points, found.needs_review or pair in closed, earlier.get(pair))

    grades: Grades = {
        submitter: {lab: grade((submitter.label, lab)) for lab in labs}
        for submitter, labs in submitters_of(entries).items()
    }
    filled = gradebook.fill(grades)
    for row in rows:
        pair = row["student"], row["lab"]
        if (by_hand := filled.by_hand.get(pair, row.pop("by_hand", None))) is not None:
            row["by_hand"] = by_hand
        points = filled.reviewed.get(pair)
        if points is not None and (row.pop("needs_review", False) or "reviewed" in row):
            row["reviewed"] = points
    files = [f"Gradebook to import: {record.folder / name}" for name in filled.files]
    return [*filled.lines, *(files or ["There is no new grade to import."])], filled.complete


def moodle_feedback(
    entries: Sequence[Entry], rows: Sequence[Row], record: Record, lists: Collection[Roster | None]
) -> list[str]:
    """Make the zips of feedback. Only a worksheet tells a student's number from a group's."""
    worksheet = next((one for one in lists if one and one._worksheet), None)
    if worksheet is None:
        why = "without the assignment's worksheet, a group's number could be a student's"
        from_moodle = any(entry.submitter.platform == MOODLE for entry in entries)
        return [_NO_ZIP.format(why, record.folder / "feedback")] if from_moodle else []
    try:
        participants = _moodle_files.participants_in(worksheet, entries, [*lists][-1])
    except DsvizError as error:
        return [_NO_ZIP.format(error, record.folder / "feedback")]
    zips = _moodle_files.feedback_zips(_final(entries, rows), participants, record.folder)
    return _added(zips, "Moodle", "Upload multiple feedback files in a zip", record)


def canvas_feedback(entries: Sequence[Entry], rows: Sequence[Row], record: Record) -> list[str]:
    """Make the zips of feedback for Canvas."""
    zips = _canvas_files.feedback_zips(_final(entries, rows), record.folder)
    return _added(zips, "Canvas", "Re-Upload Submissions", record)


def _added(zips: Iterable[Any], platform: str, menu: str, record: Record) -> list[str]:
    names = (record.imports.add_zip(own, f"{platform.lower()}-feedback-{lab}") for lab, own in zips)
    return [f"For {platform}'s '{menu}': {record.folder / name}" for name in names]


def _final(entries: Sequence[Entry], rows: Sequence[Row]) -> list[tuple[Submitter, Row]]:
    """Return the attempts that count. Any `rows` after those of the entries are earlier ones."""
    grades = best_grades(rows)
    return [
        (entry.submitter, row)
        for entry, row in zip(entries, rows, strict=False)
        if row["status"] == "marked"
        and grades[row["student"], row["lab"]] == Grade(row["points"])
        and "reviewed" not in row  # its page has the grader's points, not the instructor's
    ]


def without_roster(entries: Sequence[Entry]) -> list[str]:
    """Say how to get a file to import, if the submissions came from a platform."""
    platforms = {entry.submitter.platform for entry in entries} - {"", GRADESCOPE}
    if ANONYMOUS in platforms:
        return [
            "Canvas imports no grades for an anonymous assignment that has not been posted. "
            "See docs/gradebooks.md for what to do."
        ]
    return [
        f"For a file to import, add --roster with {platform}'s gradebook, which knows the "
        "assignment's points. Nothing is graded again."
        for platform in sorted(platforms)
    ]


def tables_of(results: Sequence[Graded], folder: Path) -> dict[str, bytes]:
    """Return the tables and pages of the whole term, by their names."""
    rows = [one.row for one in results]
    marks = [
        [*(row.get(name) for name in _MARKS), "review" * bool(row.get("needs_review"))]
        for row in rows
    ]
    details = json.dumps([public(row) for row in rows], indent=1, ensure_ascii=False) + "\n"
    return {
        "marks.csv": _csv([[*_MARKS, "needs_review"], *marks]),
        "marks.json": details.encode(errors="backslashreplace"),
        "grades.csv": _csv(_overview(results)),
        **class_pages(rows, folder),
    }


def gradescope_results(results: Sequence[Graded]) -> dict[str, bytes]:
    """Return a ``results.json`` for each submission of a Gradescope export."""
    return {
        f"gradescope/{one.row['name']}/results.json": results_json(one.row)
        for one in results
        if one.submitter.platform == GRADESCOPE and one.row["status"] != "ignored"
    }


def _overview(results: Sequence[Graded]) -> list[list[object]]:
    """Return a line for each student and a column for each lab. An open review has no points."""
    names = overview_names([(one.submitter, one.row["lab"]) for one in results])
    rows = [one.row | {"student": name} for one in results for name in names[one.row["student"]]]
    grades = best_grades(rows)
    points: dict[tuple[str, str], object] = {
        pair: grade.points for pair, grade in grades.items() if not grade.needs_review
    }
    points |= {(r["student"], r["lab"]): f"{final_points(r):g}" for r in rows if is_set_by_hand(r)}
    labs = sorted({lab for (_, lab), grade in grades.items() if grade.points is not None})
    students = dict.fromkeys(row["student"] for row in rows)
    return [
        ["student", *labs],
        *([student, *(points.get((student, lab)) for lab in labs)] for student in students),
    ]


def _csv(rows: Iterable[Sequence[object]]) -> bytes:
    cells = (["" if cell is None else str(cell) for cell in row] for row in rows)
    return sheet_bytes(cells, bom=False)


def remarks(entries: Sequence[Entry], rows: Sequence[Row], term: Sequence[Graded]) -> list[str]:
    """Return what to say about late work and about students with the same name."""
    submitters = list(dict.fromkeys(entry.submitter for entry in entries))
    # The best attempt counts, and of two equal ones the one that was on time.
    ranked = sorted(rows, key=lambda row: (row["points"] or 0, not row.get("late")))
    counting = {(row["student"], row["lab"]): row for row in ranked}
    unpunished = (row for row in counting.values() if row.get("penalty", 0) == 0)
    is_late = {row["student"] for row in unpunished if row.get("late")}
    late = list(dict.fromkeys(one.label for one in submitters if one.label in is_late))
    apart = [one.label for one in submitters if not one.platform and "/" in one.label]
    names = overview_names([(one.submitter, one.row["lab"]) for one in term])
    labels = {one.submitter.label for one in term if one.submitter.platform == MOODLE}
    lines = [
        f"{row['student']}, {row['lab']}: {note}."
        for row in rows
        if row.get("penalty") or ("penalty" in row and row.get("needs_review"))
        for note in row["notes"][row["notes"][0] == REVIEW_NOTE :][:1]
    ]
    if late:
        lines.append(f"Late, with no penalty applied: {', '.join(late)}.")
    if apart:
        lines.append(f"Same name in different sections, kept apart: {', '.join(apart)}.")
    if len({names[label][0] for label in labels}) < len(labels):
        lines.append(
            "grades.csv joins Moodle's assignments by name, so use it only as an overview."
        )
    return lines
