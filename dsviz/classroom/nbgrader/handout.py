"""Makes nbgrader hand out a course's own version of a lab."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import nbformat
from nbconvert.exporters import NotebookExporter
from nbgrader.converters import NbGraderException
from nbgrader.exchange.default import ExchangeReleaseAssignment

from dsviz.classroom.course.folder import Course, CourseError, use
from dsviz.classroom.course.pictures import other_files
from dsviz.classroom.nbgrader.cells import follow_answer_cells
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import is_answer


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


class HandoutExporter(NotebookExporter):
    """Gives ``generate_assignment`` the complete lab, after the grader has tried it."""

    def __init__(self, *args: Any, **kw: Any) -> None:
        super().__init__(*args, **kw)  # type: ignore[no-untyped-call]
        converter: Any = self.parent
        with refusing(self.log, "generated"):
            self._course = course_of(converter.coursedir)
            for folder in converter.assignments:
                self._course.require_ready(Path(folder).name)

    def from_filename(self, filename: str, resources: Any = None, **kw: Any) -> Any:
        """Convert the course's version of a notebook in ``source/``."""
        master = self._course.master(Path(filename).stem)
        converter: Any = self.parent
        if Path(filename).stem in self._course.own and not converter.no_database:
            follow_answer_cells(converter.coursedir.db_url, Path(filename).stem, master)
        return self.from_notebook_node(master, resources, **kw)  # type: ignore[no-untyped-call]


class ReleaseAssignment(ExchangeReleaseAssignment):  # type: ignore[misc]
    """Releases a lab only if it is the one that will be graded."""

    def init_src(self) -> None:
        """Find the release, and compare it with the course's lab."""
        super().init_src()
        slug = self.coursedir.assignment_id
        try:
            course = course_of(self.coursedir)
            self._require_current(course, slug)  # first, because it takes no search
            course.require_ready(slug)
        except (DsvizError, CourseError) as error:
            self.fail(f"Nothing was released: {error}")

    def _require_current(self, course: Course, slug: str) -> None:
        master, pictures = course.master(slug), course.pictures(slug)
        made = nbformat.read(Path(self.src_path, f"{slug}.ipynb"), as_version=4)
        texts = {cell.source for cell in master.cells if not is_answer(cell)}
        is_current = made.metadata.get("dsviz") == master.metadata.dsviz
        is_current &= not other_files(Path(self.src_path), {f"{slug}.ipynb", *pictures})
        if not (is_current and texts <= {cell.source for cell in made.cells}):
            self.fail(f"{slug} has changed. Run `nbgrader generate_assignment {slug} --force`.")
