"""Writes the tables of the whole term, and the files that belong to each attempt."""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from functools import partial
from typing import Any

from dsviz.classroom.platforms.gradescope import results_json
from dsviz.classroom.platforms.spreadsheet import sheet_bytes
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.names import GRADESCOPE
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.scoring import Scored, State
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.values import EXCUSED
from dsviz.classroom.reports.derived import Derived
from dsviz.classroom.reports.views import Pages, distinct_attempts, row_of, version_of
from dsviz.grading.lab import rounded

_MARKS = ("student", "lab", "points", "max", "status", "reason", "file", "feedback", "late")
Rows = Sequence[tuple[dict[str, Any], Scored]]


def write_tables(standings: Standings, policy: Policy, pages: Pages, derived: Derived) -> None:
    """Write ``grades.csv``, ``marks.csv`` and ``marks.json``, and each attempt's feedback."""
    derived.put("grades.csv", _csv(overview(standings)))
    rows, versions = [], []
    for name, standing, scored in distinct_attempts(standings):
        row, version = row_of(name, standing, scored), version_of(scored)
        rows.append((row, scored))
        versions.append((version, scored.result.details if scored.result else ""))
        if row["feedback"]:
            derived.ensure(row["feedback"], version, partial(_page, pages, scored))
        is_known = row["lab"] in policy.labs or row["status"] == "not graded"
        if scored.attempt.platform == GRADESCOPE and row["status"] != "ignored" and is_known:
            make = partial(_gradescope, pages, row, scored)
            derived.ensure(f"gradescope/{name}/results.json", digest(version, row), make)
    derived.put("marks.csv", _csv(_marks(rows)))
    key = digest([row for row, _ in rows], versions)
    derived.ensure("marks.json", key, partial(marks_json, rows, pages))


def _page(pages: Pages, scored: Scored) -> bytes:
    return pages.html(scored).encode(errors="backslashreplace")


def _gradescope(pages: Pages, row: dict[str, Any], scored: Scored) -> bytes:
    return results_json(row | pages.details(scored))


def marks_json(rows: Rows, pages: Pages) -> bytes:
    """Return the rows with their checks, one on each line."""
    content = bytearray(b"[")
    for number, (row, scored) in enumerate(rows):
        line = json.dumps(row | pages.details(scored))  # in ASCII, which any console can print
        content += b",\n" if number else b"\n"
        content += line.encode()
    return bytes(content + b"\n]\n")


def _marks(rows: Rows) -> Iterable[Sequence[object]]:
    yield [*_MARKS, "needs_review"]
    for row, _ in rows:
        yield [*map(row.get, _MARKS), "review" if row.get("needs_review") else ""]


def overview(standings: Standings) -> list[list[object]]:
    """Return a line for each student and a column for each lab, below the labs' maxima."""
    maxima = {one.lab: one.max for one in standings.by_pair.values() if one.lab and one.max}
    labs = sorted(maxima)
    excused = {
        (one.student, one.sheet.lab) for one in standings.comparisons if one.column.value == EXCUSED
    }
    lines: list[list[object]] = [
        ["student", "name", "id", "section", *labs, "total", "open"],
        ["Points possible", "", "", "", *map(maxima.get, labs), rounded(sum(maxima.values())), ""],
    ]
    for student in standings.students.all:
        own = [standings.by_pair.get((student, lab)) for lab in labs]
        points = [one and (one.provisional if one.dispute else one.points) for one in own]
        cells = [
            EXCUSED if (student, lab) in excused else got
            for lab, got in zip(labs, points, strict=True)
        ]
        total = rounded(sum(cell for cell in cells if isinstance(cell, int | float)))
        is_open = [one.lab for one in own if one and one.state in (State.REVIEW, State.NOT_GRADED)]
        who = student.label, student.name, student.id, student.section
        lines.append([*who, *cells, total, " ".join(is_open)])
    return lines


def _csv(rows: Iterable[Sequence[object]]) -> bytes:
    cells = (["" if cell is None else str(cell) for cell in row] for row in rows)
    return sheet_bytes(cells, bom=False)
