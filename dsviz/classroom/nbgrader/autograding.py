"""nbgrader with this judge: it keeps the exchange, the gradebook and the forms; we give the marks.

nbgrader's own autograding runs a student's notebook in a kernel and believes what it prints. Here
`JudgeExecute` stands in place of its `Execute`: nothing of the notebook is run, what was handed in
is added to the term's record and graded there, and the outputs that nbgrader reads the points
from show the student's standing. What nbgrader itself gets to see is made by
`dsviz.classroom.nbgrader.handed_in`.
"""

from __future__ import annotations

import json
import shutil
import warnings
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from nbconvert.exporters import HTMLExporter, NotebookExporter
from nbconvert.exporters.exporter import ResourcesDict
from nbconvert.preprocessors import ClearMetadataPreprocessor, CSSHTMLHeaderPreprocessor
from nbgrader.api import Gradebook
from nbgrader.converters import Autograde, GenerateAssignment, NbGraderException
from nbgrader.preprocessors import (
    CheckCellMetadata,
    ClearSolutions,
    GetGrades,
    IgnorePattern,
    LimitOutput,
    SaveAutoGrades,
)
from nbgrader.preprocessors.base import NbGraderPreprocessor
from traitlets import Bool, Unicode

from dsviz.classroom.course.creating import secret_in
from dsviz.classroom.course.edits import graded_cells, points_in
from dsviz.classroom.nbgrader import handout as own_course
from dsviz.classroom.nbgrader.cells import follow_answer_cells
from dsviz.classroom.nbgrader.connection import (
    collect_submitted,
    opened_record,
    places_of,
    standings_by_account,
)
from dsviz.classroom.nbgrader.copies import (
    fill_cells,
    in_utc,
    metadata_for,
    save_in_gradebook,
    shown_attempt,
)
from dsviz.classroom.nbgrader.exchange import Collect, ReleaseFeedback
from dsviz.classroom.nbgrader.export import FinalGrades
from dsviz.classroom.nbgrader.gradebook import STAMP
from dsviz.classroom.nbgrader.handed_in import by_names_of_labs, rebuilt
from dsviz.classroom.output.folder import Record
from dsviz.classroom.record.scoring import Scored, Standing, State
from dsviz.classroom.reports.views import Pages
from dsviz.classroom.workers.grading import Grader
from dsviz.classroom.workers.many import Row
from dsviz.classroom.workers.progress import with_progress
from dsviz.classroom.workers.work import Task, graded
from dsviz.content._installation import require_full_package
from dsviz.errors import DsvizError
from dsviz.grading.lab import Lab, rounded
from dsviz.grading.release import STUB, ClearLabSolutions
from dsviz.grading.sandbox.isolation import require_full_sandbox

_GENERATE = "nbgrader does not have the current points; run its `generate_assignment {} --force`"
_NOT_STORED = "An earlier release has graded this attempt, and has not stored its notebook."


class JudgeExecute(NbGraderPreprocessor):
    """Writes the judge's marks into the graded cells of a notebook, and runs none of it."""

    secret = Unicode(
        "", help="path to the course secret, from which the hidden seeds of the class are derived"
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
        """Show the student's standing, and tell the instructor what is special about it."""
        about, exporter = resources["nbgrader"], self.parent
        student, lab = about["student"], about["assignment"]
        standing, scored = exporter.shown(student, lab)
        if scored.penalty:
            self.log.warning("%s: %s.", student, scored.late_note)
        if standing.state == State.REVIEW:
            self.log.warning("Review %s's grade for %s by hand. %s.", student, lab, standing.reason)
        elif standing.is_by_hand:
            self.log.warning("%s keeps the points that you set by hand for %s.", student, lab)
        cells = _graded_cells(nb, exporter.record.course.lab(lab))
        fill_cells(nb, cells, standing, scored, exporter.pages)
        save_in_gradebook(about["db_url"], student, standing, scored)
        return nb, resources


class SubmissionExporter(NotebookExporter):
    """Stands in place of nbgrader's reading of what was handed in; later steps read as ever."""

    def __init__(self, *args: Any, **kw: Any) -> None:
        super().__init__(*args, **kw)
        judge, coursedir = JudgeExecute(parent=self), self.parent.coursedir
        with own_course.refusing(self.log, "graded"):
            judge.require_ready()
            with opened_record(coursedir, self.config) as record:
                by_names_of_labs(self.parent)
                excluded = coursedir.student_id_exclude.split(",")
                folders = map(Path, sorted(self.parent.assignments))
                self._folders = [one for one in folders if one.parent.name not in excluded]
                self._prepare_gradebook(record)
                self.record = record if judge.thorough else self._preview_of(record)
                self._grade(judge)
        self.pages = Pages(self.record.store, self.record.policy())
        for problem in (
            *self.record.trouble(),
            *self.record.standings().deadlines.mistakes,
        ):
            self.log.warning("%s", problem)
        for folder in self._folders:
            student, lab = folder.parent.name, folder.name
            if self.parent.force or _is_outdated(coursedir, student, lab, self._standings):
                for step in (coursedir.autograded_directory, coursedir.feedback_directory):
                    shutil.rmtree(coursedir.format_path(step, student, lab), ignore_errors=True)

    def _prepare_gradebook(self, record: Record) -> None:
        """Copy the due dates. Raises if a lab cannot be graded as it was generated."""
        course = record.course
        with Gradebook(self.parent.coursedir.db_url) as book:
            generated = {one.name: one for one in book.assignments}
            for slug in sorted({folder.name for folder in self._folders}):
                worth = course.lab(slug).worth
                if slug not in generated or rounded(generated[slug].max_score) != worth:
                    raise DsvizError(_GENERATE.format(slug))
                if course.term and slug in course.term.due:
                    generated[slug].duedate = in_utc(course.term.due[slug])
            book.db.commit()
        for slug in {folder.name for folder in self._folders} & {*course.own}:
            follow_answer_cells(self.parent.coursedir.db_url, slug, course.master(slug))

    def _preview_of(self, record: Record) -> Record:
        self.log.warning("These grades are a preview, which `nbgrader export` leaves out.")
        self._temporary = TemporaryDirectory()  # a preview stores no fact
        return Record(Path(self._temporary.name), record.course, record.home, base=record)

    def _grade(self, judge: JudgeExecute) -> None:
        """Collect and grade the submissions. --force also repeats another version's grades."""
        record, labs = self.record, sorted({folder.name for folder in self._folders})
        collect_submitted(record, places_of(self.parent.coursedir).submitted, self._folders)
        students = sorted({folder.parent.name for folder in self._folders})
        before = standings_by_account(record, students, labs)
        # A notebook in another lab's folder counts for its own lab.
        everything = standings_by_account(record, students, sorted(record.policy().labs))
        chosen = [
            standing
            for (_, lab), standing in everything.items()
            if lab in labs or any(one.attempt.assignment in labs for one in standing.attempts)
        ]
        secret = secret_in(Path(judge.secret)) if judge.secret else ""
        regrade = self.parent.force and judge.thorough
        record.grade(
            chosen, Grader(secret, judge.thorough, not judge.no_sandbox, regrade), _run, labs
        )
        record.remember_times()
        self._standings = standings_by_account(record, students, labs)
        for (student, lab), now in self._standings.items():
            if (old := before[student, lab].points) not in (None, now.points):
                self.log.warning(
                    "%s's grade for %s has changed: %s -> %s.", student, lab, old, now.points
                )

    def shown(self, student: str, lab: str) -> tuple[Standing, Scored]:
        """Return a standing with the attempt to show. Raises DsvizError if none has a grade."""
        standing = self._standings.get((student, lab))
        if (scored := shown_attempt(standing)) is None:
            reason = standing.reason if standing else "the student has been erased"
            raise DsvizError(reason or "no attempt has a grade from the grader")
        return standing, scored

    def from_filename(
        self, filename: str, resources: ResourcesDict | None = None, **kw: Any
    ) -> tuple[str, ResourcesDict]:
        """Return what nbgrader writes: first its copy of a submission, then the graded one."""
        about, course = resources["nbgrader"], self.record.course
        lab = about["assignment"]
        standing, scored = self.shown(about["student"], lab)
        if not getattr(self.parent, "_sanitizing", False):
            text, resources = super().from_filename(filename, resources=resources, **kw)
            data = json.loads(text)
            data["metadata"] |= metadata_for(standing, scored)
            return json.dumps(data, indent=1) + "\n", resources
        notebook = self.record.store.blob(scored.work)
        made = rebuilt(notebook, course.master(lab), course.lab(lab), scored.problem or _NOT_STORED)
        return self.from_notebook_node(made, resources=resources, **kw)


def _run(tasks: Sequence[Task]) -> Iterator[tuple[int, Row]]:
    """Grade in this process, which may be a server's, and use every core for each notebook."""
    return with_progress(enumerate(graded(task, cores=None) for task in tasks), tasks, 1)


def _is_outdated(coursedir: Any, student: str, lab: str, standings: dict) -> bool:
    """Whether a graded copy shows something else than the student's standing."""
    standing = standings.get((student, lab))
    if (scored := shown_attempt(standing)) is None:
        return True
    about = places_of(coursedir).graded_copy(student, lab)["metadata"]
    return about.get(STAMP) != metadata_for(standing, scored)[STAMP]


class FeedbackExporter(HTMLExporter):
    """Brings the graded copies up to date first, because a date or a decision may have changed."""

    def __init__(self, *args: Any, **kw: Any) -> None:
        super().__init__(*args, **kw)
        coursedir = self.parent.coursedir
        pairs = [(Path(one).parent.name, Path(one).name) for one in self.parent.assignments]
        self._read(pairs)
        if any(_is_outdated(coursedir, *pair, self.standings) for pair in pairs):
            with suppress(NbGraderException):  # it has named those whom it could not grade
                Autograde(coursedir=coursedir, parent=self.parent.parent).start()
            self.parent.init_notebooks()
            self._read(pairs)

    def _read(self, pairs: Sequence[tuple[str, str]]) -> None:
        students, labs = ({*names} for names in zip(*pairs, strict=True))
        with (
            own_course.refusing(self.log, "generated"),
            opened_record(self.parent.coursedir, self.config) as record,
        ):
            self.standings = standings_by_account(record, students, sorted(labs))


class FeedbackGrades(GetGrades):
    """Shows the student's grade as the score, which the gradebook may lack."""

    def preprocess(self, nb: Any, resources: Any) -> tuple[Any, Any]:
        """Read the grades for a page of feedback."""
        nb, resources = super().preprocess(nb, resources)
        about = resources["nbgrader"]
        standing = self.parent.standings.get((about["student"], about["assignment"]))
        if standing and standing.points is not None and not standing.under_review:
            about["score"] = float(standing.points)
        about["score"] = max(0.0, round(about["score"], 2))
        return nb, resources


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
        CheckCellMetadata,
    ]
    c.ExchangeFactory.collect = Collect
    c.ExchangeFactory.release_feedback = ReleaseFeedback
    c.ExportApp.plugin_class = FinalGrades
    c.GenerateFeedback.exporter_class = FeedbackExporter
    c.GenerateFeedback.preprocessors = [FeedbackGrades, CSSHTMLHeaderPreprocessor]
    c.GenerateFeedback.force = True  # or a page keeps its points after you have changed them
    c.LimitOutput.max_lines = 200
    c.JudgeExecute.secret = str(course / "course.secret")
