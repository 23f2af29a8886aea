"""An edit that cannot change what the code does changes no result, in a grade or in a notebook."""

import ast
import json
import sys
from copy import deepcopy

import lab_work
import pytest
from labtools import ROOT, released_lab, with_released_given
from marked import _marked, told

from dsviz._cells.magics import python_of
from dsviz.grading.grade import grade
from dsviz.grading.lab import all_labs
from dsviz.grading.submission import grade_id, source_of, submitted

LABS = all_labs()
UNUSED = """
def debug_slowly(self, seconds=1):
    import time
    time.sleep(seconds)
    if self.db.get("key"):
        raise NotImplementedError
"""
COMMENT = "# class Coordinator(Node): raise NotImplementedError, time.sleep(1), random\n"


def reformatted(source):
    return f"{COMMENT}{ast.unparse(ast.parse(python_of(source)))}\n{COMMENT}"


def extended(source):
    """Give each class an unused method, and each of its methods an optional argument."""
    tree = ast.parse(python_of(source))
    for number, cls in enumerate(one for one in tree.body if isinstance(one, ast.ClassDef)):
        for method in cls.body:
            is_method = isinstance(method, ast.FunctionDef | ast.AsyncFunctionDef)
            if is_method and not method.args.vararg:
                method.args.args.append(ast.arg("unused"))
                method.args.defaults.append(ast.Constant(f"{cls.name} {number}"))
        cls.body += ast.parse(UNUSED).body
    return reformatted(ast.unparse(tree))


def edited(slug, notebook=None):
    """Return a solution with such edits. The given cell is only reformatted."""
    path = ROOT / "solutions" / slug / f"{slug}.ipynb"
    notebook = notebook or json.loads(path.read_text(encoding="utf-8"))
    for cell in notebook["cells"]:
        if name := grade_id(cell, ("given", *LABS[slug].classes.values())):
            cell["source"] = (reformatted if name == "given" else extended)(source_of(cell))
    return notebook


@pytest.fixture
def opened(monkeypatch, tmp_path):
    def opened(slug, notebook):
        work = lab_work.Work(monkeypatch, slug, notebook)
        work.restart()
        return work

    with lab_work.isolated(monkeypatch, tmp_path):
        yield opened


@pytest.mark.parametrize("slug", LABS)
def test_the_grade_is_the_same(slug):
    submission = submitted(edited(slug), LABS[slug])
    found = _marked(submission)
    assert (found.points, submission.notes) == (10, ()), told(found)


@pytest.mark.parametrize("slug", LABS)
def test_every_check_passes_without_a_warning_even_without_a_sandbox(slug, opened, monkeypatch):
    work = opened(slug, edited(slug))
    for id in work.in_order():
        with monkeypatch.context() as patch:
            if id.startswith("check-"):
                patch.setattr("dsviz.grading._in_kernel.dry_run.sys", _Browser)
            result = work.run(id)
        if result is not None and hasattr(result, "outcome"):
            assert result.outcome.status == "passed", (id, result)
            assert "Your nodes change" not in repr(result), id


class _Browser:
    platform, stdlib_module_names = "emscripten", sys.stdlib_module_names


@pytest.mark.parametrize("notebook", [released_lab(2), with_released_given()], ids=["00", "19"])
def test_an_old_given_cell_is_recognized_in_any_layout(notebook):
    lab, notebook = LABS[notebook["metadata"]["dsviz"]["lab"]], deepcopy(notebook)
    before = submitted(notebook, lab)
    [given] = [cell for cell in notebook["cells"] if cell["id"] == "given"]
    given["source"] = reformatted(source_of(given))
    after = submitted(notebook, lab)
    assert (after.cells, after.notes) == (before.cells, before.notes)


def test_a_bug_in_old_given_code_costs_nothing_in_the_grade_or_the_notebook(opened):
    slug = "19-log-based-storage"
    notebook = edited(slug, with_released_given())
    assert _marked(submitted(notebook, LABS[slug])).points == 10
    work = opened(slug, notebook)
    work.passes(*work.answers, "search")


@pytest.mark.parametrize("head", ["import time", "import time as t", "from time import sleep"])
def test_a_sleep_is_refused_only_where_it_is_called(head, opened):
    slug, handler = "00-your-first-node", "    def on_add(self, msg):\n"
    work = opened(slug, None)
    call = {"time": "time.sleep", "t": "t.sleep", "sleep": "sleep"}[head.split()[-1]]
    right = source_of(work["deduplicate"])
    for condition, points in (("msg.amount < 0", 10), ("msg.amount > 0", 3)):
        line = f"        if {condition}: {call}(0.001)\n"
        work["deduplicate"]["source"] = f"{head}\n{right.replace(handler, handler + line)}"
        said = repr(work.run(*work.answers, "check-deduplicate"))
        found = grade(work.submission())
        assert found.points == points, told(found)
        for text in (said, told(found)):
            refusal = "IdempotentServer.on_add, line 4, calls `time.sleep`"
            assert (refusal in " ".join(text.split())) == (points < 10), text


def test_a_corrected_await_is_accepted_from_a_client_without_cell_ids(opened):
    work = opened("P1-url-shortener", None)
    right = source_of(work["design"])
    head = right[right.index("    async def on_resolve") :].partition("\n")[0] + "\n"
    work["design"]["source"] = right.replace(head, f"{head}        if self.db.get(1): pass\n")
    check = next(id for id in work.in_order()[::-1] if "check(Server" in source_of(work[id]))
    assert "put `await`" in repr(work.run(*work.answers, check, sends_ids=False))
    work["design"]["source"] = right
    work.passes("design", check, sends_ids=False)
