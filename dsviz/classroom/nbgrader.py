"""nbgrader with this judge: it keeps the exchange, the gradebook and the forms; we give the marks.

nbgrader's own autograding runs a student's notebook in a kernel and believes what it prints. Here
`JudgeExecute` stands in place of its `Execute`: nothing of the notebook is run, the judge marks
the graded cells of the file that was handed in, and the outputs that nbgrader reads the points
from are written by us. What nbgrader itself gets to see is made by `dsviz.classroom.handed_in`.
"""

from __future__ import annotations

import dataclasses
import warnings
from pathlib import Path
from typing import Any

from nbconvert.preprocessors import ClearMetadataPreprocessor
from nbformat.v4 import new_output
from nbgrader.api import Gradebook
from nbgrader.converters import GenerateAssignment
from nbgrader.preprocessors import (
    AssignLatePenalties,
    CheckCellMetadata,
    ClearSolutions,
    IgnorePattern,
    LimitOutput,
    SaveAutoGrades,
)
from nbgrader.preprocessors.base import NbGraderPreprocessor
from traitlets import Bool, Unicode

from dsviz.classroom.course import secret_in
from dsviz.classroom.feedback import framed, page
from dsviz.classroom.handed_in import SubmissionExporter
from dsviz.classroom.resubmissions import _NEEDS_REVIEW, ReleaseFeedback
from dsviz.classroom.students import standing_for, submission_at
from dsviz.errors import DsvizError
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Lab, Mark, Result, table
from dsviz.grading.release import STUB, ClearLabSolutions
from dsviz.grading.submission import Submission
from dsviz.grading.variant import variant


class JudgeExecute(NbGraderPreprocessor):
    """Writes the judge's marks into the graded cells of a notebook, and runs none of it."""

    secret = Unicode(
        "", help="path to the course secret, which gives each student different hidden seeds"
    ).tag(config=True)
    thorough = Bool(False, help="search ten times as long, for grades that count").tag(config=True)

    def preprocess(self, nb: Any, resources: dict) -> tuple[Any, dict]:
        """Mark a notebook. Raises `InfrastructureError` when it cannot be judged: try again."""
        about = resources["nbgrader"]
        try:
            handed_in = self._handed_in(about)
        except Version1Error:
            raise  # nbgrader then says that this student has no mark yet
        except DsvizError as error:
            return self._filled(nb, None, [], f"{error}."), resources
        if self.secret:
            lab = variant(handed_in[0].lab, secret_in(Path(self.secret)), about["student"])
            handed_in = [dataclasses.replace(submission, lab=lab) for submission in handed_in]
        if self.thorough:
            handed_in = [dataclasses.replace(one, lab=thorough_lab(one.lab)) for one in handed_in]
        # Of several notebooks the best one counts, as in the grades of `dsviz grade`.
        graded = [(grade(submission), submission) for submission in handed_in]
        result, submission = max(graded, key=lambda pair: pair[0].points)
        # A review may raise the points of a notebook that is not the best one yet.
        if unclear := [one for one, _ in graded if one.to_dict().get("needs_review")]:
            self._ask_for_review(about, unclear[0])
            resources[_NEEDS_REVIEW] = True
        notes = ". ".join(result.notes)
        html = page(result, submission.lab.title, about["student"], f"{about['notebook']}.ipynb")
        return self._filled(nb, submission.lab, list(result.marks), notes, html), resources

    def _ask_for_review(self, about: dict[str, str], result: Result) -> None:
        """Warn, and flag the submission. Instructors set flags too, so only they remove one."""
        student, lab = about["student"], about["assignment"]
        notes = ". ".join(result.notes)
        self.log.warning("Review %s's grade for %s by hand. %s.", student, lab, notes)
        with Gradebook(about["db_url"]) as book:
            book.find_submission_notebook(about["notebook"], lab, student).flagged = True
            book.db.commit()

    def _handed_in(self, about: dict[str, str]) -> list[Submission]:
        """Read the files themselves, as `dsviz grade` does, and not what nbgrader made of them."""
        course = self.parent.parent.coursedir
        where = (course.submitted_directory, about["student"], about["assignment"])
        path = Path(course.format_path(*where)) / f"{about['notebook']}.ipynb"
        found: list[Submission] = []
        for file in standing_for(path):
            try:
                submission = submission_at(file)
            except Version1Error:
                raise
            except DsvizError as error:
                raise DsvizError(str(error).replace(str(file), file.name)) from None
            if submission.lab.slug != about["assignment"]:
                raise DsvizError(
                    f"this notebook is for {submission.lab.slug}, not for {about['assignment']}"
                )
            if submission not in found:
                found.append(submission)
        return found

    def _filled(
        self, nb: Any, lab: Lab | None, marks: list[Mark], said: str, html: str = ""
    ) -> Any:
        asked = {question.name: question.cell for question in lab.questions} if lab else {}
        for cell in nb.cells:
            about = cell.metadata.get("nbgrader", {})
            if cell.cell_type != "code":
                continue
            cell.outputs = []
            if not about.get("grade"):
                continue
            subject = str(about.get("grade_id", "")).removeprefix("check-")
            own = [m for m in marks if subject == asked.get(m.name, "all")]
            cell.outputs = _outputs(own, said, "" if subject in asked.values() else html)
        return nb


def _outputs(marks: list[Mark], said: str, html: str) -> list[Any]:
    """Return what nbgrader reads the points from, and people the reasons: the page of feedback,
    which nbgrader shows to graders and hands back to learners, or text."""
    text = "\n\n".join(part for part in (table(marks) if marks else "", said) if part)
    if html:
        data = {"text/plain": text, "text/html": framed(html)}
        shown = [new_output("display_data", data=data)]
    else:
        shown = [new_output("stream", name="stdout", text=text + "\n")]
    points = sum(mark.points for mark in marks)
    if points:
        shown.append(new_output("execute_result", data={"text/plain": str(points)}))
    else:
        shown.append(new_output("error", ename="NoPoints", evalue="0 points", traceback=[]))
    return shown


def configure(c: Any, course: Path, name: str = "dsviz") -> None:
    """Set nbgrader up for a course in the folder `course`; see its ``nbgrader_config.py``."""
    # For each student nbgrader 0.9 makes its library for databases warn of nothing, at length.
    warnings.filterwarnings("ignore", "Object of type <Submitted.*> not in session")
    c.CourseDirectory.root = str(course)
    c.CourseDirectory.course_id = name
    c.CourseDirectory.db_url = f"sqlite:///{course / 'gradebook.db'}"
    c.ClearSolutions.code_stub = {"python": STUB}
    c.ClearLabSolutions.code_stub = {"python": STUB}
    steps = GenerateAssignment.preprocessors.default_args[0]
    c.GenerateAssignment.preprocessors = [
        ClearLabSolutions if step is ClearSolutions else step for step in steps
    ]
    c.OverwriteCells.add_missing_cells = True
    c.Autograde.exporter_class = SubmissionExporter
    c.Autograde.autograde_preprocessors = [
        JudgeExecute,
        IgnorePattern,
        ClearMetadataPreprocessor,
        LimitOutput,
        SaveAutoGrades,
        AssignLatePenalties,
        CheckCellMetadata,
    ]
    c.ExchangeFactory.release_feedback = ReleaseFeedback
    c.LimitOutput.max_lines = 200
    c.JudgeExecute.secret = str(course / "course.secret")
