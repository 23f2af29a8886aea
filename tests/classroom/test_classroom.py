"""A class's submissions: folders, what is kept of a run, the pages, and what nbgrader gets."""

import csv
import dataclasses
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

import nbformat
import pytest
from class_grading import PUBLIC, AtOnce, grade_folder
from classroom.test_students import put
from labtools import ROOT, answers, notebook, written

from dsviz._cells.syntax import tree
from dsviz.classroom.course.creating import make_course
from dsviz.classroom.nbgrader.handed_in import rebuilt
from dsviz.classroom.platforms.submitters import submitter_named
from dsviz.classroom.submissions.folders import submissions
from dsviz.classroom.submissions.layout import entry_of
from dsviz.classroom.workers.feedback import page
from dsviz.commands._grade_class import Options, grade_class
from dsviz.errors import DsvizError
from dsviz.grading.grade import mark
from dsviz.grading.lab import Mark, Result, all_labs, lab_named
from dsviz.grading.submission import parsed, read_submission
from dsviz.grading.variant import variant

SLUG = "04-quorum"
LAB = lab_named(SLUG)
MASTER = ROOT / "solutions" / SLUG / f"{SLUG}.ipynb"
WRONG = next(a for a in answers("wrong", SLUG) if a.name == "m1_no_write_back")
FIRST = next(check for check in LAB.checks if check.points)


def hand_in(root, student, made):
    """Put a notebook, or any text, where nbgrader would."""
    folder = root / student / SLUG
    folder.mkdir(parents=True, exist_ok=True)
    if isinstance(made, str):
        (folder / f"{SLUG}.ipynb").write_text(made, encoding="utf-8")
    else:
        written(folder, made, f"{SLUG}.ipynb")


def without(made, *names):
    return {**made, "cells": [cell for cell in made["cells"] if cell["id"] not in names]}


def rows_by_student(rows):
    return {row["student"]: row for row in rows}


# Folders --------------------------------------------------------------------------------------


def test_students_are_named_by_folders_or_files_and_checkpoints_are_left_out(tmp_path):
    for name in ("ada/04-quorum/04-quorum.ipynb", "bob.ipynb", "ada/.ipynb_checkpoints/x.ipynb"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("{}")
    assert [student.label for student, _ in submissions(tmp_path)] == ["bob", "ada"]


@pytest.fixture(scope="module")
def graded_class(tmp_path_factory):
    """A class of five, graded once: (its folder, where results are, the rows)."""
    root, out = tmp_path_factory.mktemp("class"), tmp_path_factory.mktemp("graded")
    hand_in(root, "bob", without(notebook(SLUG, WRONG.cells), "retry"))
    hand_in(root, "cleo", notebook(SLUG, {}))
    hand_in(root, "dan", "{ this is not json")
    hand_in(root, "=eve()", notebook(SLUG, {"store": "class MemoryReplica(Node:"}))
    (root / "stray").mkdir()
    (root / "stray" / "thesis.ipynb").write_text("{}")
    return root, out, grade_folder(root, out, AtOnce())


def test_each_gets_a_sentence(graded_class):
    rows = rows_by_student(graded_class[2])
    assert rows["cleo"]["status"] == "marked"
    assert "is not implemented" in rows["cleo"]["checks"][0]["sentence"]
    assert "no cell 'retry'" in rows["bob"]["checks"][0]["sentence"]
    assert rows["dan"]["points"] == 0
    assert rows["dan"]["max"] == 10
    assert "not JSON" in rows["dan"]["reason"]
    assert "SyntaxError" in rows["=eve()"]["checks"][0]["sentence"]
    assert rows["stray"]["status"] == "not graded"
    assert rows["stray"]["points"] is None


def test_each_marked_one_has_a_page_that_needs_nothing_else(graded_class):
    _, out, rows = graded_class
    for row in rows:
        if row["status"] == "marked":
            text = (out / row["feedback"]).read_text(encoding="utf-8")
            assert row["student"] in text
            assert "mount(" in text
            assert not re.search(r"""(src|href)=["'](https?:)?//""", text)
            assert not re.search(r"""@import|url\(["']?http""", text)


@pytest.fixture
def copied(graded_class, tmp_path):
    """The graded class, for a test to change."""
    root, out, _ = graded_class
    return shutil.copytree(root, tmp_path / root.name), shutil.copytree(out, tmp_path / "out")


def regraded(root, out, **changes):
    """Grade again, and return how many notebooks that took."""
    grade_folder(root, out, again := AtOnce(), dataclasses.replace(PUBLIC, **changes))
    return len(again.done)


def test_a_second_run_grades_only_what_changed(graded_class, copied):
    assert grade_folder(*copied, again := AtOnce()) == graded_class[2]
    assert again.done == []
    hand_in(copied[0], "cleo", notebook(SLUG, {"store": "pass"}))
    assert regraded(*copied) == 1


def test_another_version_grades_again_only_on_request(copied, monkeypatch):
    assert regraded(*copied, regrade=True) == 0
    monkeypatch.setattr("dsviz.classroom.workers.grading.fingerprint", lambda: "another")
    assert [regraded(*copied, regrade=one) for one in (False, True, True)] == [0, 3, 0]


def test_another_secret_grades_again_only_on_request(copied):
    counts = [regraded(*copied, secret="s" * 20, regrade=one) for one in (False, True, True)]
    assert counts == [0, 3, 0]


def test_practice_results_are_made_again_where_bubblewrap_is_now(tmp_path, monkeypatch):
    hand_in(tmp_path / "in", "cleo", notebook(SLUG, {}))
    with monkeypatch.context() as patch:
        patch.setattr("dsviz.grading.grade.isolation", lambda: "limits")
        assert [regraded(tmp_path / "in", tmp_path / "out") for _ in range(2)] == [1, 0]
    counts = [regraded(tmp_path / "in", tmp_path / "out", sandboxed=True) for _ in range(2)]
    assert counts == [1, 0]


def test_spreadsheets_take_names_for_text(graded_class):
    for name, column in (("marks.csv", "points"), ("grades.csv", SLUG)):
        lines = list(csv.DictReader((graded_class[1] / name).read_text("utf-8").splitlines()))
        assert [line["student"] for line in lines if "eve" in line["student"]] == ["'=eve()"]
        assert [line[column] for line in lines if line["student"] == "stray"] == [""]


def test_a_folder_without_notebooks_is_said_so(tmp_path):
    with pytest.raises(DsvizError, match="no notebooks of 04-quorum in"):
        grade_class(
            [put(tmp_path, {"in/.keep": ""}) / "in"], Options(tmp_path / "out", lab="04-quorum")
        )


# Killed and stopped ---------------------------------------------------------------------------


@pytest.fixture
def stubs(tmp_path):
    for number in range(5):
        hand_in(tmp_path / "in", f"s{number}", notebook(SLUG, {"store": f"x = {number}"}))
    return tmp_path


def started(folder):
    words = [sys.executable, "-m", "dsviz", "grade", "in", "--out", "out", "--jobs", "1"]
    # In a session of its own: what is left of it can be told.
    run = subprocess.Popen(
        words,
        cwd=folder,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    end = time.monotonic() + 120
    while not list((folder / "out/facts/results").glob("*.json")):
        assert time.monotonic() < end
        assert run.poll() is None, run.communicate()
        time.sleep(0.02)
    return run


def session(pid) -> list[str]:
    listed = subprocess.run(
        ["ps", "-o", "pid=,args=", "-s", str(pid)], capture_output=True, text=True, check=False
    )
    return listed.stdout.splitlines()


def gone(pid) -> bool:
    end = time.monotonic() + 20
    while session(pid) and time.monotonic() < end:
        time.sleep(0.1)
    return not session(pid)


@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGINT])
def test_a_run_that_was_ended_leaves_nothing_running_and_goes_on(stubs, how):
    run = started(stubs)
    run.send_signal(how)
    out, err = run.communicate(timeout=60)
    assert gone(run.pid), session(run.pid)
    kept = {path: path.stat().st_mtime_ns for path in (stubs / "out/facts/results").glob("*.json")}
    assert 1 <= len(kept) < 5
    if how == signal.SIGINT:
        assert re.fullmatch(r"Grading .*\nstopped: .* the same command to resume\n", err)
        assert run.returncode == 130
    assert out == ""
    assert grade_class([stubs / "in"], Options(stubs / "out", jobs=1)) == 0
    assert {path: path.stat().st_mtime_ns for path in kept} == kept
    with open(stubs / "out" / "marks.csv", encoding="utf-8") as file:
        assert [line["points"] for line in csv.DictReader(file)] == ["0"] * 5


# Pages ----------------------------------------------------------------------------------------


def test_a_page_plays_the_counterexample_and_runs_nothing_of_the_submission():
    evil = "</script><script>alert(1)</script>"
    submission = parsed(json.dumps(notebook(SLUG, WRONG.cells)).encode(), MASTER)
    check = next(c for c in LAB.checks if not mark(submission, c).ok)
    failed = mark(submission, check)
    assert failed.trace is not None
    lying = Mark("a check", 0, 1, f"it says {evil}", failed.counterexample, failed.trace)
    marks = (failed, lying, dataclasses.replace(failed, name="the same again"))
    text = page(Result(SLUG, marks), "A title", evil, "x.ipynb")
    assert "<script>alert" not in text
    data = re.search(r'id="runs">(.*?)</script>', text, re.DOTALL)
    runs = json.loads(data[1])
    assert len(runs) == 2
    assert text.count('href="#run-0"') == 2
    assert runs[0]["view"]["live"] is False
    assert f"seed {failed.counterexample.seed}" in text


# nbgrader -------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def master():
    return nbformat.read(MASTER, as_version=4)


def graded_ids(made):
    about = [cell.metadata.get("nbgrader", {}) for cell in made.cells]
    return [item["grade_id"] for item in about if "grade_id" in item]


def broken(kind):
    """Return what a student might hand in, as the text of a file."""
    made = notebook(SLUG, WRONG.cells)
    cells = {cell["id"]: cell for cell in made["cells"]}
    if kind == "doubled":
        made["cells"].append(dict(cells["store"]))
    elif kind == "missing":
        made = without(made, "store", "check-all", "choices")
    elif kind == "no metadata":
        for cell in made["cells"]:
            cell["metadata"] = {}
    elif kind == "nonsense":
        made["cells"] = [
            5,
            {"cell_type": "raw"},
            {"cell_type": "code", "metadata": 7},
            *made["cells"],
        ]
        cells["choices"]["metadata"] = {"nbgrader": {"grade_id": ["a"]}}
        cells["check-all"]["metadata"]["nbgrader"] = {"grade": True}
    elif kind == "empty":
        made["cells"] = []
    return {"no json": "{ oops", "a list": "[]"}.get(kind) or json.dumps(made)


KINDS = ("whole", "doubled", "missing", "no metadata", "nonsense", "empty", "no json", "a list")


@pytest.mark.parametrize("kind", KINDS)
def test_nbgrader_gets_every_graded_cell_once_whatever_was_handed_in(kind, master, tmp_path):
    path = tmp_path / f"{SLUG}.ipynb"
    path.write_text(broken(kind), encoding="utf-8")
    entry = entry_of(submitter_named("ada"), path, tmp_path)
    made = rebuilt(entry.notebook, master, LAB, entry.problem)
    nbformat.validate(made)
    assert sorted(graded_ids(made)) == sorted(graded_ids(master))
    by_id = {cell.id: cell for cell in made.cells}
    if kind in ("whole", "doubled", "no metadata", "nonsense"):
        assert by_id["store"].source == WRONG.cells["store"]
        assert by_id["store"].metadata.nbgrader.solution
    if kind in ("no json", "a list"):
        assert "is not a notebook" in made.cells[0].source
        assert str(tmp_path) not in made.cells[0].source
    if kind in ("missing", "empty", "no json"):
        assert "not submitted" in by_id["store"].source


def test_a_course_is_made_once_and_its_secret_is_private(tmp_path):
    told = make_course(tmp_path / "fall")
    assert f"nbgrader autograde {min(all_labs())}" in told
    secret = tmp_path / "fall" / "course.secret"
    assert secret.stat().st_mode & 0o077 == 0
    assert len(secret.read_text()) > 30
    with pytest.raises(DsvizError, match="not empty"):
        make_course(tmp_path / "fall")


def test_a_class_has_its_own_seeds():
    secret = "0123456789abcdef"
    seeds = variant(LAB, secret).hidden_seeds
    assert seeds == variant(LAB, secret).hidden_seeds != LAB.hidden_seeds
    assert not set(seeds) & set(variant(LAB, secret + "x").hidden_seeds)
    assert len(set(seeds)) == len(LAB.hidden_seeds)


def test_threads_do_not_disturb_each_others_syntax_trees():
    """Each makes the collector of garbage hand the processor to another thread."""
    import gc

    source = "\n".join(read_submission(MASTER).cells.values())
    failed = []

    def work():
        try:
            for _ in range(20):
                tree(source)
        except SystemError as error:
            failed.append(error)

    def yielding(phase, info):
        time.sleep(0)

    before = gc.get_threshold()
    gc.set_threshold(20)
    gc.callbacks.append(yielding)
    try:
        threads = [threading.Thread(target=work) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    finally:
        gc.callbacks.remove(yielding)
        gc.set_threshold(*before)
    assert failed == []
