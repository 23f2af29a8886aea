"""``nbgrader export``: the standings of the term's record, in nbgrader's table."""

from __future__ import annotations

import csv
import io
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook, Student
from nbgrader.plugins import ExportPlugin

from dsviz._files import record_output, write_output
from dsviz.classroom.course.folder import CourseError
from dsviz.classroom.nbgrader.connection import (
    collect_submitted,
    opened_record,
    places_of,
    standings_by_account,
)
from dsviz.classroom.nbgrader.copies import in_utc
from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.spreadsheet import as_text
from dsviz.classroom.record.decisions import AdjustPoints
from dsviz.classroom.record.scoring import WAITING, Standing, State
from dsviz.errors import DsvizError

# nbgrader's own. Its exporter cannot leave a score out, and does not quote a comma in a name.
_COLUMNS = (
    "assignment", "duedate", "timestamp", "student_id", "last_name", "first_name", "email",
    "raw_score", "late_submission_penalty", "score", "max_score",
)  # fmt: skip


class FinalGrades(ExportPlugin):  # type: ignore[misc]
    """Writes nbgrader's CSV file. If a score is not final, the exit status is 1."""

    def export(self, gradebook: Gradebook) -> None:
        """Write the file, and name each student whose score may still change."""
        path, coursedir = Path(self.to or "grades.csv"), self.parent.coursedir
        labs = [one for one in gradebook.assignments if _is_chosen(one.name, self.assignment)]
        root = places_of(coursedir).submitted
        # The gradebook lacks a student who has never been graded.
        folders = [one for lab in labs for one in sorted(root.glob(f"[!.]*/{lab.name}"))]
        students = {one.id: one for one in gradebook.students}
        for id in sorted({one.parent.name for one in folders} - students.keys()):
            students[id] = Student(id=id)
        chosen = [id for id in students if _is_chosen(id, self.student)]
        try:
            with opened_record(coursedir, self.config) as record:
                collect_submitted(record, root, folders)
                record.remember_times()
                standings = standings_by_account(record, chosen, [one.name for one in labs])
                rows = [
                    _row(record, lab, students[id], standings.get((id, lab.name)))
                    for lab in labs
                    for id in chosen
                ]
            self._write(path, rows)
        except (DsvizError, CourseError) as error:
            self.parent.fail("Nothing was exported: %s", error)
        except OSError as error:
            self.parent.fail("Could not write %s: %s.", error.filename or path, error.strerror)
        problems = record.trouble()
        problems += filter(None, (_why_open(id, one) for (id, _), one in standings.items()))
        for mistake in record.standings().deadlines.mistakes:
            self.log.warning("%s.", mistake)
        for problem in problems:
            self.log.error("%s", problem)
        if problems:
            self.parent.fail("All other scores in %s are final.", path)

    def _write(self, path: Path, rows: list[list[object]]) -> None:
        self.log.info("Exporting grades to %s", path)
        text = io.StringIO()
        csv.writer(text, lineterminator="\n").writerows([_COLUMNS, *rows])
        content = text.getvalue().encode(errors="backslashreplace")
        if path.is_file() and path.read_bytes() == content:  # such as an earlier release's
            record_output(path)
        write_output(path, content)


def _is_chosen(name: str, chosen: list[Any]) -> bool:
    return not chosen or name in map(str, chosen)


def _why_open(student: str, standing: Standing) -> str:
    lab = standing.lab
    if standing.state == State.REVIEW and standing.under_review:
        why = (
            f"an attempt needs a review. {standing.reason}. To accept it, run `nbgrader autograde "
            f"{lab}`, set any points in the formgrader, and clear the flag. For other choices, see "
            "`python -m dsviz decide --help`"
        )
    elif standing.state == State.REVIEW:
        why = f"{standing.reason}. Settle it with `python -m dsviz decide`"
    elif standing.state == State.NOT_GRADED and standing.reason == WAITING:
        why = (
            "a submission has not been graded, or the lab has changed since. Run `nbgrader "
            f"autograde {lab}`"
        )
    elif standing.state == State.NOT_GRADED:
        why = f"a submission has not been graded: {standing.reason}"
    else:
        return ""
    if standing.points is None:
        return f"{student} has no score for {lab}: {why}."
    return f"{student} has an earlier attempt's score for {lab}: {why}."


def _row(record: Record, lab: Any, student: Any, standing: Standing | None) -> list[object]:
    counts, term = standing.counts if standing else None, record.course and record.course.term
    scores: tuple[float | None, ...] = (0.0, 0.0, 0.0)
    if standing and standing.points is None and standing.state != State.VOID:
        scores = (None, None, None)
    elif standing and standing.points is not None:
        penalty = counts.penalty if counts else 0
        if standing.is_by_hand:
            is_adjusted = isinstance(standing.decision, AdjustPoints)
            penalty = counts.full_penalty if counts and is_adjusted and standing.points else 0
        scores = tuple(
            round(float(one), 2) for one in (standing.points + penalty, penalty, standing.points)
        )
    names = (student.id, student.last_name, student.first_name, student.email)
    due = in_utc(term.due[lab.name]) if term and lab.name in term.due else lab.duedate
    time = in_utc(counts.timing.time) if counts else None
    most = float(standing.max) if standing and standing.max else lab.max_score
    return [lab.name, due, time, *(as_text(one or "") for one in names), *scores, most]
