"""A request for review reaches the instructor, and a grade is repeated until it is reviewed."""

import json

import pytest
from class_grading import AtOnce, grade_folder
from classroom.test_platforms import NB, SLUG, ZERO, overview, table
from classroom.test_students import put
from labtools import notebook

from dsviz.classroom.workers import work
from dsviz.commands.cli import main
from dsviz.grading.lab import Mark, Result

BUSY = json.dumps(notebook(SLUG, {"numbers": "pass  # busy"}))


@pytest.fixture
def graded(tmp_path, monkeypatch):
    """Return what grades a class on a slow or a fast machine, and says how many it graded."""
    root = tmp_path / "class"
    put(root, {f"ada&co/{NB}": ZERO, "ada&co/second.ipynb": BUSY, f"ben/{NB}": ZERO})

    def run(is_slow=True):
        def grade(submission, cores):
            is_busy = "# busy" in submission.cells["numbers"]
            is_cut = is_slow and is_busy
            mark = Mark("hidden", 9 if is_busy else 8, 10, ".", holds=True, _incomplete=is_cut)
            return Result(SLUG, (mark,), ("too slow",) if is_cut else ())

        monkeypatch.setattr(work, "grade", grade)
        grade_folder(root, tmp_path / "graded", executor := AtOnce())
        return len(executor.done)

    return run


def test_the_grade_is_repeated_until_it_is_complete(graded):
    assert (graded(), graded(), overview()[1]) == (2, 1, ["ada&co", "8"])
    assert (graded(is_slow=False), graded(), overview()[1]) == (1, 0, ["ada&co", "9"])


@pytest.mark.parametrize(("option", "points"), [("--accept", "9"), ("--keep", "8")])
def test_the_grade_is_not_repeated_once_it_is_reviewed(graded, option, points):
    graded()
    assert main(["decide", "ada&co", SLUG, option]) == 0
    assert (graded(), overview()[1]) == (0, ["ada&co", points])


def test_the_table_and_the_report_name_the_notebook_and_the_lecture_does_not(graded, tmp_path):
    def read(name):
        return (tmp_path / "graded" / name).read_text("utf-8")

    graded()
    [flagged] = (line for line in table("graded/marks.csv")[1:] if line[-1])
    assert (flagged[-4], flagged[-1]) == ("ada&co/second.ipynb", "review")
    private = read("report.html").partition("private review")[2].partition("</details>")[0]
    assert "ada&" not in read("lecture.html")
    assert ">ben<" not in private
    for text in ("Review 1 grade by hand", "ada&amp;co", "Too slow", flagged[-3]):
        assert text in private
    graded(is_slow=False)
    assert "private review" not in read("report.html")
