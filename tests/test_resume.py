"""Continue runs what a cell needs and nothing else, and in a lab what the grader would choose."""

import json
import re

import pytest
from labtools import ROOT

from dsviz._resume import plan
from dsviz.grading._notebook.check_records import output_metadata

LAB = "00-your-first-node"
DRAFT = "class BasicServer(ServerBase):\n    def on_add(self, msg):\n        pass"
PATCH = "BasicServer.limit = 3"
OWN = ["set-up", "given", "reply", "check-reply"]


def cell(id, source, count=None):
    fields = {"id": id, "source": source, "execution_count": count}
    return {"cell_type": "code", "metadata": {}, "outputs": []} | fields


def lesson(*sources):
    return {"metadata": {}, "cells": [cell(str(n), text) for n, text in enumerate(sources)]}


@pytest.mark.parametrize(
    ("history", "names", "expected"),
    [
        ([], "", "023"),
        (["a = 1\n"], "a", "23"),
        (["a = 1", "%time b = a"], "ab", "3"),
        (["%time b = a", "a = 1"], "a", "23"),  # it raised an exception
        (["a = 0"], "a", "023"),  # it was edited since
    ],
)
def test_only_missing_prerequisites_run(history, names, expected):
    notebook = lesson("a = 1", "server = start(", "%time b = a", "show(b)", "b = 2")
    assert plan(notebook, "3", history, names).cells == list(expected)


def test_a_cell_runs_again_only_if_one_above_has_overwritten_its_result():
    notebook = lesson("a = 1", "a = 2", "show(a)")
    assert plan(notebook, "2", ["a = 2", "a = 1"], "a").cells == ["1", "2"]
    assert plan(notebook, "2", ["a = 1", "a = 2"], "a").cells == ["2"]


def test_no_grade_is_started():
    notebook = lesson("a = 1\n%run -m dsviz grade mine.ipynb", "show(a)", "show(1)")
    assert (plan(notebook, "1").cells, plan(notebook, "1").culprit) == ([], "0")
    assert plan(notebook, "2").cells == ["2"]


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


def test_given_code_does_not_need_the_later_step_that_it_mentions():
    path = ROOT / "labs/16-consumer-groups/16-consumer-groups.ipynb"
    assert plan(json.loads(path.read_bytes()), "check-process").cells[-1:] == ["check-process"]


def test_the_extension_recognizes_every_stored_widget_of_the_course():
    script = (ROOT / "dsviz/labextension/lib/saved_views.js").read_text(encoding="utf-8")
    player, call = re.findall(r"const (?:PLAYER|MAKES_WIDGET) = /(.*)/;", script)
    others = set()
    for path in (ROOT / "course").glob("**/*.ipynb"):
        for one in json.loads(path.read_bytes())["cells"]:
            source, shown = (
                "".join(one["source"]),
                [o.get("data", {}) for o in one.get("outputs", ())],
            )
            has_player = any(
                re.match(player, "".join(data.get("text/plain", ""))) for data in shown
            )
            if any("text/html" in data for data in shown) and not (
                has_player or re.search(call, source)
            ):
                others.add(source.splitlines()[-1].partition("(")[0])
    assert others == set()
