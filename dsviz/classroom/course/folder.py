"""A course folder: the labs in ``source/``, as the grader and the students get them."""

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from copy import deepcopy
from dataclasses import replace
from functools import cache, partial
from hashlib import sha256
from pathlib import Path

from dsviz._files import write_atomically
from dsviz.classroom.course import edits as _edits
from dsviz.classroom.course.creating import SECRET, secret_in
from dsviz.classroom.course.edits import KERNEL, Notebook
from dsviz.classroom.course.pictures import other_files, pictures_of
from dsviz.classroom.record.term import FILE, Term
from dsviz.content._installation import notebooks_of, require_full_package
from dsviz.content._paths import class_data
from dsviz.content._steps import is_problem
from dsviz.errors import DsvizError
from dsviz.grading._declared.declaration import VERSION, with_place
from dsviz.grading._declared.hidden import Hidden
from dsviz.grading._declared.labs import custom_of, customized
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._lab_data.custom import Custom
from dsviz.grading._lab_data.locations import lab_slugs
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import COURSE_LABS, Lab, our_lab, table
from dsviz.grading.sandbox._threads import practice_nursery
from dsviz.grading.sandbox._visible import require_out_of_sight
from dsviz.grading.submission import (
    Submission,
    content_of,
    notebook_of,
    outline_of,
    source_of,
    submitted,
)
from dsviz.grading.variant import variant

EXAMPLE = Path(__file__).parent / "templates/example_lab.txt"
#: In a course folder, it has an empty file for each thorough trial that a lab has passed.
TRIED = ".tried"
_WORTH = "**Your course scales this lab to {} points.** The text and the checks count out of {}."


class CourseError(Exception):
    """The course folder has a mistake. It is no DsvizError, for which a student might get 0."""


class Course:
    """`own` names the folders in ``source/`` that are not our labs. A lab is read when it is used,
    so a draft for a later week is in nobody's way. Raises DsvizError for a mistake in the term.
    """

    def __init__(self, root: Path, source: str = "source", file: str = FILE) -> None:
        require_full_package("a course folder")
        require_out_of_sight(root)
        self.root, self._source, self._ours = root, root / source, lab_slugs()
        folders = sorted(one.name for one in self._source.glob("[!.]*") if one.is_dir())
        self.own = [name for name in folders if name not in self._ours]
        self.names = [*self._ours, *self.own]
        self.term = Term(root / file, self.names) if (root / file).exists() else None
        self._read = cache(self._checked)

    def lab(self, slug: str) -> Lab:
        """Return a lab as this course grades it. Raises CourseError, as the other methods do."""
        return self._read(slug)[0]

    def master(self, slug: str) -> Notebook:
        """Return a lab's notebook with its solution, complete and without any output."""
        return _with_worth(deepcopy(self._read(slug)[1]), self.lab(slug))

    def handout(self, slug: str) -> Notebook | None:
        """Return a lab for the student package, or None if ours is the same."""
        master = self.master(slug)
        self.pictures(slug)
        if slug in self._ours:
            ours = _ours(slug)
            if _edits.digest(self._read(slug)[1]) in {_edits.digest(ours), *_edits.released()}:
                if "course" not in master.metadata.dsviz:
                    return None
                # The text is untouched, so students get this release's.
                ours.metadata.dsviz.course = master.metadata.dsviz.course
                points = _edits.points_in(master) if self.lab(slug)._custom.weights else {}
                for about in (cell.metadata.get("nbgrader", {}) for cell in ours.cells):
                    if about.get("grade_id") in points:
                        about["points"] = points[about["grade_id"]]
                master = _with_worth(ours, self.lab(slug))
        from dsviz.grading.release import cut  # nbgrader is slow to import, and optional

        with self._about(slug):
            return cut(master)

    def pictures(self, slug: str) -> dict[str, Path]:
        """Return the files that a lab's text shows. Its folder must have no others."""
        folder, master = self._source / slug, self._read(slug)[1]
        with self._about(slug):
            pictures = pictures_of(master, folder)
            if others := other_files(folder, {f"{slug}.ipynb", *pictures}):
                raise DsvizError(
                    f"students would get {others[0]}, which may have the solution. Move it out of "
                    f"this folder, which is only for {slug}.ipynb and the pictures that it shows"
                )
        return pictures

    def require_ready(self, slug: str) -> None:
        """Make sure that a lab may be handed out: it leaks nothing, and its grades are right."""
        self.pictures(slug)
        lab = self.lab(slug)
        if isinstance(lab._hidden_runs, Hidden):
            with self._about(slug):
                _require_failures(lab._hidden_runs, self._with_secret(lab).hidden_seeds[-1])
        # The trial is slow, and each command that hands the lab out would make the same runs.
        if lab.is_declared and not (receipt := self._receipt(lab)).exists():
            self.try_out(slug)
            with suppress(OSError):  # then the next command tries it again
                write_atomically(receipt, "")

    def _receipt(self, lab: Lab) -> Path:
        """Return a path whose name changes with anything that the runs of a trial depend on."""
        with self._about(lab.slug):
            seeds = self._with_secret(lab).hidden_seeds
        inputs = (lab.slug, lab._custom, seeds, fingerprint(), sys.version)
        return self.root / TRIED / sha256(ascii(inputs).encode()).hexdigest()

    def _with_secret(self, lab: Lab) -> Lab:
        secret = self.root / SECRET
        return variant(lab, secret_in(secret)) if secret.exists() else lab

    def try_out(self, slug: str, thorough: bool = True) -> None:
        """Make sure that a declared lab's solution gets every point, and the blank lab fails."""
        if not (lab := self.lab(slug)).is_declared:
            return
        print(f"Trying {slug} with the grader.", file=sys.stderr, flush=True)
        with self._about(slug):
            lab = self._with_secret(lab)
            run = partial(grade, _start=practice_nursery)
            if run(Submission(lab, dict(lab._custom.blank))).passed:
                raise DsvizError("the students' version passes, so it still contains the solution")
            lab = thorough_lab(lab) if thorough else lab
            result = run(Submission(lab, dict(lab._custom.solution)))
            if result.points < result.max or result.to_dict().get("needs_review"):
                said = "\n".join([table(result.marks), *result.notes])
                raise DsvizError(f"the solution does not pass; fix it, or narrow `faults`:\n{said}")

    @contextmanager
    def _about(self, slug: str) -> Iterator[None]:
        try:
            yield
        except Exception as error:  # the instructor's code may raise anything
            raise CourseError(f"{self._source / slug}: {with_place(error)}") from None

    def _checked(self, slug: str) -> tuple[Lab, Notebook]:
        path = self._source / slug / f"{slug}.ipynb"
        with self._about(slug):
            if slug not in self._ours:
                if problem := why_no_name(slug):
                    raise DsvizError(problem)
                from dsviz.classroom.course.own_labs import completed  # it imports nbgrader

                master = _read(path)
                return customized(slug, completed(slug, master)), master
            original = _ours(slug)
            master = _read(path) if path.exists() else original
            if _edits.digest(master) not in _edits.released() - {_edits.digest(original)}:
                _edits.require_gradable(master, original)
            is_old = "version" not in master.metadata.setdefault("dsviz", original.metadata.dsviz)
            custom = Custom({} if is_old else _edits.weights_of(master, our_lab(slug)))
            if custom.weights or (self.term and slug in self.term.due):
                master.metadata.dsviz.course = {"version": VERSION, "weights": custom.weights}
            return customized(slug, custom), master


def _require_failures(hidden: Hidden, seed: int) -> None:
    """Say how each wrong answer fails, because a typo in it would make it fail too."""
    for name, failure in hidden.failures(seed):
        if not failure:
            raise DsvizError(
                f"the wrong answer {name} passes, so students with that bug would too. Add a "
                "hidden scenario that breaks it, or raise the `budget`; if it is correct after "
                'all, delete it. See "Hidden tests" in docs/own-lab-grading.md'
            )
        print(f"{name} fails, as it should: {failure}", file=sys.stderr, flush=True)


def why_no_name(name: str) -> str:
    """Say why a lab of one's own cannot have this name, or return ""."""
    if re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_-]{0,59}", name) and not is_problem(name):
        return ""
    return "a lab's name has up to 60 letters, digits, - and _, and does not begin like P1"


def _with_worth(notebook: Notebook, lab: Lab) -> Notebook:
    """Say that a course has changed the points, because the lab's text states ours."""
    from nbformat.v4 import new_markdown_cell

    if lab._custom.weights:
        text = _WORTH.format(lab.worth, lab.points)
        notebook.cells.insert(1, new_markdown_cell(text, id="dsviz-worth"))
    return notebook


def _ours(slug: str) -> Notebook:
    return _read(notebooks_of("solutions") / slug / f"{slug}.ipynb")


def _read(path: Path) -> Notebook:
    """Return a notebook without what running it has left, which may quote the solution."""
    import nbformat  # slow to import, and a learner's grade loads this module too

    data = notebook_of(content_of(path.resolve()), path)
    ids: set[object] = {None}
    for number, cell in enumerate(data["cells"]):
        ids.add(id := f"cell-{number}" if cell.get("id") in ids else cell["id"])
        kept = cell.get("metadata", {}).items()
        about = {key: one for key, one in kept if not key.startswith(("dsviz_", "execution"))}
        cell.update(id=id, source=source_of(cell), metadata=about)
        if cell["cell_type"] == "code":
            cell.update(outputs=[], execution_count=None)
    about = {"kernelspec": KERNEL, "language_info": {"name": "python"}}
    about |= {key: one for key, one in data.get("metadata", {}).items() if key == "dsviz"}
    about.get("dsviz", {}).pop("course", None)
    return nbformat.from_dict(data | {"metadata": about, "nbformat_minor": 5})


def is_course_folder(folder: Path, file: str = FILE) -> bool:
    """Whether a folder has a term, or labs. Many other projects have a ``source`` too."""
    has_labs = (folder / "nbgrader_config.py").exists() and (folder / "source").is_dir()
    return has_labs or (folder / file).exists()


def use(course: Course) -> None:
    """Make `lab_named` return this course's labs."""
    COURSE_LABS.clear()
    COURSE_LABS.update({slug: partial(course.lab, slug) for slug in course.names})


@contextmanager
def course_in(folder: Path, file: str = FILE, or_package: bool = False) -> Iterator[Course | None]:
    """Use the course in a folder, if it has one, and turn its mistakes into DsvizErrors.

    Otherwise, `or_package` uses the labs that a class's student package has come with.
    """
    before = dict(COURSE_LABS)
    COURSE_LABS.clear()
    try:
        course = Course(folder, file=file) if is_course_folder(folder, file) else None
        if course:
            use(course)
        elif or_package:
            COURSE_LABS.update({slug: _packaged(slug) for slug in class_data().get("labs", ())})
        yield course
    except CourseError as error:
        raise DsvizError(str(error)) from None
    finally:
        COURSE_LABS.clear()
        COURSE_LABS.update(before)


def _packaged(slug: str) -> Callable[[], Lab]:
    path = notebooks_of("labs") / slug / f"{slug}.ipynb"

    def read() -> Lab:
        handout = notebook_of(path.read_bytes(), path)
        blank = submitted(handout, outline_of(handout)).cells if custom_of(handout).measured else {}
        return customized(slug, replace(custom_of(handout), blank=blank))

    return cache(read)
