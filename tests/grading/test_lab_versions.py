"""Notebooks of a lab's first version get the points that they got, beside those of today's.

``version1.zip`` has the solution that was released at 5eb8cae, and the lab's sample answers with
the points of each check from before the lab was converted.
"""

import dataclasses
import json
import tomllib
import zipfile

import pytest
from labtools import CONCEPTS, ROOT, written
from marked import FEW, _marked

from dsviz.classroom.many import grade_folder, local, notebooks
from dsviz.errors import DsvizError
from dsviz.grading._notebook.lab_versions import in_version, version_of
from dsviz.grading.grade import grade, mark_questions
from dsviz.grading.lab import all_labs, table
from dsviz.grading.practice import check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission, read_submission, submitted
from dsviz.trace._message import Message
from dsviz.withdrawn._old_messages import Renamed, in_new_names

LABS = {slug: lab for slug, lab in all_labs().items() if lab._version1}
every_lab = pytest.mark.parametrize("lab", LABS.values(), ids=list(LABS))


def stored(lab, name):
    return json.loads(zipfile.Path(CONCEPTS / lab.slug / "version1.zip", name).read_text("utf-8"))


def todays(lab):
    return json.loads((ROOT / "solutions" / lab.slug / f"{lab.slug}.ipynb").read_text("utf-8"))


def stripped(notebook):
    cells = [{"cell_type": c["cell_type"], "source": c["source"]} for c in notebook["cells"]]
    return {"cells": cells, "nbformat": 4, "metadata": {}}


def points(lab, name, answer):
    old = in_version(lab, 1)
    if name.startswith("wrong/"):
        old = dataclasses.replace(old, hidden_seeds=old.hidden_seeds[:FEW])
    return [mark.points for mark in _marked(Submission(old, answer["cells"]), brief=True).marks]


def test_every_released_lab_that_was_converted_has_its_old_names():
    stepwise = {slug for slug, lab in all_labs().items() if lab._guide}
    archive = zipfile.Path(ROOT / "tests" / "released" / "notebooks-9be3350.zip", "labs/")
    assert stepwise & {folder.name for folder in archive.iterdir()} <= set(LABS)


@every_lab
def test_the_released_solution_gets_every_point(lab):
    found = _marked(submitted(stored(lab, "solution.ipynb"), lab))
    assert found.points == 10, table(found.marks)


#: The releases with labs of version 2, and the labs that CI grades.
QUICK = {
    "13901e9": ("07",),
    "b866c33c": ("00",),
    "62c91224": (),
    "ab59f6c4": (),
    "8300e5bd": (),
    "748643d1": (),
    "fc513375": (),
    "c7889839": (),
}
SOLUTIONS = {
    one: zipfile.Path(ROOT / "tests" / "released" / f"notebooks-{one}.zip", "solutions/")
    for one in QUICK
}


@pytest.mark.parametrize(
    ("release", "slug"),
    [
        pytest.param(one, lab.name, marks=() if lab.name.startswith(quick) else pytest.mark.slow)
        for one, quick in QUICK.items()
        for lab in SOLUTIONS[one].iterdir()
    ],
)
def test_a_released_solution_of_version_2_gets_every_point(release, slug):
    notebook = json.loads((SOLUTIONS[release] / slug / f"{slug}.ipynb").read_bytes())
    found = _marked(submitted(notebook, all_labs()[slug]))
    assert found.points == 10, table(found.marks)


@every_lab
def test_the_checks_of_the_released_steps_pass(lab, capsys):
    notebook = stored(lab, "solution.ipynb")
    names = executed(compiled(submitted(notebook, lab).code())) | {"check": check}
    calls = [
        source for cell in notebook["cells"] if 'step="' in (source := "".join(cell["source"]))
    ]
    assert calls
    for call in calls:
        exec(call, names)
        lines = capsys.readouterr().out.splitlines()
        assert lines
        assert all("Passed " in line for line in lines), lines


@every_lab
def test_an_old_wrong_answer_gets_the_points_that_it_got(lab):
    name, answer = next(iter(stored(lab, "answers.json").items()))
    assert sum(answer["points"]) < 7
    assert points(lab, name, answer) == answer["points"]


@pytest.mark.slow
@every_lab
def test_all_old_answers_get_the_points_that_they_got(lab):
    answers = stored(lab, "answers.json")
    found = {name: points(lab, name, answer) for name, answer in answers.items()}
    expected = {name: answer["points"] for name, answer in answers.items()}
    changed = tomllib.loads((ROOT / "tests/grading/version1_points.toml").read_text("utf-8"))
    for name, now in changed.get(lab.slug, {}).items():
        assert sum(expected[name]) < sum(now) < 7
        expected[name] = now
    assert found == expected


def test_lab_15s_old_given_code_reports_no_work_from_before_a_restart():
    lab = LABS["15-offset-management"]
    notebook = stored(lab, "solution.ipynb")
    cells = stored(lab, "answers.json")["right/a_list_of_all"]["cells"]
    for cell in notebook["cells"]:
        cell["source"] = cells.get(cell["id"], cell["source"])
    found = _marked(submitted(notebook, lab))
    assert found.points == 10, table(found.marks)


@every_lab
def test_the_version_is_recognized_without_metadata(lab):
    for version, notebook in enumerate((stored(lab, "solution.ipynb"), todays(lab)), 1):
        whole, bare = submitted(notebook, lab), submitted(stripped(notebook), lab)
        assert version_of(whole.lab) == version_of(bare.lab) == version
        assert bare.code() == whole.code()


def test_each_version_is_asked_its_own_questions(capsys):
    old = {"seconds between checkpoints": 120, "seconds to catch up": 24}
    new = {"average delay": 53, "longest interval": 100}
    for answers in (old, new):
        check(answers, lab="02-checkpointing")
        assert "All answers are correct" in capsys.readouterr().out
    lab = LABS["02-checkpointing"]
    notebook = todays(lab)
    (cell,) = (cell for cell in notebook["cells"] if cell["id"] == "numbers")
    cell["source"] = f"NUMBERS = {old}"
    assert mark_questions(lab, lab.questions[0], submitted(notebook, lab)).points == 0


def test_a_class_can_hand_in_both_versions(tmp_path):
    lab, root = LABS["05-idempotence"], tmp_path / "submitted"
    root.mkdir()
    written(root, stripped(stored(lab, "solution.ipynb")), "ada.ipynb")
    written(root, todays(lab), "bob.ipynb")
    with local(1) as executor:
        rows = grade_folder(notebooks(root), root, tmp_path / "graded", executor, "s" * 16)
    assert {row["student"]: row["points"] for row in rows} == {"ada": 10, "bob": 10}


def test_a_notebook_from_a_later_release_is_refused_with_advice():
    lab = LABS["05-idempotence"]
    notebook = todays(lab)
    notebook["metadata"]["dsviz"]["version"] = 3
    with pytest.raises(DsvizError, match=r"version 3 of lab 05-idempotence.*upgrade dsviz"):
        submitted(notebook, lab)


def test_an_old_notebook_is_told_its_own_names_and_rule_numbers(tmp_path):
    lab = LABS["11-consensus"]
    notebook = stored(lab, "solution.ipynb")
    for cell in notebook["cells"]:
        saves_first = 'self.save()\n        self.reply(msg, "have", term=self.term, '
        saves_late = 'self.disk.write("state", 0)\n        self.reply(msg, "have", term=self.term, '
        cell["source"] = "".join(cell["source"]).replace(saves_first, saves_late)
    marks = grade(read_submission(written(tmp_path, notebook))).marks
    report = next(mark.report for mark in marks if mark.report)
    assert report.rule == 8
    assert "sent “have”" in report.violation
    assert "Replica.take" in report.cause
    assert "append_" not in report.as_text()


def test_a_students_own_message_is_not_mistaken_for_one_of_today():
    names = (Renamed("have", "append_reply", {"upto": "match_index"}, {"success": True}),)
    old, own = (
        Message.of(kind, "a", "b", 1, None, {"upto": 2}) for kind in ("have", "append_reply")
    )
    new = in_new_names(names, old)
    assert (new.kind, new.match_index, new.success) == ("append_reply", 2, True)
    assert in_new_names(names, own).kind != "append_reply"
