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

from nbconvert.exporters import NotebookExporter
from nbconvert.exporters.exporter import ResourcesDict
from nbconvert.preprocessors import ClearMetadataPreprocessor, CSSHTMLHeaderPreprocessor
from nbformat.v4 import new_output
from nbgrader.api import Gradebook
from nbgrader.converters import GenerateAssignment
from nbgrader.preprocessors import (
    CheckCellMetadata,
    ClearSolutions,
    IgnorePattern,
    LimitOutput,
    SaveAutoGrades,
)
from nbgrader.preprocessors.base import NbGraderPreprocessor
from traitlets import Bool, Unicode

from dsviz.classroom import _nbgrader_course as own_course
from dsviz.classroom._copies import REVIEW_NOTE, is_blank, is_reference
from dsviz.classroom._edits import graded_cells, points_in
from dsviz.classroom.course import secret_in
from dsviz.classroom.feedback import framed, page
from dsviz.classroom.handed_in import by_names_of_labs, rebuilt
from dsviz.classroom.nbgrader_export import FinalGrades
from dsviz.classroom.resubmissions import _NEEDS_REVIEW, ReleaseFeedback, forget_if_changed, stamped
from dsviz.classroom.students import standing_for, submission_at
from dsviz.content._installation import require_full_package
from dsviz.errors import DsvizError
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Lab, Mark, Result, rounded, table
from dsviz.grading.release import STUB, ClearLabSolutions
from dsviz.grading.sandbox.isolation import require_full_sandbox
from dsviz.grading.submission import Submission
from dsviz.grading.variant import variant

_GENERATE = "nbgrader does not have the current points; run its `generate_assignment {} --force`"
_BESIDE_BLANK = f"beside the unsolved lab, {REVIEW_NOTE}"


class JudgeExecute(NbGraderPreprocessor):
    """Writes the judge's marks into the graded cells of a notebook, and runs none of it."""

    secret = Unicode(
        "", help="path to the course secret, which gives each student different hidden seeds"
    ).tag(config=True)
    thorough = Bool(
        True, help="search much longer; without it, grades are previews and are not exported"
    ).tag(config=True)
    no_sandbox = Bool(
        False, help="grade without the full sandbox, although a submission can then read the secret"
    ).tag(config=True)

    def require_ready(self) -> None:
        """Raise DsvizError unless a class can be graded here."""
        require_full_package("grading a class")
        if not self.no_sandbox:
            require_full_sandbox("add c.JudgeExecute.no_sandbox = True to nbgrader_config.py")
        if self.secret:
            secret_in(Path(self.secret))

    def preprocess(self, nb: Any, resources: dict) -> tuple[Any, dict]:
        """Mark a notebook. Raises `InfrastructureError` when it cannot be judged: try again."""
        self.require_ready()
        about = resources["nbgrader"]
        assignment = self.parent.assignments[about["assignment"]]
        assignment.save_dates()
        asked = _graded_cells(nb, assignment.lab)
        self._name_points_set_by_hand(about)
        try:
            found, is_copy = _counting(_submitted(self.parent.parent.coursedir, about))
        except Version1Error:
            raise  # nbgrader then says that this student has no mark yet
        except DsvizError as error:
            return self._filled(nb, {}, Result("", (), (f"{error}.",))), resources
        handed_in = list(found.values())
        if self.secret:
            lab = variant(handed_in[0].lab, secret_in(Path(self.secret)))
            handed_in = [dataclasses.replace(submission, lab=lab) for submission in handed_in]
        if self.thorough:
            handed_in = [dataclasses.replace(one, lab=thorough_lab(one.lab)) for one in handed_in]
        # Of several notebooks the best one counts, as in the grades of `dsviz grade`.
        graded = [(grade(submission), submission) for submission in handed_in]
        result, submission = max(graded, key=lambda pair: pair[0].points)
        # A review may raise the points of a notebook that is not the best one yet.
        unclear = [one for one, _ in graded if one.to_dict().get("needs_review")]
        if is_copy:
            note = REVIEW_NOTE if is_reference(submission) else _BESIDE_BLANK
            result = dataclasses.replace(result, notes=(note, *result.notes))
            unclear = [result]
        if late := assignment.late(about["student"]):
            result = late.applied_to(result)
            resources[own_course.PENALTY] = rounded((late.share or 0) * result.max)
            self.log.warning("%s: %s.", about["student"], result.notes[0])
            unclear += [result] * bool(late.share is None and result.points)
        if unclear:
            self._ask_for_review(about, unclear[0])
            resources[_NEEDS_REVIEW] = True
        html = page(result, submission.lab.title, about["student"], f"{about['notebook']}.ipynb")
        return self._filled(nb, asked, result, html), resources

    def _ask_for_review(self, about: dict[str, str], result: Result) -> None:
        """Warn, and flag the submission. Instructors set flags too, so only they remove one."""
        student, lab = about["student"], about["assignment"]
        notes = ". ".join(result.notes)
        self.log.warning("Review %s's grade for %s by hand. %s.", student, lab, notes)
        with Gradebook(about["db_url"]) as book:
            book.find_submission_notebook(about["notebook"], lab, student).flagged = True
            book.db.commit()

    def _name_points_set_by_hand(self, about: dict[str, str]) -> None:
        student, lab = about["student"], about["assignment"]
        with Gradebook(about["db_url"]) as book:
            grades = book.find_submission_notebook(about["notebook"], lab, student).grades
            if any(one.manual_score is not None for one in grades):
                self.log.warning("%s keeps the points that you set by hand for %s.", student, lab)

    def _filled(self, nb: Any, asked: dict[str, str], result: Result, html: str = "") -> Any:
        marks, said = result.marks, ". ".join(result.notes)
        for cell in nb.cells:
            about = cell.metadata.get("nbgrader", {})
            if cell.cell_type != "code":
                continue
            cell.outputs = []
            if not about.get("grade"):
                continue
            own = [m for m in marks if about.get("grade_id") == asked.get(m.name, "check-all")]
            points = rounded(sum(m.points * result._custom.weight(m.name) for m in own))
            shown = html if about.get("grade_id") == "check-all" else ""
            cell.outputs = _outputs(own, min(points, about["points"]), said, shown)
        return nb


class SubmissionExporter(NotebookExporter):
    """Stands in place of nbgrader's reading of what was handed in; later steps read as ever."""

    def __init__(self, *args: Any, **kw: Any) -> None:
        super().__init__(*args, **kw)
        self._judge = judge = JudgeExecute(parent=self)
        if getattr(self.parent, "_sanitizing", False):
            with own_course.refusing(self.log, "graded"):
                judge.require_ready()
                self.assignments = self._ready()
            if not judge.thorough:
                self.log.warning("These grades are a preview, which `nbgrader export` leaves out.")
            for notebooks in self.parent.assignments.values():
                notebook = Path(notebooks[0])
                added = self.assignments[notebook.parent.name].stamp(notebook.parent.parent.name)
                forget_if_changed(self.parent.coursedir, notebook, judge, self.parent.force, added)

    def _ready(self) -> dict[str, own_course.Assignment]:
        """Return the labs to grade. Raises if one of them cannot be graded as it was generated."""
        coursedir = self.parent.coursedir
        course = own_course.course_of(coursedir)
        by_names_of_labs(self.parent)
        slugs = sorted({Path(folder).name for folder in self.parent.assignments})
        assignments = {
            slug: own_course.Assignment(course, slug, coursedir, self.config) for slug in slugs
        }
        with Gradebook(coursedir.db_url) as book:
            generated = {one.name: one.max_score for one in book.assignments}
        for slug, assignment in assignments.items():
            if rounded(generated.get(slug, 0)) != assignment.lab.worth:
                raise DsvizError(_GENERATE.format(slug))
            course.try_out(slug, thorough=False)
            assignment.save_dates()
        return assignments

    def from_filename(
        self, filename: str, resources: ResourcesDict | None = None, **kw: Any
    ) -> tuple[str, ResourcesDict]:
        """Return what nbgrader writes: first its copy of a submission, then the graded one."""
        course, about = self.parent.coursedir, resources["nbgrader"]
        handed_in = _submitted(course, about)
        lab = self.assignments[about["assignment"]]
        if not getattr(self.parent, "_sanitizing", False):
            graded, resources = super().from_filename(filename, resources=resources, **kw)
            needs_review = bool(resources.get(_NEEDS_REVIEW))
            return stamped(graded, course, handed_in, self._judge, needs_review, lab), resources
        master = lab.course.master(about["assignment"])
        try:
            shown = next(iter(_counting(handed_in)[0]))
        except DsvizError:
            shown = standing_for(handed_in)[0]
        return self.from_notebook_node(rebuilt(shown, master), resources=resources, **kw)


def _submitted(course: Any, about: dict[str, str]) -> Path:
    where = (course.submitted_directory, about["student"], about["assignment"])
    return Path(course.format_path(*where)) / f"{about['notebook']}.ipynb"


def _counting(path: Path) -> tuple[dict[Path, Submission], bool]:
    """Return the notebooks that may count, and whether the only work is our reference solution.

    Reads the files themselves, as `dsviz grade` does, and not what nbgrader made of them. Raises
    DsvizError if none is a notebook of the lab.
    """
    lab = path.parent.name
    found: dict[Path, Submission] = {}
    problems = []
    for file in standing_for(path):
        try:
            submission = submission_at(file)
        except Version1Error:
            raise
        except DsvizError as error:
            problems.append(str(error).replace(str(file), file.name))
            continue
        if submission.lab.slug != lab:
            problems.append(f"this notebook is for {submission.lab.slug}, not for {lab}")
        elif submission not in found.values():
            found[file] = submission
    if not found:
        raise DsvizError(problems[0])
    own = {file: one for file, one in found.items() if not is_reference(one)}
    started = {file: one for file, one in own.items() if not is_blank(one)}
    return started or own or found, not started and len(own) < len(found)


def _graded_cells(nb: Any, lab: Lab) -> dict[str, str]:
    """Return the cell that has the points of each group of questions.

    Raises DsvizError unless the cells are worth what the lab puts in them.
    """
    worth = points_in(nb)
    asked, points = graded_cells(worth, lab)
    for name, cell in asked.items():
        if rounded(worth.get(cell, -1)) != rounded(points[cell] * lab._custom.weight(name)):
            raise DsvizError(_GENERATE.format(lab.slug))
    return asked


def _outputs(marks: list[Mark], points: float, said: str, html: str) -> list[Any]:
    """Return what nbgrader reads the points from, and people the reasons: the page of feedback,
    which nbgrader shows to graders and hands back to learners, or text."""
    text = "\n\n".join(part for part in (table(marks) if marks else "", said) if part)
    if html:
        data = {"text/plain": text, "text/html": framed(html)}
        shown = [new_output("display_data", data=data)]
    else:
        shown = [new_output("stream", name="stdout", text=text + "\n")]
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
    c.CourseDirectory.ignore.append(".*")  # an editor's backup has the solution
    c.ClearSolutions.code_stub = {"python": STUB}
    c.ClearLabSolutions.code_stub = {"python": STUB}
    steps = GenerateAssignment.preprocessors.default_args[0]
    c.GenerateAssignment.preprocessors = [
        ClearLabSolutions if step is ClearSolutions else step for step in steps
    ]
    c.GenerateAssignment.exporter_class = own_course.HandoutExporter
    c.ExchangeFactory.release_assignment = own_course.ReleaseAssignment
    c.OverwriteCells.add_missing_cells = True
    c.Autograde.exporter_class = SubmissionExporter
    c.Autograde.autograde_preprocessors = [
        JudgeExecute,
        IgnorePattern,
        ClearMetadataPreprocessor,
        LimitOutput,
        SaveAutoGrades,
        own_course.TermPenalties,
        CheckCellMetadata,
    ]
    c.ExchangeFactory.release_feedback = ReleaseFeedback
    c.ExportApp.plugin_class = FinalGrades
    c.GenerateFeedback.preprocessors = [own_course.FeedbackGrades, CSSHTMLHeaderPreprocessor]
    c.GenerateFeedback.force = True  # or a page keeps its points after you have changed them
    c.LimitOutput.max_lines = 200
    c.JudgeExecute.secret = str(course / "course.secret")
