"""nbgrader's commands, without options, export the grade that counts or none."""

import json
import shutil
from contextlib import contextmanager
from datetime import timedelta

import nbformat
import pytest
from classroom import test_nbgrader
from classroom.terms import grades, worth
from classroom.test_nbgrader import QUICK, command, exported
from classroom.test_platforms import NB, SLUG, TWO, ZERO
from classroom.test_students import put, zipped
from labtools import ROOT, notebook
from nbgrader.api import Gradebook

from dsviz.classroom.course.creating import make_course
from dsviz.classroom.nbgrader.autograding import JudgeExecute, _graded_cells
from dsviz.classroom.submissions.copies import REVIEW_NOTE
from dsviz.errors import DsvizError
from dsviz.grading.lab import all_labs
from dsviz.grading.submission import read_submission

# Stands in for a machine that is too slow to finish a search while the file "slow" exists.
SLOW_MACHINE = """
import os
import dsviz.classroom.workers.work
from dsviz.grading.lab import Mark, Result

def grade(submission, cores):
    is_cut = os.path.exists("slow") and "# busy" in submission.cells["numbers"]
    mark = Mark("hidden", 3, 10, "passed.", holds=True, _incomplete=is_cut)
    return Result(submission.lab.slug, (mark,), ("too slow",) * is_cut)

dsviz.classroom.workers.work.grade = grade
"""
BUSY = json.dumps(notebook(SLUG, {"numbers": "pass  # busy"}))


def released(tmp_path, slug=SLUG):
    course = tmp_path / "fall"
    make_course(course)
    command(course, "nbgrader", "generate_assignment", slug)
    return course


@pytest.fixture
def course(tmp_path):
    return released(tmp_path)


def configure(course, text):
    with open(course / "nbgrader_config.py", "a", encoding="utf-8") as file:
        file.write(text + "\n")


def hand_in(course, **notebooks):
    put(course / "submitted", {f"{who}/{SLUG}/{NB}": work for who, work in notebooks.items()})


def autograde(course, *options, status=0):
    return command(course, "nbgrader", "autograde", SLUG, *options, status=status)


def export(course, *options, status=0):
    command(course, "nbgrader", "export", *options, status=status)
    return exported(course)


def graded(course, student, slug=SLUG):
    return (course / "autograded" / student / slug / f"{slug}.ipynb").read_text("utf-8")


@contextmanager
def by_hand(course, student, slug=SLUG):
    """Change a submission in the gradebook, as the formgrader does."""
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
        yield book.find_submission_notebook(slug, slug, student)
        book.db.commit()


def test_a_grade_is_thorough_and_a_preview_is_not_exported(course):
    hand_in(course, ada=TWO)
    assert "a preview" in autograde(course, QUICK)
    assert "thorough grade" not in graded(course, "ada")
    assert export(course, status=1) == {"ada": ""}
    assert "a preview" not in autograde(course)
    assert "thorough grade" in graded(course, "ada")
    assert "Skipping existing" in autograde(course, QUICK)
    configure(course, "c.JudgeExecute.thorough = True")
    assert "Skipping existing" in autograde(course)
    assert export(course) == {"ada": "2.0"}


def test_the_reference_solution_is_not_a_students_work(tmp_path):
    slug = "00-your-first-node"
    name, course = f"{slug}.ipynb", released(tmp_path, slug)
    solution, blank = ((ROOT / top / slug / name).read_bytes() for top in ("solutions", "labs"))
    cells = read_submission(ROOT / "labs" / slug / name).cells
    last = list(cells)[-1]
    own = json.dumps(notebook(slug, {last: cells[last] + "\n# my own try"}))
    clone = {f"a/solutions/{name}": solution, f"a/course/{name}": "{ not a lab"}
    put(course / "submitted", {
        f"ada/{slug}/{name}": own,
        f"ada/{slug}/0-clone.zip": zipped(clone | {f"a/labs/{name}": blank}),
        f"ben/{slug}/{name}": solution,
        f"cy/{slug}/clone.zip": zipped(clone | {f"a/labs/{name}": blank}),
        f"di/{slug}/{name}": blank,
    })  # fmt: skip
    said = command(course, "nbgrader", "autograde", slug, seconds=1200)
    assert f"Review ben's grade for {slug} by hand. {REVIEW_NOTE.capitalize()}" in said
    assert "# my own try" in graded(course, "ada", slug)
    assert export(course, status=1) == {"ada": "0.0", "ben": "", "cy": "0.0", "di": "0.0"}
    with by_hand(course, "ben", slug) as submission:
        submission.flagged = False
    assert export(course) == {"ada": "0.0", "ben": "10.0", "cy": "0.0", "di": "0.0"}


def test_a_broken_file_does_not_hide_the_notebook_beside_it(course):
    put(course / "submitted" / "ada" / SLUG, {"a.ipynb": "{ cut off", NB: TWO})
    autograde(course)
    assert export(course) == {"ada": "2.0"}


def test_nbgrader_warns_flags_and_grades_again(course):
    configure(course, SLOW_MACHINE)
    hand_in(course, ada=BUSY, ben=ZERO)
    (course / "slow").touch()
    said = autograde(course)
    assert f"WARNING] Review ada's grade for {SLUG} by hand. Too slow" in said
    assert "Review ben" not in said

    assert "Grading 1 notebook" in autograde(course)
    assert export(course, status=1) == {"ada": "", "ben": "3.0"}
    with by_hand(course, "ada") as submission:
        submission.flagged = False
    assert export(course) == {"ada": "3.0", "ben": "3.0"}
    assert "Grading" not in autograde(course)
    command(course, "dsviz", "decide", "ada", SLUG, "--withdraw")
    assert "Review ada's grade" in autograde(course)

    (course / "slow").unlink()
    for skipped in (1, 2):
        said = autograde(course)
        assert (said.count("Skipping existing"), "by hand" in said) == (skipped, False)
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
        flags = {one.student.id: one.flagged for one in book.notebook_submissions(SLUG, SLUG)}
    assert flags == {"ada": True, "ben": False}
    assert export(course) == {"ada": "3.0", "ben": "3.0"}


def test_the_export_is_nbgraders_own_except_for_what_is_not_graded(course):
    hand_in(course, ada=TWO, ben=ZERO)
    command(course, "nbgrader", "db", "student", "add", "absent", "--last-name=Ito")
    autograde(course)
    assert export(course) == {"absent": "0.0", "ada": "2.0", "ben": "0.0"}
    plain = ("--exporter=nbgrader.plugins.CsvExportPlugin", "--to=plain.csv")
    command(course, "nbgrader", "export", *plain)
    assert (course / "plain.csv").read_bytes() == (course / "grades.csv").read_bytes()

    hand_in(course, ben=worth(1), late=worth(1), copier=TWO)
    said = command(course, "nbgrader", "export", status=1)
    assert "ben has an earlier attempt's score" in said
    assert "late has no score" in said
    assert exported(course, "raw_score") == {
        "absent": "0.0",
        "ada": "2.0",
        "ben": "0.0",
        "copier": "2.0",
        "late": "",
    }
    assert export(course, "--student=ada") == {"ada": "2.0"}

    edited = (course / "grades.csv").read_text("utf-8").replace("2.0", "9.0")
    (course / "grades.csv").write_text(edited, "utf-8")
    for name in ("course.secret", "grades.csv"):
        before = (course / name).read_bytes()
        said = command(course, "nbgrader", "export", f"--to={name}", status=1)
        assert ("dsviz did not write it" in said, (course / name).read_bytes()) == (True, before)


def test_points_that_were_set_by_hand_stay_and_reach_the_feedback(course):
    hand_in(course, ada=ZERO)
    assert "by hand" not in autograde(course)
    command(course, "nbgrader", "generate_feedback", SLUG)
    with by_hand(course, "ada") as submission:
        next(one for one in submission.grades if one.name == "check-all").manual_score = 5
    command(course, "nbgrader", "generate_feedback", SLUG)
    assert "5.0 / 10.0" in (course / "feedback/ada" / SLUG / f"{SLUG}.html").read_text("utf-8")
    hand_in(course, ada=TWO)
    assert "ada keeps the points that you set by hand" in autograde(course)
    assert export(course) == {"ada": "7.0"}
    with by_hand(course, "ada") as submission:
        next(one for one in submission.grades if one.name == "check-all").manual_score = None
    assert export(course) == {"ada": "2.0"}
    command(course, "dsviz", "decide", "ada", SLUG, "--points", "9")
    command(course, "nbgrader", "generate_feedback", SLUG)
    assert "9.0 / 10.0" in (course / "feedback/ada" / SLUG / f"{SLUG}.html").read_text("utf-8")
    assert export(course) == {"ada": "9.0"}


def test_a_tas_manual_scores_survive_a_merge(course):
    hand_in(course, ada=TWO)
    autograde(course)
    laptop = shutil.copytree(course, course.with_name("ta"))
    with by_hand(laptop, "ada") as submission:
        next(one for one in submission.grades if one.name == "check-all").manual_score = 5
    assert export(laptop) == {"ada": "7.0"}
    command(course, "dsviz", "grade", "../ta/graded")
    assert export(course) == {"ada": "7.0"}


def test_a_score_or_an_extension_can_be_removed_after_the_folder_is_renamed(course):
    steps = f'time_zone = "UTC"\nsteps = [{{ lab = "{SLUG}", due = 2026-10-12 }}]\n'
    put(course, {"course.toml": f"{steps}[late]\npercent_per_day = 10"})
    hand_in(course, ada=TWO)
    put(course, {f"submitted/ada/{SLUG}/timestamp.txt": "2026-10-13 10:00:00 UTC"})
    autograde(course)
    for score, extension, points in ((5, timedelta(1), "7.0"), (None, None, "1.0")):
        with by_hand(course, "ada") as submission:
            next(one for one in submission.grades if one.name == "check-all").manual_score = score
            submission.assignment.extension = extension
        assert export(course) == {"ada": points}
        course = course.rename(course.with_name(f"renamed-{points}"))


def test_a_due_date_and_a_penalty_apply_to_what_is_already_graded(course):
    hand_in(course, ada=TWO, ben=TWO)
    for student, day in (("ada", 15), ("ben", 14)):
        put(course, {f"submitted/{student}/{SLUG}/timestamp.txt": f"2026-10-{day} 10:00:00 UTC"})
    autograde(course)
    command(course, "nbgrader", "db", "assignment", "add", SLUG, "--duedate=2026-10-14 23:59 UTC")
    configure(course, 'c.AssignLatePenalties.plugin_class = "late.Rule"')
    for penalty, score in (("1", "1.0"), ("0.5", "1.5")):
        rule = f"def late_submission_penalty(self, *_): return {penalty}"
        base = "from nbgrader.plugins import BasePlugin"
        put(course, {"late.py": f"{base}\nclass Rule(BasePlugin):\n    {rule}\n"})
        assert autograde(course).count("Skipping existing") == 1
        assert export(course) == {"ada": score, "ben": "2.0"}
    assert autograde(course).count("Skipping existing") == 2
    command(course, "dsviz", "grade")
    assert grades(folder=course / "graded") == {"ada": "1.5", "ben": "2"}


def test_without_the_sandbox_or_the_secret_nothing_is_graded_or_removed(course, monkeypatch):
    hand_in(course, ada=ZERO)
    autograde(course)
    hand_in(course, ada=TWO)
    before = graded(course, "ada"), (course / "gradebook.db").read_bytes()
    shutil.move(course / "course.secret", course / "elsewhere")
    assert "course secret" in autograde(course, status=1)
    shutil.move(course / "elsewhere", course / "course.secret")
    monkeypatch.setattr(test_nbgrader, "PATH", test_nbgrader.PATH.split(":")[0])
    said = autograde(course, status=1)
    assert "apt install bubblewrap" in said
    assert "c.JudgeExecute.no_sandbox = True" in said
    assert "Traceback" not in said
    assert (graded(course, "ada"), (course / "gradebook.db").read_bytes()) == before
    configure(course, "c.JudgeExecute.no_sandbox = True")
    autograde(course)
    assert export(course) == {"ada": "2.0"}


@pytest.mark.parametrize("slug", all_labs())
def test_every_point_of_a_lab_has_a_graded_cell(slug):
    master = nbformat.read(ROOT / "solutions" / slug / f"{slug}.ipynb", as_version=4)
    lab = all_labs()[slug]
    cells = {cell.id: cell for cell in master.cells}
    assert all(name in cells for name in _graded_cells(master, lab).values())
    cells["check-all"].metadata.nbgrader.points = 80
    with pytest.raises(DsvizError, match="does not have the current points"):
        _graded_cells(master, lab)


def test_the_student_package_does_not_grade_a_class(monkeypatch):
    """It could not recognize a copy of the reference solution."""
    JudgeExecute(no_sandbox=True).require_ready()
    monkeypatch.setattr("dsviz.content._installation.__version__", "1.0+student")
    with pytest.raises(DsvizError, match="needs the full package"):
        JudgeExecute(no_sandbox=True).require_ready()
