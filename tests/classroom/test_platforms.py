"""Exports of learning platforms and other layouts: nobody is lost, and no two people are merged."""

import csv
import json
import sys

import pytest
from classroom.test_students import put, zipped
from labtools import ROOT, notebook

from dsviz.classroom.submissions.layout import collect
from dsviz.errors import DsvizError
from dsviz.grading._notebook.python_version import NewerPythonError, Written, refuse_if_too_new
from dsviz.grading.grade import grade
from dsviz.grading.lab import Mark, Result, lab_named
from dsviz.grading.submission import notebook_of, parsed, read_submission

SLUG = "03-failover"
NB = f"{SLUG}.ipynb"
SOLVED = read_submission(ROOT / "solutions" / SLUG / NB).cells
ZERO = json.dumps(notebook(SLUG, {}))
TWO = json.dumps(notebook(SLUG, {"numbers": SOLVED["numbers"]}))
OTHER = json.dumps(notebook("10-cqrs", {}))
METADATA = """---
submission_901:
  :submitters:
  - {":name": Ada Byron, ":sid": '00417', ":email": ada@example.edu}
  :created_at: 2026-10-14 21:05:11.000000000 Z
  :output: !binary |-
    4pyT
submission_902:
  :submitters:
  - {":name": Ben Ito, ":sid": '00418'}
  - {":name": Li Wei, ":sid": null, ":email": li@example.edu}
"""
GRADESCOPE = {
    "assignment_4100_export/submission_metadata.yml": METADATA,
    f"assignment_4100_export/submission_901/{NB}": TWO,
    f"assignment_4100_export/submission_902/{NB}": ZERO,
}
WHEN = "attempt_2026-10-14-21-05-11"


def labels(*roots, **options):
    found = collect(roots, roots[0].parent / "out", **options)
    return sorted(entry.submitter.label for entries in found.values() for entry in entries)


def table(path):
    with open(path, encoding="utf-8-sig", newline="") as file:
        return list(csv.reader(file))


def overview(path="graded/grades.csv"):
    """Return the headings and the students' lines of grades.csv, with only the labs' columns."""
    head, _, *lines = table(path)
    return [[line[0], *line[4:-2]] for line in (head, *lines)]


@pytest.fixture
def graded(dsviz):
    """Runs `dsviz grade` in a folder with these files; returns the status and what it printed."""
    return lambda files, *arguments: dsviz("grade", *arguments, files=files)


EXPORTS = {
    "Gradescope": (GRADESCOPE, ["Ada Byron (00417)", "Ben Ito (00418), Li Wei (li@example.edu)"]),
    "Blackboard": (
        {
            f"Lab 3_abyron_{WHEN}.txt": "Name: Ada Byron (abyron)\n",
            f"Lab 3_abyron_{WHEN}_{NB}": ZERO,
            f"Lab 3_bito_{WHEN}_{NB}": ZERO,
        },
        ["abyron", "bito"],
    ),
    "Blackboard, with underscores and numbers": (
        {f"Lab_3_{user}_{WHEN}_{NB}": ZERO for user in ("10417", "10418", "li_wei")},
        ["10417", "10418", "li_wei"],
    ),
    "Blackboard, where only the receipt tells": (
        {f"Lab_3_s_1_{WHEN}.txt": "Name: Ada (s_1)\r\n", f"Lab_3_s_1_{WHEN}_{NB}": ZERO},
        ["s_1"],
    ),
    "Brightspace": (
        {
            "index.html": "<html></html>",
            f"51001-7730 - Li Wei - Oct 14, 2026 905 PM - {NB}": ZERO,
            f"51002-7730 - Li Wei - Oct 14, 2026 1040 PM/{NB}": ZERO,
            f"51003-7730 - Ana Ruiz-Paz- 14 October 2026 905 PM - {NB}": ZERO,
        },
        ["Ana Ruiz-Paz (51003)", "Li Wei (51001)", "Li Wei (51002)"],
    ),
    "Canvas": (
        {
            f"liwei_88003_7712003_{NB}": ZERO,
            f"liwei_LATE_88004_7712004_{NB}": ZERO,
            "roydev_88006_text.html": "<p>see my email</p>",
            "poesam_88007_1_a.pdf": "%PDF",
            "poesam_88007_2_b.pdf": "%PDF",
        },
        ["liwei_88003", "liwei_88004", "poesam_88007", "roydev_88006"],
    ),
    "anonymous Canvas": (
        {
            f"anon_aB3xQ_71_{NB}": ZERO,
            f"LATE_anon_48213_72_{NB}": ZERO,
            f"anon_ab3xq_73_{NB}": ZERO,
        },
        ["anon_48213", "anon_aB3xQ", "anon_ab3xq"],
    ),
    "a course folder": (
        {f"fall/submitted/{who}/{SLUG}/{NB}": ZERO for who in "ab"} | {f"fall/source/{NB}": ZERO},
        ["a", "b"],
    ),
}


@pytest.mark.parametrize("wrapper", ["", "downloads/week 3/"])
@pytest.mark.parametrize("as_zip", [False, True])
@pytest.mark.parametrize("export", EXPORTS)
def test_an_export_is_read_however_it_is_wrapped(export, as_zip, wrapper, tmp_path):
    files, expected = EXPORTS[export]
    files = {wrapper + name: content for name, content in files.items()}
    if as_zip:
        root = put(tmp_path, {"class.zip": zipped(files)}) / "class.zip"
    else:
        root = put(tmp_path / "class", files)
    assert labels(root) == expected


AMBIGUOUS = {
    "zipped with its parent": [f"fall/ada/{NB}", f"fall/ben/{NB}"],
    "two parents": ["2026/fall/ada.ipynb", "2026/fall/ben.ipynb"],
    "sections": [f"a/ada/{NB}", f"a/ben/{NB}", f"b/cleo/{NB}"],
    "sorted by lab": [f"{SLUG}/ada/{NB}", f"{SLUG}/ben/{NB}"],
}


@pytest.mark.parametrize("layout", AMBIGUOUS)
def test_a_folder_that_may_be_a_class_stops_the_run_and_the_advice_works(layout, tmp_path):
    root = put(tmp_path, {"c.zip": zipped(dict.fromkeys(AMBIGUOUS[layout], ZERO))}) / "c.zip"
    with pytest.raises(DsvizError, match=r"one student or a class.*--by-folder") as error:
        labels(root)
    inner = str(error.value).partition("different students, pass ")[2].partition(" as the")[0]
    assert labels(type(root)(inner)) == ["ada", "ben"]
    assert len(labels(root, by_folder=True)) == len(AMBIGUOUS[layout])


def test_a_students_own_copies_and_other_labs_stop_nothing(tmp_path):
    names = [NB, f"{SLUG}-Copy1.ipynb", f"{SLUG} (1).ipynb", "final.ipynb"]
    put(tmp_path / "in", {f"ada/{name}": ZERO for name in names} | {"ada/10-cqrs/a.ipynb": OTHER})
    assert labels(tmp_path / "in") == ["ada"] * 5


def test_names_that_only_look_like_canvas_are_not_merged(tmp_path):
    put(tmp_path / "in", {f"cs_101_2026_{name}.ipynb": ZERO for name in ("ada", "ben")})
    with pytest.raises(DsvizError, match="Put each student's files in a folder"):
        labels(tmp_path / "in")


def test_folders_with_different_labs_are_assignments_of_one_class(tmp_path):
    put(tmp_path, {f"week3/ada/{NB}": ZERO, "week9/ada/10-cqrs.ipynb": OTHER})
    assert labels(tmp_path / "week3", tmp_path / "week9") == ["ada", "ada"]


def test_damaged_gradescope_metadata_is_named(tmp_path):
    put(tmp_path / "in", GRADESCOPE | {"assignment_4100_export/submission_metadata.yml": "a: ["})
    with pytest.raises(DsvizError, match=r"submission_metadata\.yml is damaged"):
        labels(tmp_path / "in")


# From the command to its files ------------------------------------------------------------------


def test_each_member_of_a_gradescope_group_gets_the_grade(graded, tmp_path):
    assert graded({"g.zip": zipped(GRADESCOPE)}, "g.zip")[0] == 0
    assert overview()[1:] == [
        ["Ada Byron (00417)", "2"], ["Ben Ito (00418)", "0"], ["Li Wei (li@example.edu)", "0"],
    ]  # fmt: skip
    results = sorted((tmp_path / "graded/gradescope").glob("*/results.json"))
    assert [json.loads(path.read_text())["score"] for path in results] == [2, 0]


def test_a_folder_in_a_zip_can_be_graded(graded, tmp_path):
    files = {"c.zip": zipped({f"fall/ada/{NB}": TWO, f"fall/ben/{NB}": ZERO})}
    assert graded(files, "c.zip")[0] == 2
    assert not (tmp_path / "graded").exists()
    assert graded(files, "c.zip/fall")[0] == 0
    assert overview()[1:] == [["ada", "2"], ["ben", "0"]]


def test_the_best_attempt_counts(graded, tmp_path):
    files = {f"in/Lab 3_abyron_{WHEN}_{NB}": TWO, f"in/Lab 3_abyron_{WHEN[:-1]}9_{NB}": ZERO}
    assert graded(files, "in")[0] == 0
    assert overview() == [["student", SLUG], ["abyron", "2"]]


def test_late_work_is_flagged(graded, tmp_path):
    files = {f"in/itoben_LATE_88002_7_{NB}": TWO, f"in/liwei_88003_8_{NB}": ZERO}
    assert "Late, with no penalty applied: itoben_88002." in graded(files, "in")[1]
    assert [line[-2] for line in table(tmp_path / "graded/marks.csv")] == ["late", "late", ""]


def test_a_worse_late_attempt_does_not_make_a_student_late(graded):
    files = {f"in/alderpia_301_9001_{NB}": TWO, f"in/alderpia_LATE_301_9011_{NB}": ZERO}
    assert "Late" not in graded(files, "in")[1]


def test_two_moodle_assignments_give_one_line_per_student(graded, tmp_path):
    files = {
        "03.zip": zipped({
            f"Ada Byron_5501_assignsubmission_file/{NB}": TWO,
            f"Li Wei_5502_assignsubmission_file/{NB}": TWO,
            f"Li Wei_5503_assignsubmission_file/{NB}": ZERO,
        }),
        "10.zip": zipped({"Ada Byron_6120_assignsubmission_file/10-cqrs.ipynb": OTHER}),
    }  # fmt: skip
    assert graded(files, "03.zip", "10.zip")[0] == 0
    assert overview()[1:] == [
        ["Ada Byron", "2", "0"],
        ["Li Wei_5502_assignsubmission_file", "2", ""],
        ["Li Wei_5503_assignsubmission_file", "0", ""],
    ]


def test_namesakes_in_two_sections_get_two_lines_and_two_pages(graded, tmp_path):
    status, said = graded({f"a/liwei/{NB}": TWO, f"b/liwei/{NB}": ZERO}, "a", "b")
    assert (status, "kept apart: a/liwei, b/liwei" in said) == (0, True)
    assert overview()[1:] == [["a/liwei", "2"], ["b/liwei", "0"]]
    assert len(list((tmp_path / "graded/feedback").iterdir())) == 2


def test_a_stray_notebook_beside_the_lab_is_only_noted(graded):
    empty = json.dumps({"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5})
    status, said = graded({f"in/ben/{NB}": TWO, "in/ben/Untitled.ipynb": empty}, "in")
    assert status == 0
    assert "ignored Untitled.ipynb" in said
    assert "Not graded" not in said


def test_the_roster_is_filled_in_and_an_unknown_student_fails_the_run(graded, tmp_path):
    files = {f"in/417/{NB}": TWO, f"in/zoe/{NB}": TWO, "r.csv": "Name;ID\nAda;00417\nBen;00418\n"}
    status, said = graded(files, "in", "--roster", "r.csv")
    assert status == 1
    assert "No matching submission: Ben (00418)." in said
    assert "zoe: not in the roster" in said
    written = (tmp_path / "graded" / f"gradebook-r-{SLUG}.csv").read_text("utf-8-sig").splitlines()
    assert written == [f"Name;ID;{SLUG}", "Ada;00417;2"]


def test_gradescopes_results(graded, tmp_path):
    options = ("submission", "--gradescope", "results/results.json", "--lab", SLUG)
    assert graded({f"submission/{NB}": TWO, "submission/notes.txt": "hi"}, *options)[0] == 0
    results = json.loads((tmp_path / "results/results.json").read_text())
    summary, *tests = results["tests"]
    assert results["score"] == sum(test["score"] for test in tests) == 2
    assert sum(test["max_score"] for test in tests) == 10
    assert tests[0]["name"] == "a former leader is fenced"
    hidden = [not check.visible for check in lab_named(SLUG).checks if check.points]
    assert [test.get("visibility") == "after_due_date" for test in tests][: len(hidden)] == hidden
    assert ({*hidden}, summary["visibility"]) == ({True, False}, "after_due_date")
    assert "2 of 10" in summary["output"]
    assert "2 of 10" not in results["output"]
    assert graded({f"submission/{NB}": OTHER}, *options)[0] == 2
    results = json.loads((tmp_path / "results/results.json").read_text())
    assert results["output"].startswith(f"Not graded: this notebook is for 10-cqrs, not for {SLUG}")


# Files that cannot be graded ---------------------------------------------------------------------

NOT_JSON = {
    '{\n "cells": [\n<<<<<<< HEAD\n1\n=======\n2\n>>>>>>> main\n]}': "git conflict markers",
    "\n\n<!DOCTYPE html>\n<html>": "a web page",
    "# %%\nfrom dsviz import Node\n": "Python source",
    "version https://git-lfs.github.com/spec/v1\n": "Git LFS pointer",
    "%PDF-1.7": "a PDF",
    ZERO[:500]: "may be truncated",
    " \n": "it is empty",
}


@pytest.mark.parametrize("content", NOT_JSON, ids=NOT_JSON.values())
def test_a_file_that_is_no_notebook_is_told_what_it_is(content, tmp_path):
    with pytest.raises(DsvizError, match=NOT_JSON[content]):
        notebook_of(content.encode(), tmp_path / NB)


def on_python(version, cells):
    made = notebook(SLUG, cells)
    made["metadata"]["language_info"] = {"name": "python", "version": version}
    return json.dumps(made)


@pytest.mark.parametrize("code", ["future ?! syntax", "from itertools import later\n@later"])
def test_code_for_a_newer_python_gets_no_grade_and_both_versions_are_named(code, graded, tmp_path):
    cells = {"append": f"{code}\n{SOLVED['append']}"}
    files = {f"in/ada/{NB}": on_python("3.99.1", cells), f"in/ben/{NB}": on_python("3.9.2", cells)}
    status, said = graded(files, "in")
    assert status == 1
    assert "written with Python 3.99" in said
    assert "grader's Python {}.{}".format(*sys.version_info) in said
    assert overview()[1:] == [["ada", ""], ["ben", "0"]]


def test_an_ordinary_mistake_on_a_newer_python_is_graded(tmp_path):
    content = on_python("3.99.1", {"numbers": SOLVED["numbers"]}).encode()
    assert grade(parsed(content, tmp_path / NB)).points == 2


def test_full_points_stand_whatever_else_is_in_the_notebook():
    newer = Written((3, 99), unparsed=True)
    refuse_if_too_new(newer, Result(SLUG, (Mark("all", 10, 10, "fine"),)))
    with pytest.raises(NewerPythonError):
        refuse_if_too_new(newer, Result(SLUG, (Mark("all", 9, 10, "wrong"),)))
