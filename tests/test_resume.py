"""Continue runs what a cell needs and nothing else."""

import io
import json
import re
from contextlib import redirect_stdout
from types import SimpleNamespace

import pytest
from labtools import ROOT

from dsviz._resume import catch_up, plan, plan_unasked, reply_to
from dsviz.engines import Postgres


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


class Notebook:
    """Cells that really run, in a namespace that remembers them as a kernel does."""

    def __init__(self, sources):
        self.sources, self.names, self.history = dict(sources), {}, []

    def run(self, *ids):
        for id in ids:
            self.history.append(self.sources[id])
            with redirect_stdout(io.StringIO()) as printed:
                exec(self.sources[id], self.names)
        return printed.getvalue()

    def ask(self, name, argument):
        notebook = {"metadata": {}, "cells": [cell(*one) for one in self.sources.items()]}
        history = SimpleNamespace(input_hist_raw=["", *self.history])
        shell = SimpleNamespace(history_manager=history, user_ns=self.names)
        return reply_to(json.dumps([name, notebook, argument]), shell).data

    def resume(self, id):
        """Return the cells that Continue runs, and what the last one prints."""
        chosen = self.ask("plan", id)["cells"]
        self.ask("stop_servers", chosen)
        return chosen, self.run(*chosen)

    def in_order(self, id):
        ids = list(self.sources)
        return Notebook(self.sources).run(*ids[: ids.index(id) + 1])


NODES = "from types import SimpleNamespace as N\nnodes = [N(logs=[[]]), N(logs=[[]])]"


@pytest.mark.parametrize(
    "sources",
    [
        ["faults = []", "faults.append(1)", "print(faults)"],
        ["faults = [1, 2]", "print(faults.pop())", "print(faults)"],
        ["n = 1", "n += 2", "print(n)"],
        ["from math import *", "print(pi)"],
        ["max = 5", "print(max)"],
        ["x = 1", "if False:\n    x = 2", "print(x)"],
        ["class A:\n    t = 1", "class B(A): ...", "A.t = 5", "print(B.t)"],
        ["def f():\n    return k", "k = 5", "print(f())"],
        ["a = []", "def add(to):\n    to.append(1)", "add(a)", "print(a)"],
        ["a = []", "b = a", "b.append(1)", "print(a)"],
        ["a = []", "holder = [a]", "a.append(1)", "print(holder)"],
        [NODES, "for n in nodes:\n    n.timeout = 5", "print(nodes)"],
        [NODES, "for i, n in enumerate(nodes[1:]):\n    n.timeout = i", "print(nodes)"],
        [NODES, "for n in nodes:\n    for log in n.logs:\n        log.append(1)", "print(nodes)"],
        [NODES, "first, second = nodes", "second.timeout = 5", "print(nodes)"],
        [NODES, "n = nodes[0]", "logs = n.logs", "logs.clear()", "print(nodes)"],
        [NODES, "sizes = [n.logs.pop() for n in nodes]", "print(nodes)"],
        ["cfg = {'a': {}}", "a = cfg['a']; a['n'] = 2", "print(cfg)"],
        ["cfg = {'a': []}", "for a in cfg.values():\n    a += [1]", "print(cfg)"],
        ["big = [1]", "small = 2\ndel big", "print(small)"],
        ["import heapq", "h = []", "heapq.heappush(h, 1)", "print(h)"],
        ["import random", "random.seed(1)", "x = random.random()", "print(random.random())"],
        ["it = iter(range(5))", "first = next(it)", "print(list(it))"],
        ["import io", "f = io.StringIO()", "n = f.write('a')", "print(f.getvalue())"],
    ],
)
def test_a_learners_cell_that_changes_a_name_is_run(sources):
    notebook = Notebook({str(n): source for n, source in enumerate(sources)})
    *_, last = notebook.sources
    assert notebook.resume(last) == (list(notebook.sources), notebook.in_order(last))


@pytest.mark.parametrize(
    "unrelated",
    [
        "print(faults, len(faults), faults.count(1))",
        "tour.cluster().run(seed=1, faults=faults)",
        "Player(scenario, faults=faults)",
        "trace = scenario.run(1)",
        "def later():\n    faults.append(1)",
        "for fault in faults:\n    print(fault.at)",
        "first = faults[0]\nfirst = 2",
        "some = faults[:]\nsome.clear()",
        "for one in range(len(faults)):\n    one += 1",
        "cfg = {'a': {}}\na = cfg['a']\na['n'] = 2",
        "other = [*faults]\nother.append(1)",
    ],
)
def test_a_cell_that_only_reads_a_name_is_not_run(unrelated):
    setup = "from dsviz import Player, tour\nfaults, x = [], 1\nscenario = tour.cluster()"
    notebook = lesson(setup, unrelated, "Player(scenario, faults=faults), tour", "faults.clear()")
    assert plan(notebook, "2").cells == ["0", "2"]


@pytest.mark.parametrize(
    ("source", "risk"),
    [
        ("from dsviz.lesson import forget\nforget('04-quorum')\na = 1", "deletes saved answers"),
        ("!rm notes.txt\na = 1", "runs a shell command"),
        ("import os\na = os.system('ls')", "runs a shell command"),
        ("a = 'never forget(it)'\nb = (a\n  != 1)", ""),
    ],
)
def test_a_cell_with_lasting_effects_is_named_and_not_added(source, risk):
    notebook = lesson(source, "print(a)")
    found = plan(notebook, "1")
    assert (found.cells, found.culprit) == (([], "0") if risk else (["0", "1"], ""))
    assert risk in found.problem
    assert plan(notebook, "0").cells == ["0"]
    assert plan(notebook, "1", [source], ["a", "os", "forget"]).cells == ["1"]


def test_an_edit_that_was_run_and_undone_leaves_no_trace():
    notebook = Notebook({"a": "a = 1", "b": "b = a * 2", "show": "print(b)"})
    notebook.run("a", "b")
    notebook.sources["a"] = "a = 5"
    assert notebook.resume("show") == (["a", "b", "show"], "10\n")
    notebook.sources["a"] = "a = 1"
    assert notebook.resume("show") == (["a", "b", "show"], "2\n")
    assert notebook.resume("show") == (["show"], "2\n")


def test_continuing_twice_changes_nothing_twice():
    notebook = Notebook({"a": "a = []", "add": "a.append(1)", "more": "a.append(2)\nprint(a)"})
    assert notebook.resume("more") == notebook.resume("more") == (["a", "add", "more"], "[1, 2]\n")


def test_a_change_from_further_down_is_undone():
    sources = {"A": "class A:\n    t = 1", "B": "class B(A): ...", "show": "print(B.t)"}
    notebook = Notebook(sources | {"patch": "A.t = 5"})
    notebook.run("A", "B", "patch")
    assert notebook.resume("show") == (["A", "B", "show"], "1\n")


def test_a_server_is_taken_through_its_cells_and_started_again_if_it_is_past_them(monkeypatch):
    monkeypatch.setattr(Postgres, "available", lambda: "this test hides it.")
    cells = json.loads((ROOT / "course/03-failover.ipynb").read_bytes())["cells"]
    code = {one["id"]: "".join(one["source"]) for one in cells if one["cell_type"] == "code"}
    section = ["engine-start", "engine-postgres-run", "engine-back"]
    split, back = (Notebook(code).run(*section[:end]) for end in (2, 3))
    assert "not recorded" not in split + back
    notebook = Notebook(code)
    assert notebook.resume("engine-back") == (section, back)
    assert notebook.resume("engine-back") == (section, back)  # it was stopped
    assert notebook.resume(section[1]) == (section[:2], split)
    running = notebook.names["pg"]
    assert notebook.ask("plan", section[1])["cells"] == section[:2]
    assert notebook.ask("catch_up", section[1])["cells"] == section[1:2]
    assert not running.stopped  # deciding changes nothing
    assert notebook.resume(section[1]) == (section[:2], split)
    assert running.stopped
    assert notebook.resume("engine-back") == (section[2:], back)
    assert not {"engine-start"} & set(plan({"metadata": {}, "cells": cells}, "engine-valkey").cells)


def test_a_server_is_stopped_although_its_class_comes_from_a_cell_that_has_run(monkeypatch):
    monkeypatch.setattr(Postgres, "available", lambda: "this test hides it.")
    start = "pg = Postgres.open('15-offset-management-transaction')"
    notebook = Notebook({"setup": "from dsviz.engines import Postgres", "start": start, "end": "1"})
    notebook.run("setup", "start")
    notebook.ask("stop_servers", ["end"])
    assert not notebook.names["pg"].stopped
    notebook.ask("stop_servers", ["start"])
    assert notebook.names["pg"].stopped


@pytest.mark.parametrize(
    ("sources", "before", "expected"),
    [
        (["a = 1", "b = 2", "print(a)"], "", "02"),
        (["a = []", "a.append(1)", "print(a)"], "", "012"),
        (["def f():\n    return k", "k = 5", "print(f())"], "0", "12"),
        (["from math import *", "print(pi)"], "", "01"),
        (["import math\na = 1", "import math", "print(a, math)"], "1", "02"),
        (["from math import pi\na = 1", "from math import pi", "print(a, pi)"], "1", "02"),
        # The kernel has the names, or no cell above would help.
        (["a = 1", "a = 2", "print(a)"], "0", "2"),
        (["a = []", "a.append(1)", "print(a)"], "0", "2"),
        (["a = 1", "print(typo)"], "", "1"),
        (["from math import *", "b = 2", "print(typo)"], "0", "2"),
        (["print(1)", "print(later)", "later = 1"], "", "1"),
    ],
)
def test_running_one_cell_adds_others_only_for_a_missing_name(sources, before, expected):
    notebook = Notebook({str(n): source for n, source in enumerate(sources)})
    if before:
        notebook.run(*before)
    assert notebook.ask("catch_up", expected[-1])["cells"] == list(expected)


@pytest.mark.parametrize(
    ("first", "own", "loss"),
    [
        ("a = b = 1", "b = 5", "would replace the variable b"),
        ("from math import pi as a, e", "e = 5", "would replace the variable e"),
        ("from math import *\na = 1", "tau = 5", "would replace the variable tau"),
        ("import json\na = 1", "json = 5", "would replace the variable json"),
        ("!rm notes.txt\na = 1", "b = 5", "runs a shell command"),
    ],
)
def test_running_one_cell_harms_nothing_in_the_kernel(first, own, loss):
    notebook = Notebook({"first": first, "target": "print(a)", "own": own})
    notebook.run("own")
    found = notebook.ask("catch_up", "target")
    assert (found["cells"], found["culprit"]) == ([], "first")
    assert loss in found["problem"]


def test_running_one_cell_repeats_no_other():
    notebook = Notebook({"first": "a = 1", "target": "print(a)"})
    notebook.run("first")
    del notebook.names["a"]
    assert "has already run" in notebook.ask("catch_up", "target")["problem"]
    assert notebook.resume("target") == (["first", "target"], "1\n")


@pytest.mark.parametrize(("own", "culprit"), [("", ""), ("0", "0"), ("1", ""), ("2", "")])
def test_only_continue_adds_a_cell_that_did_not_come_with_the_lesson(own, culprit):
    notebook = lesson("a = 1", "b = 2", "print(a)")
    for one in notebook["cells"]:
        one["is_own"] = one["id"] == own
    assert plan(notebook, "2").cells == ["0", "2"]
    for choose in (catch_up, plan_unasked):
        found = choose(notebook, "2")
        assert (found.cells, found.culprit) == ([] if culprit else ["0", "2"], culprit)
        assert ("“a = 1”, which is not part of the lesson" in found.problem) == bool(culprit)


@pytest.mark.parametrize(
    ("error", "as_run", "advice"),
    [
        ("OSError", "a = f()", "has failed. Fix that cell and run it first."),
        ("OSError", "a = g()", "has failed, and would run again. Continue does that."),
        (
            "KeyboardInterrupt",
            "a = f()",
            "was interrupted, and would run again. Continue does that.",
        ),
    ],
)
def test_continue_is_advised_only_if_it_need_not_repeat_an_error(error, as_run, advice):
    notebook = lesson("a = f()", "print(a)")
    failure = {"output_type": "error", "ename": error}
    notebook["cells"][0] |= {"outputs": [failure], "last_source": as_run}
    assert catch_up(notebook, "1", [as_run]).problem.endswith(advice)


def test_no_grade_is_started():
    notebook = lesson("a = 1\n%run -m dsviz grade mine.ipynb", "show(a)", "show(1)")
    assert (plan(notebook, "1").cells, plan(notebook, "1").culprit) == ([], "0")
    assert plan(notebook, "2").cells == ["2"]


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
    assert others == {"your_turn"}, "whose verdict is plain HTML, and no widget"
