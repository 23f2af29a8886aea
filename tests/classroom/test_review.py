"""A request for review reaches the instructor, and a grade is repeated until it is reviewed."""

import csv
import json

import pytest
from classroom.test_classroom import AtOnce
from classroom.test_nbgrader import command
from classroom.test_platforms import NB, SLUG, ZERO
from classroom.test_students import put
from labtools import notebook
from nbgrader.api import Gradebook

from dsviz.classroom import work
from dsviz.classroom.many import grade_folder, notebooks, write_csv
from dsviz.classroom.report import write_report
from dsviz.grading.lab import Mark, Result

# Stands in for a machine that is too slow to finish a search while the file "slow" exists.
SLOW_MACHINE = """
import os
import dsviz.classroom.nbgrader
from dsviz.grading.lab import Mark, Result

def grade(submission):
    is_cut = os.path.exists("slow") and "# busy" in submission.cells["numbers"]
    mark = Mark("hidden", 3, 3, "passed.", holds=True, _incomplete=is_cut)
    return Result(submission.lab.slug, (mark,), ("too slow",) * is_cut)

dsviz.classroom.nbgrader.grade = grade
"""
BUSY = json.dumps(notebook(SLUG, {"numbers": "pass  # busy"}))


@pytest.fixture
def graded(tmp_path, monkeypatch):
    """Return what grades a class. It returns the rows, and whether each new grade was thorough."""
    root = tmp_path / "class"
    put(root, {f"ada&co/{NB}": ZERO, "ada&co/second.ipynb": BUSY, f"ben/{NB}": ZERO})

    def run(is_slow=True, thorough=False):
        made = []

        def grade(submission, at_once):
            made.append(submission.lab._thorough)
            is_cut = is_slow and "# busy" in submission.cells["numbers"]
            mark = Mark("hidden", 10 - is_cut, 10, "passed.", holds=True, _incomplete=is_cut)
            return Result(SLUG, (mark,), ("too slow",) * is_cut)

        monkeypatch.setattr(work, "grade", grade)
        return grade_folder(notebooks(root), root, tmp_path, AtOnce(), thorough=thorough), made

    return run


@pytest.mark.parametrize("thorough", [False, True])
def test_the_grade_is_repeated_as_thoroughly_until_it_is_complete(graded, thorough):
    graded(thorough=thorough)
    assert graded(thorough=thorough)[1] == [thorough]
    assert graded(is_slow=False)[1] == [thorough]
    assert graded()[1] == []


def test_the_table_and_the_closed_part_of_the_report_name_the_notebook(graded, tmp_path):
    rows = graded()[0]
    write_csv(rows, tmp_path / "marks.csv")
    lines = csv.reader((tmp_path / "marks.csv").read_text("utf-8").splitlines())
    assert [line[-1] for line in lines] == ["needs_review", "", "review", ""]
    html = write_report(rows, tmp_path).read_text("utf-8")
    public, _, private = html.partition('<details class="box private review">')
    private = private.partition("</details>")[0]
    assert "ada&" not in public
    assert ">ben<" not in private
    for text in ("Review 1 grade by hand", "ada&amp;co", "too slow", rows[1]["feedback"]):
        assert text in private
    assert "private review" not in write_report(graded(False)[0], tmp_path).read_text("utf-8")


def test_nbgrader_warns_flags_and_grades_again(tmp_path):
    command(tmp_path, "dsviz", "classroom", "fall")
    course = tmp_path / "fall"
    with open(course / "nbgrader_config.py", "a", encoding="utf-8") as file:
        file.write(SLOW_MACHINE)
    command(course, "nbgrader", "generate_assignment", SLUG)
    put(course / "submitted", {f"ada/{SLUG}/{NB}": BUSY, f"ben/{SLUG}/{NB}": ZERO})
    (course / "slow").touch()
    said = command(course, "nbgrader", "autograde", SLUG)
    assert f"WARNING] Review ada's grade for {SLUG} by hand. too slow" in said
    assert "Review ben" not in said

    page = course / "feedback" / "ada" / SLUG / "page.html"
    put(page.parent, {page.name: "feedback"})
    for is_open in (False, True):
        with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
            book.find_submission_notebook(SLUG, SLUG, "ada").flagged = is_open
            book.db.commit()
        said = command(course, "nbgrader", "autograde", SLUG)
        assert ("by hand" in said, page.exists()) == (is_open, not is_open)

    (course / "slow").unlink()
    for skipped in (1, 2):
        said = command(course, "nbgrader", "autograde", SLUG)
        assert (said.count("Skipping existing"), "by hand" in said) == (skipped, False)
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
        flags = {one.student.id: one.flagged for one in book.notebook_submissions(SLUG, SLUG)}
    assert flags == {"ada": True, "ben": False}
