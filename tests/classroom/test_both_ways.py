"""A class in which everybody did something else to a right answer: full marks, by either way."""

import csv
import json

import nbformat
import pytest
from classroom.test_nbgrader import QUICK, command
from classroom.test_students import put, zipped
from grading.test_green_means_points import DONE, SLUG, Changed
from nbgrader.api import Gradebook

pytestmark = [pytest.mark.slow, pytest.mark.timeout(7200)]
SECONDS_EACH = 60  # for one notebook, on a slow machine that runs another test too


def handed_in():
    """Yield each student with the name and the content of their file."""
    for change in DONE:
        lab = Changed()
        change(lab)
        yield change.__name__, f"{SLUG}.ipynb", json.dumps(lab.made)
    made = Changed().made
    text = json.dumps(made)
    yield "renamed", "Copy of my lab.ipynb", text
    yield "as_json", f"{SLUG}.ipynb.json", text
    yield "as_text", f"{SLUG}.ipynb.txt", text
    yield "in_capitals", f"{SLUG}.IPYNB", text
    yield "in_a_folder", f"final/{SLUG}.ipynb", text
    yield "zipped", "lab.zip", zipped({f"{SLUG}.ipynb": text, f"__MACOSX/._{SLUG}.ipynb": "\0"})
    del made["metadata"]["dsviz"]
    yield "without_metadata", "mine.ipynb", json.dumps(made)
    yield "format_3", "old.ipynb", json.dumps(nbformat.v4.downgrade(nbformat.from_dict(made)))


def marks(path, student, points):
    with open(path, encoding="utf-8-sig") as file:
        return {row[student]: float(row[points]) for row in csv.DictReader(file)}


def test_everybody_gets_what_the_notebook_showed(tmp_path):
    command(tmp_path, "dsviz", "classroom", "fall")
    course = tmp_path / "fall"
    deserved = {}
    for student, name, content in handed_in():
        put(course / "submitted" / student / SLUG, {name: content})
        deserved[student] = 10
    seconds = SECONDS_EACH * len(deserved)

    command(course, "nbgrader", "generate_assignment", SLUG)
    command(course, "nbgrader", "autograde", SLUG, QUICK, seconds=seconds)
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:
        assert {one.student.id: one.score for one in book.assignment_submissions(SLUG)} == deserved

    # The status is 1 because an unchanged copy of the solution needs a review.
    command(course, "dsviz", "grade", "submitted", "--quick", seconds=seconds, status=1)
    assert marks(course / "graded" / "preview" / "marks.csv", "student", "points") == deserved
