"""In a lab, Continue runs what the grader would choose."""

import json
import subprocess
import sys

import pytest
from labtools import ROOT

from dsviz._resume import catch_up, drafts_of_checks, plan
from dsviz.grading._notebook.check_records import output_metadata

LAB = "00-your-first-node"
DRAFT = "class BasicServer(ServerBase):\n    def on_add(self, msg):\n        pass"
PATCH = "BasicServer.limit = 3"
OWN = ["set-up", "given", "reply", "check-reply"]


def cell(id, source, count=None):
    fields = {"id": id, "source": source, "execution_count": count}
    return {"cell_type": "code", "metadata": {}, "outputs": []} | fields


class Work:
    """The solved lab 00, as a learner adds cells to it and runs them."""

    def __init__(self):
        self.notebook = json.loads((ROOT / f"solutions/{LAB}/{LAB}.ipynb").read_bytes())
        self.cells = self.notebook["cells"]
        for one in self.cells:
            one.update(source="".join(one["source"]), outputs=[], execution_count=None)

    def __getitem__(self, id):
        return next(one for one in self.cells if one["id"] == id)

    def add(self, source, after):
        self.cells.insert(self.cells.index(self[after]) + 1, cell("added", source))

    def passes_with(self, *ids):
        history = [self[id] for id in ("set-up", "given", *ids, "check-reply")]
        for count, one in enumerate(history, 1):
            one["execution_count"] = count
        history[-1]["outputs"] = [{"metadata": output_metadata(history, (), ["BasicServer"])}]

    def plan(self, id="check-reply", ran=()):
        names = ["Node", "check", "ServerBase", "BasicServer"]
        return plan(self.notebook, id, [self[one]["source"] for one in ran], names)


@pytest.mark.parametrize(
    ("source", "checked", "expected"),
    [
        (DRAFT, ["added", "reply"], ["reply"]),
        (DRAFT, ["reply", "added"], ["added"]),
        (f"%%time\n{DRAFT}", ["reply", "added"], ["added"]),
        (PATCH, ["reply", "added"], ["reply", "added"]),
        (PATCH, ["added", "reply"], ["reply"]),
        ("!pip install something", ["added", "reply"], ["reply"]),
        (f"{DRAFT} (", ["reply"], ["reply"]),
    ],
)
def test_the_cells_that_were_checked_run(source, checked, expected):
    work = Work()
    work.add(source, after="reply")
    work.passes_with(*checked)
    assert work.plan().cells == ["set-up", "given", *expected, "check-reply"]
    assert work.plan("submit").cells == ["submit"]


def test_an_answer_with_a_syntax_error_runs_so_that_its_error_shows():
    work = Work()
    work.passes_with("reply")
    work["reply"]["source"] += " ("
    assert work.plan().cells == OWN


def test_an_answer_further_down_is_named_and_the_advice_works():
    work = Work()
    work.add(DRAFT, after="check-send")
    work.passes_with("reply", "added")
    assert (work.plan().cells, work.plan().culprit) == ([], "added")
    assert work.plan("added").cells == ["set-up", "given", "added"]
    assert work.plan(ran=["set-up", "given", "added"]).cells == ["check-reply"]


def test_a_draft_in_the_kernel_is_not_checked_by_accident():
    work = Work()
    work.add(DRAFT, after="check-send")
    work.passes_with("reply")
    assert work.plan().cells == OWN
    refused = work.plan(ran=["set-up", "given", "reply", "added"])
    assert (refused.cells, refused.culprit) == ([], "reply")


def test_an_answer_brings_what_its_check_needs_but_not_the_check():
    assert Work().plan("deduplicate").cells == [*OWN[:3], "send", "retry", "deduplicate"]


@pytest.mark.parametrize(
    ("source", "checked", "is_named"),
    [
        (DRAFT, ["reply", "added"], True),
        (DRAFT, ["added", "reply"], False),
        (PATCH, ["reply", "added"], False),
    ],
)
def test_a_draft_is_named_if_it_would_be_tested(source, checked, is_named):
    work = Work()
    work.add(source, after="reply")
    work.passes_with(*checked)
    drafts = drafts_of_checks(work.notebook, ["check-reply", "submit"])
    assert {id: found[0] for id, found in drafts.items()} == (
        {"check-reply": "added"} if is_named else {}
    )


def test_running_a_check_adds_what_continue_runs_or_gives_its_advice():
    work = Work()
    work.add(DRAFT, after="reply")
    work.passes_with("added", "reply")
    assert catch_up(work.notebook, "check-reply").cells == OWN
    work = Work()
    work.add(DRAFT, after="check-send")
    work.passes_with("reply", "added")
    assert catch_up(work.notebook, "check-reply") == plan(work.notebook, "check-reply")
    assert catch_up(work.notebook, "check-reply").culprit == "added"


def test_a_cell_that_imports_check_after_a_plan_still_loads_what_follows_the_cells():
    program = """
import sys
from dsviz._resume import reply_to
reply_to(sys.stdin.read(), None)
assert "dsviz.check" in sys.modules and "dsviz.lesson" not in sys.modules
from dsviz import check
assert callable(check) and check.verdict and "dsviz.lesson" in sys.modules
"""
    request = json.dumps(["drafts_of_checks", Work().notebook, ["check-reply"]])
    subprocess.run([sys.executable, "-c", program], input=request, text=True, check=True)


def test_given_code_does_not_need_the_later_step_that_it_mentions():
    path = ROOT / "labs/16-consumer-groups/16-consumer-groups.ipynb"
    assert plan(json.loads(path.read_bytes()), "check-process").cells[-1:] == ["check-process"]
