"""``dsviz grade --questions``: a sheet for each student, and a separate key."""

import json
from concurrent.futures import Executor
from types import SimpleNamespace

import pytest
from class_grading import AtOnce
from classroom.test_students import put
from labtools import notebook
from marked import solution
from markupsafe import escape

from dsviz.classroom.output.folder import Record
from dsviz.classroom.reports.question_sheets import _new_rules_first, write_sheets
from dsviz.classroom.workers.grading import Grader
from dsviz.commands.cli import main
from dsviz.grading.lab import lab_named

SLUG = "00-your-first-node"
SOLVED = solution(lab_named(SLUG)).cells
HOSTILE = "</pre><img src=x onerror=alert(1)>"
SECRET = "the secret of this course"


def commented(source):
    return "\n".join(
        f"{line}  # {HOSTILE}" if "self." in line else line for line in source.split("\n")
    )


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    folder = tmp_path_factory.mktemp("class")
    # The process that makes the sheets would write this file if it executed the cell.
    escape = f"\nOUTSIDE = open({str(folder / 'executed')!r}, 'w')"
    cells = {cell: commented(source) for cell, source in SOLVED.items()}
    work = {"ada": cells | {"reply": cells["reply"] + escape}, "ben": {}}
    put(folder, {f"in/{who}/{SLUG}.ipynb": json.dumps(notebook(SLUG, work[who])) for who in work})
    (folder / "secret").write_text(SECRET)
    options = ["--out", str(folder / "out"), "--secret", str(folder / "secret"), "--jobs", "1"]
    assert main(["grade", str(folder / "in"), *options, "--questions"]) == 0
    return folder


def only(folder, pattern):
    [path] = (folder / "out" / "questions").glob(pattern)
    return path.read_text("utf-8")


def test_a_sheet_has_three_questions_and_no_answer(graded):
    sheet, stored = only(graded, "sheets/*.html"), json.loads(only(graded, "keys/ada*.json"))
    assert sheet.count("A change to <code>") == 3
    assert sheet == only(graded, "all-sheets.html")
    for question in stored["questions"]:
        assert not question["offered"]
        story = escape(question["answers"][0]["story"])
        assert story not in sheet
        assert story in only(graded, "keys/*.html")


def test_the_key_has_the_runs_and_admits_other_answers(graded):
    key = only(graded, "keys/*.html")
    assert key.count("Play this run") >= 3
    assert "Other answers may be right too" in key


def test_the_code_runs_only_in_the_sandbox_and_stays_text(graded):
    assert not (graded / "executed").exists()
    for page in (only(graded, "sheets/*.html"), only(graded, "keys/*.html")):
        assert "&lt;img src=x" in page
        assert HOSTILE not in page


def written_again(graded, out, executor, secret):
    record = Record(graded / "out", None, graded)
    standings = record.standings().by_pair.values()
    return write_sheets(standings, record.store, out, executor, Grader(secret))


def test_a_second_run_makes_nothing_anew_and_names_who_has_no_sheet(graded):
    said = written_again(graded, graded / "out", Executor(), SECRET)
    assert [line.partition(":")[0] for line in said[1:]] == [f"No questions for ben ({SLUG})"]


def test_another_secret_chooses_other_changes(graded, tmp_path):
    written_again(graded, tmp_path / "out", AtOnce(), "x" * 20)
    assert only(tmp_path, "sheets/*.html") != only(graded, "sheets/*.html")


def test_the_option_needs_a_class(graded, capsys):
    assert main(["grade", str(graded / f"in/ben/{SLUG}.ipynb"), "--questions"]) == 2
    assert "needs a folder" in capsys.readouterr().err


@pytest.mark.parametrize(("rules", "asked"), [([6, 6, 6, 2, 6, 3], [6, 2, 3]), ([6] * 30, [6] * 3)])
def test_a_sheet_asks_about_different_rules_where_it_can(rules, asked):
    questions = (SimpleNamespace(answer=SimpleNamespace(rule=rule)) for rule in rules)
    assert [one.answer.rule for one in _new_rules_first(questions)][:3] == asked
