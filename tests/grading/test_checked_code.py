"""The grader takes the code that a check passed with, whatever drafts the notebook also has."""

import copy
import json

import lab_work
import nbformat
import pytest
from lab_work import solution
from labtools import answers as sample_answers
from labtools import notebook

from dsviz.authoring.execute import tidy
from dsviz.classroom.workers.feedback import page
from dsviz.commands.grade import as_text
from dsviz.grading.grade import grade
from dsviz.grading.source import FAILED, compiled, executed
from dsviz.grading.submission import answers

SLUG, STEP = "00-your-first-node", "deduplicate"


SOLVED = solution(SLUG)
RIGHT = SOLVED[STEP]
DRAFT = """class IdempotentServer(BasicServer):
    is_draft = True

    def on_add(self, msg):
        if msg.request_id not in self.sales:
            self.apply(msg.request_id, msg.amount)
            self.save(msg.request_id, msg.amount)
            self.reply(msg, "added", request_id=msg.request_id)
"""
PATCH = "IdempotentServer.is_draft = True"
CHECK = f"check-{STEP}"


class Work(lab_work.Work):
    def __init__(self, monkeypatch, slug=SLUG):
        super().__init__(monkeypatch, slug)

    def add(self, id, source, after=CHECK, copy_of=None):
        super().add(id, source, after, copy_of)

    def grades_the_draft(self):
        names = executed(compiled(self.submission().code()))
        assert FAILED not in names
        return hasattr(names["Server"], "is_draft")


@pytest.fixture
def work(monkeypatch, tmp_path):
    with lab_work.isolated(monkeypatch, tmp_path):
        made = Work(monkeypatch)
        made.restart()
        yield made


def misleading_draft(work, source=DRAFT):
    """Add a draft whose count, from an earlier session, is just before the step's check."""
    work.add("draft", source, after=STEP)
    work["draft"]["execution_count"] = work[CHECK]["execution_count"] - 1


# With a record ----------------------------------------------------------------------------------


@pytest.mark.parametrize("sends_ids", [True, False])
@pytest.mark.parametrize("source", [DRAFT, PATCH], ids=["class", "patch"])
def test_a_draft_from_an_earlier_session_is_not_graded(work, source, sends_ids):
    work.passes(*work.answers, "check-reply", "check-reply", CHECK, sends_ids=sends_ids)
    work["check-reply"]["execution_count"] = None
    misleading_draft(work, source)
    assert not work.grades_the_draft()
    for cell in work.notebook["cells"]:
        cell["outputs"] = []
    assert work.grades_the_draft()  # so it was the record that decided


def test_the_last_check_decides_and_gives_every_point(work):
    work.add("draft", DRAFT)
    work.run(*work.answers, "draft")
    work.restart()
    work.passes(*work.answers, "set-up", "set-up", "check-all")
    assert grade(work.submission()).points == 10


@pytest.mark.parametrize("after", ["set-up", STEP, CHECK, "check-all"])
@pytest.mark.parametrize("copy_of", [None, STEP])
def test_a_checked_answer_in_another_cell_is_graded_and_named(work, after, copy_of):
    work[STEP]["source"] = DRAFT
    work.add("fix", RIGHT, after, copy_of)
    result = work.passes(*work.answers, "fix", CHECK)
    label = f"[{work['fix']['execution_count']}]"
    assert f"from cell {label}, not from the cell of step 4" in result.outcome.sentences[0]
    assert not work.grades_the_draft()
    assert work.submission().notes[0].startswith(f"Cell {label}, ")
    assert "was graded in place of the cell of step 4" in work.submission().notes[0]


def test_an_answer_that_was_edited_after_its_check_counts_as_edited(work):
    work.add("draft", DRAFT, after=STEP)
    work.passes(*work.answers, "draft", STEP, CHECK)
    work[STEP]["source"] += "\n    edited = True"
    work[STEP]["execution_count"] = 1
    assert not work.grades_the_draft()
    assert "edited = True" in work.submission().cells[STEP]


def test_a_backup_of_the_checked_code_counts_after_an_unchecked_experiment(work):
    work.passes(*work.answers, CHECK)
    work.add("backup", RIGHT, STEP, copy_of=STEP)
    assert work.submission().notes == ()
    work[STEP]["source"] = DRAFT
    assert not work.grades_the_draft()
    assert work.submission().cells[STEP] == RIGHT


def test_the_latest_passing_check_wins_whatever_its_count_and_position(work):
    work.add("other", RIGHT + "\n    is_draft = True")
    work.passes(*work.answers, "other", "set-up", "set-up", "check-crash")
    assert work.grades_the_draft()
    work.restart()
    work.passes(*work.answers, CHECK)
    assert not work.grades_the_draft()


def test_a_failed_check_records_nothing(work):
    work.add("draft", DRAFT)
    work.passes(*work.answers, CHECK)
    assert work.run("draft", "check-all").outcome.status == "failed"
    assert "dsviz" not in work["check-all"]["outputs"][0]["metadata"]
    assert not work.grades_the_draft()


def test_code_that_only_misses_a_cost_is_recorded(work, monkeypatch):
    slow = sample_answers("stronger", "10-cqrs")[0]
    work = Work(monkeypatch, slow.lab.slug)
    for id, source in slow.cells.items():
        work[id]["source"] = source
    work.restart()
    assert work.run(*work.answers, "check-all").outcome.status == "failed"
    assert work["check-all"]["outputs"][0]["metadata"]["dsviz"]["cells"]


def test_a_draft_that_raised_an_exception_is_not_recorded(work):
    work.add("draft", DRAFT + "    typo\n")
    result = work.passes(*work.answers, "draft", CHECK)
    assert "This check used" not in repr(result)
    assert not work.grades_the_draft()


def test_a_patch_that_a_rerun_undid_is_not_graded(work):
    work.add("patch", PATCH)
    work.passes(*work.answers, "patch", CHECK)
    assert work.grades_the_draft()
    assert "modifies IdempotentServer, and was graded together" in work.submission().notes[0]
    work.passes(STEP, CHECK)
    assert not work.grades_the_draft()


def test_a_deleted_cell_leaves_the_steps_own(work):
    work.add("other", RIGHT + "\n    is_draft = True")
    work.passes(*work.answers, "other", CHECK)
    work.notebook["cells"].remove(work["other"])
    assert not work.grades_the_draft()


def test_a_record_needs_neither_ids_nor_metadata(work):
    work.passes(*work.answers, CHECK)
    misleading_draft(work)
    for number, cell in enumerate(work.notebook["cells"]):
        cell["id"], cell["metadata"] = f"c{number}", {}
    assert not work.grades_the_draft()


def test_the_checked_answers_to_questions_count(work, monkeypatch):
    work = Work(monkeypatch, "11-consensus")
    [questions] = work.lab.questions
    right = answers(work.submission(), questions)
    work.add("draft", f"NUMBERS = {dict.fromkeys(right, -1)}", after="numbers")
    work.restart()
    work.passes("set-up", "draft", "numbers", "check-numbers")
    assert answers(work.submission(), questions) == right
    work["check-numbers"]["outputs"], work["draft"]["execution_count"] = [], None
    assert answers(work.submission(), questions) == right


def test_a_damaged_record_is_ignored(work):
    work.passes(*work.answers, CHECK)
    metadata = work[CHECK]["outputs"][0]["metadata"]
    good = copy.deepcopy(metadata["dsviz"])
    work[CHECK]["outputs"] = [{"metadata": (metadata := {})}]
    expected = work.submission().code()
    for junk in (None, 7, -1.5, "x", [], [[]], [None], {}, {"a": 1}, ["Server", "\ud800"]):
        records = [junk, *(good | {key: junk} for key in good)]
        records += [
            good | {"cells": [cell | {key: junk} for cell in good["cells"]]}
            for key in good["cells"][0]
        ]
        for metadata["dsviz"] in records:
            assert work.submission().code() == expected
        work["check-all"]["outputs"] = junk


def test_a_record_from_a_solved_notebook_gives_no_points(work):
    work.passes(*work.answers, "check-snapshot")
    for cell in notebook(SLUG, {})["cells"]:
        if cell["id"] in work.answers:
            work[cell["id"]]["source"] = cell["source"]
    assert grade(work.submission()).points == 0


def test_stored_outputs_have_no_record(work):
    work.passes(*work.answers, CHECK)
    for cell in work.notebook["cells"]:
        cell["source"] = "".join(cell["source"])
    stored = nbformat.from_dict(work.notebook)
    assert "fingerprint" in json.dumps(stored)
    tidy(stored)
    assert "fingerprint" not in json.dumps(stored)


# Without a record -------------------------------------------------------------------------------


def with_run_before(work, id, extra):
    order = work.in_order()
    order.insert(order.index(id), extra)
    return order


@pytest.mark.parametrize("before", ["crash", "check-power", "check-all"])
@pytest.mark.parametrize("after", ["send", CHECK, "check-all"])
def test_a_draft_whose_count_fills_a_gap_is_not_graded(work, before, after):
    work.add("draft", DRAFT, after)
    work.count(*with_run_before(work, before, "draft"))
    assert not work.grades_the_draft()
    assert "but was not graded" in work.submission().notes[0]


@pytest.mark.parametrize("twin", [STEP, CHECK, "crash", "check-all"])
def test_a_draft_with_the_count_of_another_cell_is_not_graded(work, twin):
    work.count(*work.in_order())
    work.add("draft", DRAFT)
    work["draft"]["execution_count"] = work[twin]["execution_count"]
    assert not work.grades_the_draft()


@pytest.mark.parametrize(
    ("source", "copy_of"), [(DRAFT, STEP), (f"{DRAFT}\n{PATCH}", None), (PATCH, None)]
)
def test_a_cell_that_was_never_run_is_not_graded(work, source, copy_of):
    work.count(*work.in_order())
    work.add("draft", source, STEP, copy_of)
    assert not work.grades_the_draft()
    assert work.submission().cells[STEP] == RIGHT


@pytest.mark.parametrize("copy_of", [None, STEP])
@pytest.mark.parametrize("sign", ["failure is shown", "step was rechecked", "all was rechecked"])
def test_a_correction_in_another_cell_is_graded(work, sign, copy_of):
    work[STEP]["source"] = DRAFT
    order = work.in_order()
    work.add("fix", RIGHT, copy_of=copy_of)
    if sign == "failure is shown":
        work.count(*with_run_before(work, "crash", "fix"))
        data = {"text/plain": ["✗ Step 4 has not passed yet.\n"]}
        work[CHECK]["outputs"] = [{"output_type": "display_data", "data": data, "metadata": {}}]
    else:
        work.count(*order, "fix", CHECK if sign == "step was rechecked" else "check-all")
    assert not work.grades_the_draft()


def test_without_counts_the_last_finished_copy_is_graded(work):
    blank = next(cell for cell in notebook(SLUG, {})["cells"] if cell["id"] == STEP)
    work.add("blank", blank["source"], STEP, copy_of=STEP)
    assert work.submission().cells[STEP] == RIGHT
    work.add("draft", DRAFT, STEP, copy_of=STEP)
    assert work.submission().cells[STEP] == DRAFT


def test_the_feedback_begins_with_the_cell_that_replaced_an_answer(work):
    work.add("draft", DRAFT)  # no counts, like a download from the web edition
    result = grade(work.submission())
    assert result.points == 5
    assert "Cell no. 13 was graded in place of the cell of step 4" in as_text(result).split("\n")[1]
    head = page(result, "Lab", "ann", "lab.ipynb").partition("<h2>Checks")[0]
    assert "Cell no. 13, below the cell of step 4, defines IdempotentServer" in head


# Classes under other names ----------------------------------------------------------------------


def renamed(work, id, name):
    source = "".join(work[id]["source"]).replace(f"class {name}(", "class Mine(")
    work[id]["source"] = f"{source}\n\n{name} = Mine"


@pytest.mark.parametrize(
    ("id", "name"), [("snapshot", "Server"), ("retry", "Client"), (STEP, "IdempotentServer")]
)
def test_a_class_may_be_assigned_to_its_name(work, id, name):
    renamed(work, id, name)
    work.passes(*work.answers, f"check-{id}")
    assert not work.grades_the_draft()
    assert work.submission().notes == ()
    assert type(work.shell.run_cell("lab.finish(Server, Client)").result).__name__ == "Finish"


def test_a_fix_in_a_renamed_class_reaches_the_later_steps(work):
    work[STEP]["source"] = DRAFT
    renamed(work, STEP, "IdempotentServer")
    result = work.run(*work.answers, "check-all")
    assert result.outcome.status == "failed"
    result.diagnose()
    assert result.state()["cause"]
    work[STEP]["source"] = RIGHT
    renamed(work, STEP, "IdempotentServer")
    work.passes(STEP, "check-all")


def test_a_class_with_only_another_name_has_to_be_renamed(work):
    work["snapshot"]["source"] = SOLVED["snapshot"].replace("class Server(", "class Mine(")
    work["check-snapshot"]["source"] = f'check(Mine, Client, lab="{SLUG}", step="snapshot")'
    assert "so rename Mine" in " ".join(repr(work.run(*work.answers, "check-snapshot")).split())
