"""An instructor's walk with nbgrader, by its own commands: from an empty folder to marks."""

import csv
import dataclasses
import json
import os
import re
import sys
from html import unescape

import pytest
from forked import run_module
from labtools import ROOT, notebook, released_lab, written
from nbgrader.api import Gradebook

from dsviz.grading.grade import grade
from dsviz.grading.lab import all_labs
from dsviz.grading.submission import read_submission
from dsviz.grading.variant import read_secret, variant

SLUG = "04-quorum"
QUICK = "--JudgeExecute.thorough=False"
PATH = os.path.dirname(sys.executable) + os.pathsep + os.environ["PATH"]  # nbgrader runs alembic


def command(folder, *words, seconds=280, status=0):
    """Run a command as a person would, and return what it said."""
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PATH": PATH}
    ended, said = run_module(words, folder, environment, seconds)
    assert ended == status, said
    return said


def exported(course, column="score"):
    with open(course / "grades.csv", encoding="utf-8") as file:
        return {line["student_id"]: line[column] for line in csv.DictReader(file)}


def handed_in(course):
    """What six students hand in: the answers to the questions are right, the rest is as it is."""
    master = json.loads((ROOT / "solutions" / SLUG / f"{SLUG}.ipynb").read_text(encoding="utf-8"))
    answered = next(c for c in master["cells"] if c["id"] == "choices")
    made = notebook(SLUG, {"choices": "".join(answered["source"])})
    doubled = json.loads(json.dumps(made))
    doubled["cells"] += [c for c in doubled["cells"] if c["id"] in ("choices", "check-all")]
    bare = json.loads(json.dumps(made))
    bare["cells"] = [c for c in bare["cells"] if c["id"] in ("choices", "store")]
    for cell in bare["cells"]:
        cell["metadata"] = {}
    other = json.loads(json.dumps(made))
    other["metadata"]["dsviz"]["lab"] = "18-write-ahead-log"
    for student, work in (("ada", made), ("bob", doubled), ("cleo", bare), ("dan", other)):
        folder = course / "submitted" / student / SLUG
        folder.mkdir(parents=True)
        written(folder, work, f"{SLUG}.ipynb")
    renamed = course / "submitted" / "finn" / SLUG
    renamed.mkdir(parents=True)
    written(renamed, made, f"{SLUG}-finn.ipynb")
    (course / "submitted" / "eve" / SLUG).mkdir(parents=True)
    (course / "submitted" / "eve" / SLUG / f"{SLUG}.ipynb").write_text("{ no JSON")
    return {"ada": 2.0, "bob": 2.0, "cleo": 2.0, "dan": 0.0, "eve": 0.0, "finn": 2.0}


@pytest.mark.slow
def test_from_an_empty_folder_to_exported_marks(tmp_path):
    told = command(tmp_path, "dsviz", "classroom", "fall")
    assert "nbgrader generate_assignment" in told
    course = tmp_path / "fall"
    command(course, "nbgrader", "generate_assignment", SLUG)
    release = json.loads((course / "release" / SLUG / f"{SLUG}.ipynb").read_text(encoding="utf-8"))
    own = json.loads((ROOT / "labs" / SLUG / f"{SLUG}.ipynb").read_text(encoding="utf-8"))
    assert [c["source"] for c in release["cells"]] == [c["source"] for c in own["cells"]]

    deserved = handed_in(course)
    said = command(course, "nbgrader", "autograde", SLUG)
    assert "There was an error" not in said
    command(course, "nbgrader", "export")
    assert {who: float(got) for who, got in exported(course, "raw_score").items()} == deserved

    command(course, "nbgrader", "generate_feedback", SLUG)
    feedback = (course / "feedback" / "ada" / SLUG / f"{SLUG}.html").read_text(encoding="utf-8")
    [framed] = re.findall(r'<iframe [^>]*srcdoc="([^"]*)"', feedback)
    assert "<strong>2</strong> of 10 points" in unescape(framed)

    auto = course / "autograded" / "dan" / SLUG / f"{SLUG}.ipynb"
    assert "this notebook is for 18-write-ahead-log" in auto.read_text(encoding="utf-8")
    auto = course / "autograded" / "eve" / SLUG / f"{SLUG}.ipynb"
    assert "it is not JSON" in auto.read_text(encoding="utf-8")
    secret = (course / "course.secret").read_text().strip()
    for path in (course / "autograded").rglob("*.ipynb"):
        assert secret not in path.read_text(encoding="utf-8")

    # The other way gives the same marks.
    command(course, "dsviz", "grade", "submitted", "--out", "other")
    rows = json.loads((course / "other/marks.json").read_bytes())
    assert {row["student"]: row["points"] for row in rows if row["lab"] == SLUG} == deserved


def autograded(tmp_path, slug):
    """Return the quick scores of the solution (bob) and the blank lab (cleo)."""
    course = tmp_path / "fall"
    command(tmp_path, "dsviz", "classroom", "fall")
    command(course, "nbgrader", "generate_assignment", slug)
    new, blank = (ROOT / folder / slug / f"{slug}.ipynb" for folder in ("solutions", "labs"))
    for student, file in {"bob": new, "cleo": blank}.items():
        (course / "submitted" / student / slug).mkdir(parents=True)
        (course / "submitted" / student / slug / f"{slug}.ipynb").write_bytes(file.read_bytes())
    command(course, "nbgrader", "autograde", slug, QUICK, seconds=900)
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
        return {one.student.id: one.score for one in book.assignment_submissions(slug)}


@pytest.mark.parametrize("beside", [(), ("05-idempotence-blank.ipynb",)], ids=["alone", "second"])
def test_a_notebook_of_version_1_is_not_graded_and_the_others_are(tmp_path, beside):
    slug, course = "05-idempotence", tmp_path / "fall"
    command(tmp_path, "dsviz", "classroom", "fall")
    command(course, "nbgrader", "generate_assignment", slug)
    ada, bob = (course / "submitted" / student / slug for student in ("ada", "bob"))
    for folder, made in ((ada, released_lab(1)), (bob, notebook(slug, {}))):
        folder.mkdir(parents=True)
        written(folder, made)
    for name in beside:
        written(ada, notebook(slug, {}), name)
    said = command(course, "nbgrader", "autograde", slug, status=1)
    assert "There was an error processing assignment" in said
    assert "commit 75bfdb57" in said
    graded = course.glob(f"autograded/*/{slug}/*.ipynb")
    assert [path.parent.parent.name for path in graded] == ["bob"]
    said = command(course, "nbgrader", "export", status=1)
    assert f"ada has no score for {slug}: a submission has not been graded" in said
    assert exported(course) == {"ada": "", "bob": "0.0"}


@pytest.mark.slow
@pytest.mark.parametrize("slug", all_labs())
def test_both_routes_give_the_solution_and_the_blank_lab_the_same_points(tmp_path, slug):
    scores = autograded(tmp_path, slug)
    secret = read_secret(tmp_path / "fall" / "course.secret")
    for student, score in scores.items():
        read = read_submission(tmp_path / "fall" / "submitted" / student / slug / f"{slug}.ipynb")
        seeded = dataclasses.replace(read, lab=variant(read.lab, secret))
        assert grade(seeded).points == score
    assert scores == {"bob": 10, "cleo": 0}
