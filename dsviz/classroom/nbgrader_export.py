"""``nbgrader export``, without the scores that must not be imported yet."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook, MissingEntry
from nbgrader.plugins import ExportPlugin

from dsviz._files import write_atomically
from dsviz.classroom._folder import CourseError
from dsviz.classroom._nbgrader_course import Assignment, course_of
from dsviz.classroom.resubmissions import why_not_final
from dsviz.errors import DsvizError

# nbgrader's own. Its exporter cannot leave a score out, and does not quote a comma in a name.
_COLUMNS = (
    "assignment", "duedate", "timestamp", "student_id", "last_name", "first_name", "email",
    "raw_score", "late_submission_penalty", "score", "max_score",
)  # fmt: skip


class FinalGrades(ExportPlugin):  # type: ignore[misc]
    """Writes nbgrader's CSV file. A score that is not final is empty, and the exit status is 1."""

    def export(self, gradebook: Gradebook) -> None:
        """Write the file, and name each student whose score it lacks."""
        path = Path(self.to or "grades.csv")
        if path.is_file() and not _is_export(path):
            self.parent.fail("%s is not an earlier export. Choose another file with --to.", path)
        pending = {(lab, student): why for lab, student, why in self._pending(gradebook)}
        text = io.StringIO()
        table = csv.writer(text, lineterminator="\n")
        table.writerow(_COLUMNS)
        for lab in gradebook.assignments:
            for student in gradebook.students:
                if self._is_selected(lab.name, student.id):
                    is_final = (lab.name, student.id) not in pending
                    table.writerow(_row(gradebook, lab, student, is_final))
        self._write(path, text.getvalue())
        for (lab, student), why in pending.items():
            self.log.error("%s has no score for %s: %s.", student, lab, why)
        if pending:
            self.parent.fail("%s has all other scores.", path)

    def _is_selected(self, lab: str, student: str) -> bool:
        options = ((lab, self.assignment), (student, self.student))
        return all(not chosen or name in map(str, chosen) for name, chosen in options)

    def _pending(self, gradebook: Gradebook) -> Iterator[tuple[str, str, str]]:
        """Go by the folders, because the gradebook lacks a student who has never been graded."""
        coursedir = self.parent.coursedir
        try:
            course = course_of(coursedir)
        except DsvizError as error:
            self.parent.fail("Nothing was exported: %s", error)
        for lab in gradebook.assignments:
            folders = dict(_submitted(coursedir, lab.name))
            everyone = sorted({*folders, *(one.id for one in gradebook.students)})
            students = [one for one in everyone if self._is_selected(lab.name, one)]
            try:
                assignment = Assignment(course, lab.name, coursedir, self.config)
            except (DsvizError, CourseError) as error:
                yield from ((lab.name, student, str(error)) for student in students)
                continue
            for student in filter(folders.__contains__, students):
                notebook = folders[student] / f"{lab.name}.ipynb"
                if why := why_not_final(coursedir, notebook, assignment.stamp(student)):
                    yield lab.name, student, why

    def _write(self, path: Path, text: str) -> None:
        self.log.info("Exporting grades to %s", path)
        try:
            if path.exists() and not path.is_file():  # such as /dev/stdout
                path.write_text(text, encoding="utf-8")
            else:
                write_atomically(path.resolve(), text)
        except OSError as error:
            self.parent.fail("Could not write %s: %s.", path, error.strerror)


def _submitted(course: Any, lab: str) -> list[tuple[str, Path]]:
    folders = sorted(Path(course.root, course.submitted_directory).glob(f"*/{lab}"))
    return [(one.parent.name, one) for one in folders if not one.parent.name.startswith(".")]


def _is_export(path: Path) -> bool:
    heading = ",".join(_COLUMNS)
    with path.open(encoding="utf-8-sig", errors="replace") as file:
        return file.read(len(heading)) in ("", heading)


def _row(gradebook: Gradebook, lab: Any, student: Any, is_final: bool) -> list[object]:
    try:
        submission = gradebook.find_submission(lab.name, student.id)
    except MissingEntry:
        timestamp, score, penalty = None, 0.0, 0.0
    else:
        timestamp, score = submission.timestamp, submission.score
        penalty = min(score, submission.late_submission_penalty)
    who = (student.id, student.last_name, student.first_name, student.email)
    scores = (score, penalty, round(score - penalty, 2)) if is_final else (None,) * 3
    return [lab.name, lab.duedate, timestamp, *who, *scores, lab.max_score]
