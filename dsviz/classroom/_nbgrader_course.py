"""Makes nbgrader hand out a course's own version of a lab, and use the dates of its term."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC
from pathlib import Path
from typing import Any

import nbformat
from nbconvert.exporters import NotebookExporter
from nbgrader.api import Gradebook
from nbgrader.converters import NbGraderException
from nbgrader.exchange.default import ExchangeReleaseAssignment
from nbgrader.plugins import LateSubmissionPlugin
from nbgrader.preprocessors import AssignLatePenalties, GetGrades

from dsviz.classroom._folder import Course, CourseError, hashed, use
from dsviz.classroom._lateness import Lateness
from dsviz.classroom.layout import Entry
from dsviz.classroom.platforms import Person, Submitter
from dsviz.classroom.resubmissions import digest_of, times_of
from dsviz.classroom.work import Late
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import is_answer
from dsviz.grading._lab_data.custom import Custom

PENALTY = "dsviz_penalty"  # in nbgrader's resources


def course_of(coursedir: Any) -> Course:
    """Read the course again, because the formgrader outlives any edit."""
    course = Course(Path(coursedir.root), coursedir.source_directory)
    use(course)
    return course


@contextmanager
def refusing(log: Any, what: str) -> Iterator[None]:
    """Stop a command of nbgrader with one message."""
    try:
        yield
    except (DsvizError, CourseError) as error:
        log.error("Nothing was %s: %s", what, error)
        raise NbGraderException(str(error)) from None


class Assignment:
    """A lab with the dates of the term. Raises DsvizError and CourseError."""

    def __init__(self, course: Course, slug: str, coursedir: Any, config: Any) -> None:
        self.course, self.lab, self._url = course, course.lab(slug), coursedir.db_url
        self._lateness: Lateness | None = None
        self._late: dict[str, Late] = {}
        self.times: dict[str, dict[str, str]] = {}  # by student, and by the hash of their work
        rule = AssignLatePenalties(config=config).plugin_class(config=config)
        self._has_plugin = type(rule) is not LateSubmissionPlugin or rule.penalty_method != "none"
        if (term := course.term) and slug in term.due:
            if self._has_plugin and term.percent_per_day is not None:
                raise term.mistake("nbgrader_config.py has a late rule too; keep one", "late")
            root = Path(coursedir.root, coursedir.submitted_directory)
            with Gradebook(self._url) as book:
                emails = {one.id: one.email or "" for one in book.students}
            ids = {*emails, *(one.name for one in root.glob("*"))}
            known = {id: Submitter(id, (Person(id, (emails.get(id, ""),)),)) for id in ids}
            work = sorted(one / f"{slug}.ipynb" for one in root.glob(f"[!.]*/{slug}"))
            entries = [Entry(known[one.parts[-3]], one, slug, root, digest_of(one)) for one in work]
            self.times = {one.parts[-3]: times_of(coursedir, one) for one in work}
            history = {(id, slug): own for id, own in self.times.items()}
            self._lateness = Lateness(term, entries, known.values(), history)
            for one in (one for one in entries if one.path in self._lateness.times):
                self.times[one.submitter.label][one.content] = str(self._lateness.times[one.path])
            self._late = {path.parts[-3]: late for path, late in self._lateness.late.items()}

    def late(self, student: str) -> Late | None:
        """Return how late a student is, unless the instructor's own plugin judges that."""
        return None if self._has_plugin else self._late.get(student)

    def stamp(self, student: str) -> str:
        """Return a hash of what the course adds to a student's grade, or "" if it adds nothing."""
        added = self.lab._custom, self._late.get(student)
        return "" if added == (Custom(), None) else hashed(added)

    def save_dates(self) -> None:
        """Copy the term's dates to the gradebook, for its pages, its export and a late plugin."""
        if self._lateness and (term := self.course.term):
            slug, due = self.lab.slug, term.due[self.lab.slug].astimezone(UTC)
            times = {path.parts[-3]: time for path, time in self._lateness.times.items()}
            with Gradebook(self._url) as book:
                book.find_assignment(slug).duedate = due.replace(tzinfo=None)
                for one in book.assignment_submissions(slug):
                    one.extension = self._lateness.deadline(one.student.id, slug) - due or None
                    if time := times.get(one.student.id):
                        one.timestamp = term.zoned(time).astimezone(UTC).replace(tzinfo=None)
                book.db.commit()


class TermPenalties(AssignLatePenalties):  # type: ignore[misc]
    """Records the penalty of the term's rule. `Assignment` makes sure that there is no other."""

    def preprocess(self, nb: Any, resources: Any) -> tuple[Any, Any]:
        """Run nbgrader's own step, unless the grader has found the submission late."""
        if PENALTY not in resources:
            return super().preprocess(nb, resources)
        about = resources["nbgrader"]
        with Gradebook(about["db_url"]) as book:
            where = (about[key] for key in ("notebook", "assignment", "student"))
            book.find_submission_notebook(*where).late_submission_penalty = resources[PENALTY]
            book.db.commit()
        return nb, resources


class FeedbackGrades(GetGrades):  # type: ignore[misc]
    """Shows no negative score. The gradebook has the whole penalty, for points set by hand."""

    def preprocess(self, nb: Any, resources: Any) -> tuple[Any, Any]:
        """Read the grades for a page of feedback."""
        nb, resources = super().preprocess(nb, resources)
        about = resources["nbgrader"]
        about["score"] = max(0.0, round(about["score"], 2))
        return nb, resources


class HandoutExporter(NotebookExporter):
    """Gives ``generate_assignment`` the complete lab, after the grader has tried it."""

    def __init__(self, *args: Any, **kw: Any) -> None:
        super().__init__(*args, **kw)  # type: ignore[no-untyped-call]
        converter: Any = self.parent
        with refusing(self.log, "generated"):
            self._course = course_of(converter.coursedir)
            for folder in converter.assignments:
                self._course.try_out(Path(folder).name)

    def from_filename(self, filename: str, resources: Any = None, **kw: Any) -> Any:
        """Convert the course's version of a notebook in ``source/``."""
        master = self._course.master(Path(filename).stem)
        return self.from_notebook_node(master, resources, **kw)  # type: ignore[no-untyped-call]


class ReleaseAssignment(ExchangeReleaseAssignment):  # type: ignore[misc]
    """Releases a lab only if it is the one that will be graded."""

    def init_src(self) -> None:
        """Find the release, and compare it with the course's lab."""
        super().init_src()
        slug = self.coursedir.assignment_id
        try:
            course = course_of(self.coursedir)
            course.try_out(slug)
            master = course.master(slug)
        except (DsvizError, CourseError) as error:
            self.fail(f"Nothing was released: {error}")
        made = nbformat.read(Path(self.src_path, f"{slug}.ipynb"), as_version=4)
        texts = {cell.source for cell in master.cells if not is_answer(cell)}
        is_current = made.metadata.get("dsviz") == master.metadata.dsviz
        if not (is_current and texts <= {cell.source for cell in made.cells}):
            self.fail(f"{slug} has changed. Run `nbgrader generate_assignment {slug} --force`.")
