"""Crash points, odd values, long runs and the thorough grade."""

import json

import pytest
from labtools import ROOT
from marked import solution

from dsviz import Client, Network, Node, Op, Scenario
from dsviz.check.explorer.crash_points import crash_points
from dsviz.check.explorer.recipes import SEEDS
from dsviz.classroom.workers.work import task_of
from dsviz.commands.cli import main
from dsviz.grading._search import FaultModel, Links, Nodes, Search, between, long_runs, odd_values
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.judging import last_hidden, thorough_lab
from dsviz.grading.lab import lab_named
from dsviz.grading.run import Stopped, _OverLimit, run_check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission

SLUG = "00-your-first-node"
NOTEBOOK = ROOT / f"solutions/{SLUG}/{SLUG}.ipynb"
POWER = Nodes(("s",), ("PowerLoss",), 5)


class TwoFiles(Node):
    def on_put(self, msg):
        for file in ("data", "index"):
            self.disk.write(file, msg.value)
            self.disk.sync()
        self.reply(msg, "ok")
        self.send("other", "ok")


def cluster(classes, seed, over):
    ops = tuple(Op("put", f"x{at}", f"v{at}", "s", at) for at in range(10, int(over), 10))
    nodes = {"c": Client(operations=ops), "other": Client(), "s": classes["Server"]()}
    return Scenario("two files", nodes, over + 10, Network(1.0), sync_ms=1)


def search_of(*groups, until=20):
    return Search("faults", cluster, FaultModel(groups, until), (), 10)


@pytest.mark.parametrize("lossy", [False, True])
def test_a_node_stops_between_two_sends_only_where_a_message_may_be_lost(lossy):
    search = search_of(POWER, *[Links(between(("s",), ("other",)), ("Loss",), 5)] * lossy)
    plan = search.first(SEEDS)
    trace = search.scenario({"Server": TwoFiles}, plan).run(1)
    points = [(one.time, one.unsent, one.rank) for one in crash_points(search.model, plan, trace)]
    assert points == [(11, (), 3), (12, (), 1), *[(13, ("other",), 3)] * lossy, (13, (), 10)]


def test_odd_values_keep_different_values_different_unless_asked():
    def values(**options):
        search = odd_values(search_of(until=100), 1, ("put",), **options)
        client = search.scenario({"Server": TwoFiles}, search.first(1)).nodes["c"]
        return {op.value for op in client.operations}

    assert values() >= {0, ""}
    assert len(values(equal=True)) < len(values()) == 9


class Endless(TwoFiles):
    def on_put(self, msg):
        self.send("s", "put")
        self.send("s", "put")


class Busy(TwoFiles):
    def on_start(self):
        self.set_timer("spin", 0.002)

    on_timer_spin = on_start


class TooSlow(TwoFiles):
    def on_put(self, msg):
        raise _OverLimit("did not return")


class Exits(TwoFiles):
    def on_put(self, msg):
        raise Stopped("its process ended")


@pytest.mark.parametrize(
    ("server", "is_cut_short"), [(Endless, False), (Exits, False), (Busy, True), (TooSlow, True)]
)
def test_only_a_long_run_may_hit_a_limit(server, is_cut_short):
    lab, usual = lab_named(SLUG), search_of(until=50)
    checks = (one.replaying(last_hidden(lab), [(1,)]) for one in (usual, long_runs(usual, 1)))
    short, long = (run_check(lab, one, {"Server": server}, True, explain=False) for one in checks)
    assert not short.holds
    assert long.holds == bool(long._cut_short) == is_cut_short


def test_a_thorough_search_begins_with_the_normal_one_and_repeats_no_part():
    lab = lab_named(SLUG)
    classes, searches = executed(compiled(solution(lab).code())), thorough_lab(lab)._searches
    assert searches[: len(lab._searches)] == lab._searches
    parts = [Explorer(one, lambda: classes, 1) for one in searches if one.name == searches[0].name]
    recipes = [(one.recipe, one.passes()) for one in parts for _ in range(10)]
    assert len(set(recipes)) == len(recipes) == 30


def test_a_worker_grades_thoroughly():
    task = task_of(read_submission(NOTEBOOK), None, thorough=True, sandboxed=False)
    assert task.submission().lab._searches == thorough_lab(lab_named(SLUG))._searches


def test_the_result_of_a_thorough_grade_says_so(capsys):
    assert main(["grade", str(NOTEBOOK), "--thorough", "--json", "--no-sandbox"]) == 0
    result = json.loads(capsys.readouterr().out)
    runs = sum(one.runs * (3 if one.is_extreme else 6) for one in lab_named(SLUG)._searches)
    assert (result["points"], result["thorough"]) == (10, True)
    assert f"a search of {runs:,} more" in result["checks"][-1]["sentence"]
