"""The given code and the database keep the promises of "What you are given"."""

from dsviz import Crash, Duplicate, Loss, Restart
from dsviz._cells.needs import needs
from dsviz.grading.lab import lab_named
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed
from dsviz.problems._nodes import cluster
from dsviz.problems._service import Service


def results_of(program, *faults):
    """Run a coroutine at each start of s1, and return what it returned."""
    results = []

    class Caller(Service):
        async def on_start(self):
            results.append(await program(self))

    cluster("calls", {"s1": Caller()}, 500).run(1, faults)
    return results


def test_a_resent_or_duplicated_call_is_applied_once():
    async def program(node):
        swapped = node.db.compare_and_set("x", None, 1)
        await node.db.append("list", "a")
        return await swapped, await node.db.items("list")

    faults = Loss(1.0, "db", "s1", 0, 120), Duplicate(1.0, "s1", "db", 0, 300)
    assert results_of(program, *faults) == [(True, ("a",))]


def test_a_call_after_a_restart_is_a_new_call():
    faults = Crash("s1", 10), Restart("s1", 11)
    assert results_of(lambda node: node.db.add("n", 1), *faults) == [1, 2]


def test_a_timeout_and_a_misuse_of_db_are_raised_in_the_caller():
    async def program(node):
        await node.db.put("x", "text")
        errors = []
        for call in (node.call("db", "get", key="x", timeout=1), node.db.append("x", 1)):
            try:
                await call
            except Exception as error:
                errors.append(type(error))
        return errors

    assert results_of(program) == [[TimeoutError, TypeError]]


def test_a_page_runs_the_cell_that_defines_a_coroutine():
    assert needs(["async def fetch(url): pass", "fetch('a')"]) == [[], [0]]


def test_feedback_names_the_coroutine_that_calls_a_missing_handler():
    lab = lab_named("P3-chat")
    source = """class Server(Service): pass
class Phone(Service):
    async def on_start(self):
        await self.call("s1", "hello")
"""
    classes = executed(compiled({"given": lab.given, "design": source}))
    said = run_check(lab, lab.checks[0], classes, False).sentence
    assert "Phone.on_start" in said
    assert "line 4" in said.lower()
