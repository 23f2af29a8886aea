"""A class in which everybody did something else to a right answer: full marks, by either way."""

import csv
import json

import nbformat
import pytest
from classroom.test_nbgrader import QUICK, command
from classroom.test_students import put, zipped
from grading.test_green_means_points import SLUG, Changed, cells_lost_their_ids
from labtools import ROOT, notebook
from nbgrader.api import Gradebook

pytestmark = [pytest.mark.slow, pytest.mark.timeout(7200)]
SECONDS_EACH = 60  # for one notebook, on a slow machine that runs another test too


class Solved(Changed):
    """The real lab, because nbgrader and the command run in processes of their own."""

    def __init__(self):
        solution = nbformat.read(ROOT / "solutions" / SLUG / f"{SLUG}.ipynb", as_version=4)
        answers = [
            one for one in solution.cells if one.metadata.get("nbgrader", {}).get("solution")
        ]
        self.made = notebook(SLUG, {one.id: one.source for one in answers})


def blank(name):
    return next(one["source"] for one in notebook(SLUG, {})["cells"] if one["id"] == name)


def base_class_in_a_cell_further_down(lab):
    lab.put("class Kept(ReplicaBase):\n    pass", "check-all")
    lab.write("store", lab.source("store").replace("(ReplicaBase)", "(Kept)"))


def import_in_the_first_cell(lab):
    lab.write("set-up", "".join(lab.source("set-up")) + "\nfrom typing import final")
    lab.write("store", "@final\n" + lab.source("store"))


def magics_around_an_answer(lab):
    lab.write("store", "%%time\n!pip install tqdm\n" + lab.source("store") + "\n\nNode?")


def two_answers_in_one_cell_and_the_other_deleted(lab):
    lab.write("store", lab.source("store") + "\n\n\n" + lab.source("fetch"))
    lab.drop("fetch")


def answer_merged_with_its_check(lab):
    lab.write("store", lab.source("store") + "\n\n" + "".join(lab.source("check-store")))
    lab.drop("check-store")


def answers_in_new_cells(lab):
    for name in ("store", "choices"):
        lab.put(lab.source(name), f"check-{name}")
        lab.write(name, blank(name))


def an_older_attempt_stands_below(lab):
    lab.made["cells"][lab.at("store")]["execution_count"] = 9
    lab.put(blank("store"), "check-store", ran=3)


DONE = (
    base_class_in_a_cell_further_down,
    import_in_the_first_cell,
    magics_around_an_answer,
    two_answers_in_one_cell_and_the_other_deleted,
    answer_merged_with_its_check,
    answers_in_new_cells,
    an_older_attempt_stands_below,
    cells_lost_their_ids,
)


def handed_in():
    """Yield each student with the name and the content of their file."""
    for change in DONE:
        lab = Solved()
        change(lab)
        yield change.__name__, f"{SLUG}.ipynb", json.dumps(lab.made)
    made = Solved().made
    text = json.dumps(made)
    yield "renamed", "Copy of my lab.ipynb", text
    yield "as_json", f"{SLUG}.ipynb.json", text
    yield "as_text", f"{SLUG}.ipynb.txt", text
    yield "in_capitals", f"{SLUG}.IPYNB", text
    yield "in_a_folder", f"final/{SLUG}.ipynb", text
    yield "zipped", "lab.zip", zipped({f"{SLUG}.ipynb": text, f"__MACOSX/._{SLUG}.ipynb": "\0"})
    del made["metadata"]["dsviz"]
    yield "without_metadata", "mine.ipynb", json.dumps(made)
    yield (
        "format_3",
        "old.ipynb",
        json.dumps(nbformat.v4.downgrade(nbformat.v4.reads(json.dumps(made)))),
    )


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
