"""Stored lab notebooks and results: versions 2 and 3 are graded, and version 1 says why it is not.

The samples in ``tests/released`` were saved by 5eb8cae, d798838 and 75bfdb57, and the result by
e4beee7. ``tests/classroom/test_nbgrader.py`` has the route through nbgrader.
"""

import csv
import json
import zipfile

import lab_work
import pytest
from labtools import RELEASED, ROOT, notebook, released_lab, written
from marked import _marked, told

from dsviz import Node
from dsviz._resume import plan
from dsviz.commands.cli import main
from dsviz.errors import DsvizError
from dsviz.grading._notebook.lab_versions import VERSION1_NAMES, Version1Error
from dsviz.grading.lab import all_labs
from dsviz.grading.practice import NotPassedError, check
from dsviz.grading.submission import is_of_version1, source_of, submitted

pytestmark = pytest.mark.guard


LABS = all_labs()
OLD, FIRST = "05-idempotence", "00-your-first-node"
REASON = (
    f"this notebook is for version 1 of lab {OLD}, whose steps and classes have changed since, "
    "so this release cannot grade it, but commit 75bfdb57 of dsviz can"
)
every_lab = pytest.mark.parametrize("slug", VERSION1_NAMES)


def stripped(made):
    cells = [{"cell_type": one["cell_type"], "source": one["source"]} for one in made["cells"]]
    return {"cells": cells, "nbformat": 4, "metadata": {}}


def old_classes(slug):
    names = filter(str.isidentifier, VERSION1_NAMES[slug])
    return [{"cell_type": "code", "source": f"class {name}(Node): ..."} for name in names]


@pytest.fixture(params=["with metadata", "without metadata"])
def old(request):
    return released_lab(1) if request.param == "with metadata" else stripped(released_lab(1))


@pytest.fixture
def opened(monkeypatch, tmp_path):
    def opened(slug, made=None):
        work = lab_work.Work(monkeypatch, slug, made)
        work.restart()
        return work

    with lab_work.isolated(monkeypatch, tmp_path):
        yield opened


@every_lab
@pytest.mark.parametrize("about", [None, {}, {"version": 1}, {"version": 2}], ids=str)
def test_version_1_is_recognized_by_its_classes(slug, about):
    metadata = {} if about is None else {"dsviz": {"lab": slug, **about}}
    with pytest.raises(Version1Error, match=f"version 1 of lab {slug}"):
        submitted({"cells": old_classes(slug), "metadata": metadata}, LABS[slug])


def test_version_1_is_recognized_without_its_given_cell_and_with_a_helper_of_a_new_name():
    made = released_lab(1)
    made["cells"] = [cell for cell in made["cells"] if cell["id"] not in ("given", "app")]
    made["cells"].append({"cell_type": "code", "source": f"class {min(LABS[OLD].classes)}: ..."})
    assert is_of_version1(made, LABS[OLD])


@every_lab
@pytest.mark.parametrize("folder", ["labs", "solutions"])
def test_todays_notebook_is_not_mistaken_for_version_1(slug, folder):
    made = json.loads((ROOT / folder / slug / f"{slug}.ipynb").read_bytes())
    set_up = [cell for cell in made["cells"] if "open_lab(" in source_of(cell)]
    others = [cell for cell in made["cells"] if cell not in set_up]
    for metadata in (made["metadata"], {"dsviz": {"lab": slug}}, {}):
        for cells in (made["cells"], set_up, others):
            for helpers in ([], old_classes(slug)):
                edited = {"cells": [*cells, *helpers], "metadata": metadata}
                assert not is_of_version1(edited, LABS[slug])


def test_a_lab_that_always_had_steps_has_no_version_1():
    made = {"cells": [], "metadata": {"dsviz": {"lab": FIRST}}}
    assert not is_of_version1(made, LABS[FIRST])


def test_a_notebook_from_a_later_release_is_refused_with_advice():
    made = notebook(OLD, {})
    made["metadata"]["dsviz"]["version"] = 3
    with pytest.raises(DsvizError, match=r"version 3 of lab 05-idempotence.*upgrade dsviz"):
        submitted(made, LABS[OLD])


@pytest.mark.parametrize("command", ["grade", "serve"])
def test_a_command_refuses_version_1(command, old, tmp_path, capsys):
    assert main([command, str(written(tmp_path, old, "mine.ipynb"))]) == 2
    assert capsys.readouterr() == ("", f"dsviz {command}: {REASON}\n")


def test_the_reason_is_the_same_in_a_zip_and_in_utf_16(old, tmp_path, capsys):
    with zipfile.ZipFile(tmp_path / "class.zip", "w") as archive:
        archive.writestr("mine.ipynb", json.dumps(old))
    (tmp_path / "mine.ipynb").write_text(json.dumps(old), encoding="utf-16")
    for path in (tmp_path / "class.zip" / "mine.ipynb", tmp_path / "mine.ipynb"):
        assert main(["grade", str(path)]) == 2
        assert REASON in capsys.readouterr().err


@pytest.mark.parametrize("name", [f"{OLD}.ipynb", "mine.ipynb"])
def test_a_class_has_no_points_and_no_questions_for_version_1(old, name, tmp_path, capsys):
    for student, made in (("ada", old), ("bob", notebook(OLD, {}))):
        (tmp_path / "in" / student).mkdir(parents=True)
        written(tmp_path / "in" / student, made, name)
    out, secret = tmp_path / "out", tmp_path / "secret"
    secret.write_text("the secret of this course")
    options = ["--out", str(out), "--secret", str(secret), "--lab", OLD, "--jobs", "1"]
    assert main(["grade", str(tmp_path / "in"), *options, "--questions"]) == 1
    printed = capsys.readouterr().out
    assert REASON in printed
    assert f"Not graded: ada ({OLD}): {REASON}" in printed
    ada, _ = json.loads((out / "marks.json").read_bytes())
    assert (ada["lab"], ada["status"], ada["points"]) == (OLD, "not graded", None)
    with open(out / "grades.csv", encoding="utf-8") as file:
        assert [(row["student"], row[OLD]) for row in csv.DictReader(file)][1:] == [
            ("ada", ""),
            ("bob", "0"),
        ]
    assert not list(out.glob("questions/*/ada*"))


def test_gradescope_says_that_version_1_is_not_graded(old, tmp_path, capsys):
    path, results = written(tmp_path, old, f"{OLD}.ipynb"), tmp_path / "results.json"
    assert main(["grade", str(path), "--gradescope", str(results), "--lab", OLD]) == 2
    found = json.loads(results.read_bytes())
    said = f"Not graded: {REASON}. The score of 0 is not a grade."
    assert (found["output"], found["tests"]) == (said, [])
    assert REASON in capsys.readouterr().err


def test_each_check_of_version_1_says_why_it_does_not_run(opened, capsys):
    work = opened(OLD, released_lab(1))
    for cell in work.notebook["cells"]:
        assert work.run(cell["id"]) is None
        expected = f"not graded: {REASON}.\n" if cell["id"].startswith("check-") else ""
        assert capsys.readouterr().out == expected


def test_a_check_recognizes_version_1_without_the_cells(monkeypatch, capsys):
    check({"tries": 3, "two choices": 2}, lab="06-load-balancing")
    assert "version 1 of lab 06-load-balancing" in capsys.readouterr().out
    monkeypatch.setenv("NBGRADER_VALIDATING", "1")
    with pytest.raises(NotPassedError, match=REASON):
        check(type("Api", (Node,), {}), lab=OLD, step="api")


def test_todays_check_accepts_helpers_with_old_names(opened):
    work = opened("04-quorum")
    first = next(iter(work.lab.classes.values()))
    work.add("helpers", "class Replica: ...\nclass Coordinator: ...", "set-up")
    work.passes(
        *work.in_order()[: work.in_order().index(first)], "helpers", first, f"check-{first}"
    )


def test_continue_says_why_it_runs_nothing_of_version_1():
    found = plan(released_lab(1), "check-all")
    assert not found.cells
    assert REASON in repr(found)


def test_a_solution_of_version_2_gets_every_point():
    found = _marked(submitted(released_lab(2), LABS[FIRST]))
    assert found.points == 10, told(found)


def test_the_record_of_version_3_chooses_the_cell_that_passed():
    made = released_lab(3)
    assert "another idea" not in "".join(submitted(made, LABS[FIRST]).code().values())
    for output in (output for cell in made["cells"] for output in cell["outputs"]):
        output["metadata"] = {}
    assert "another idea" in "".join(submitted(made, LABS[FIRST]).code().values())


def test_a_result_of_version_1_is_kept_beside_a_new_one_with_all_its_fields(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    sample = (RELEASED / "result-version1.json").read_bytes()
    before, out = json.loads(sample), tmp_path / "out"
    path = out / "results" / "ada.json"
    for folder in (path.parent, tmp_path / "in" / "ada"):
        folder.mkdir(parents=True)
    path.write_bytes(sample)
    written(tmp_path / "in" / "ada", notebook(before["lab"], {}))
    assert main(["grade", str(tmp_path / "in"), "--out", str(out), "--jobs", "1"]) == 0
    kept, after = json.loads((out / "marks.json").read_bytes())
    del before["key"]  # by which that release recognized an outdated result
    assert {key: kept[key] for key in before if key != "feedback"}.items() <= before.items()
    for then, now in ((before, after), (before["checks"][0], after["checks"][0])):
        assert {key: type(now.get(key)) for key in then} == {key: type(then[key]) for key in then}
