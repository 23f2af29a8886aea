"""A request for review reaches the instructor, and a grade is repeated until it is reviewed."""

import csv
import json

import pytest
from classroom.test_classroom import AtOnce, recorded
from classroom.test_platforms import NB, SLUG, ZERO
from classroom.test_students import put
from labtools import notebook

from dsviz.classroom import work
from dsviz.classroom.many import Settings, grade_folder, notebooks
from dsviz.classroom.outputs import best_grades, tables_of
from dsviz.grading.lab import Mark, Result

BUSY = json.dumps(notebook(SLUG, {"numbers": "pass  # busy"}))


@pytest.fixture
def graded(tmp_path, monkeypatch):
    """Return what grades a class. It returns the rows, and whether each new grade was thorough."""
    root = tmp_path / "class"
    put(root, {f"ada&co/{NB}": ZERO, "ada&co/second.ipynb": BUSY, f"ben/{NB}": ZERO})

    def run(is_slow=True, reviewed=()):
        made = []

        def grade(submission, cores):
            made.append(submission.lab._thorough)
            is_cut = is_slow and "# busy" in submission.cells["numbers"]
            mark = Mark("hidden", 10 - is_cut, 10, "passed.", holds=True, _incomplete=is_cut)
            return Result(SLUG, (mark,), ("too slow",) * is_cut)

        monkeypatch.setattr(work, "grade", grade)
        settings = Settings(thorough=True, reviewed={row["key"]: row for row in reviewed})
        return grade_folder(notebooks(root), root, tmp_path, AtOnce(), settings), made

    return run


def test_the_grade_is_repeated_until_it_is_complete_or_reviewed(graded):
    rows = graded()[0]
    assert graded()[1] == [True]
    assert graded(reviewed=rows[1:2])[1] == []
    assert graded(is_slow=False)[1] == [True]
    assert graded()[1] == []


def test_a_review_is_open_unless_another_notebook_has_every_point(graded):
    full, cut, _ = graded()[0]
    for others, is_open in (([], True), ([full | {"points": 9}], True), ([full], False)):
        assert best_grades([cut, *others])["ada&co", SLUG].needs_review == is_open


def test_the_table_and_the_report_name_the_notebook_and_the_lecture_does_not(graded, tmp_path):
    rows = graded()[0]
    files = {name: text.decode() for name, text in tables_of(recorded(rows), tmp_path).items()}
    lines = csv.reader(files["marks.csv"].splitlines())
    assert [line[-1] for line in lines] == ["needs_review", "", "review", ""]
    private = files["report.html"].partition("private review")[2].partition("</details>")[0]
    assert "ada&" not in files["lecture.html"]
    assert ">ben<" not in private
    for text in ("Review 1 grade by hand", "ada&amp;co", "too slow", rows[1]["feedback"]):
        assert text in private
    assert b"private review" not in tables_of(recorded(graded(False)[0]), tmp_path)["report.html"]
