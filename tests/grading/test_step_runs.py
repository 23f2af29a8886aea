"""In the steps' runs, finished classes are held to the rules, and not to the steps' designs."""

from dataclasses import replace

import pytest
from labtools import answers, guided_labs, notebook
from marked import solution
from search import failed_check, failed_step

from dsviz import Client, Network, Node, Op, Scenario
from dsviz.check.verdict import Verdict
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._in_kernel.checked_code import CheckedCode
from dsviz.grading._search.judging import last_hidden
from dsviz.grading.lab import Case, Check, lab_named
from dsviz.grading.run import judged, run_check
from dsviz.grading.source import compiled, executed
from dsviz.lesson import _frontend
from dsviz.lesson._lab._check import counterexample_player
from dsviz.lesson._lab._search import _failed_step, show_search
from dsviz.sim.open_loop import OpenLoop

LAB = lab_named("12-producer-acks")


def stored(kind, name, slug=LAB.slug):
    return next(one for one in answers(kind, slug) if one.name == name)


@pytest.mark.parametrize("slug", guided_labs())
def test_every_right_answer_passes_them(slug):
    for answer in answers("right", slug):
        mark = failed_step(answer.lab, answer.code())
        assert mark is None, f"{answer.name}: {mark.sentence}"


def test_a_steps_own_check_still_asks_for_its_design():
    assert failed_check(LAB, stored("right", "unhurried_proposals").code(), "repeat")


def test_more_time_does_not_help_code_that_never_acts_and_the_report_names_the_step():
    mark = failed_step(LAB, stored("wrong", "proposes_only_once").code())
    assert (mark.breach, mark.verdict.check) == (True, "no proposal is abandoned")
    assert "in a run of step 7" in mark.sentence
    assert "in a run of step 7" in mark.report.as_text()


@pytest.mark.parametrize(("pause", "passes"), [(424, True), (425, False)])
def test_a_client_listens_until_the_rules_deadline_and_no_longer(pause, passes):
    """The partition heals at 700 ms, and a retry at 655 + 424 ms is answered at 1,100 ms."""
    answer = stored("right", "backoff_up_to_300_ms", "04-quorum")
    code = answer.code()
    retry = code["retry"].replace("min(2 * pause, 300)", f"50 if self.now < 650 else {pause}")
    mark = failed_step(answer.lab, code | {"retry": retry})
    assert mark is None if passes else mark.breach


LATE_AUDITS = """

    def reply(self, msg, kind, **fields):
        if msg.kind != "audit":
            return super().reply(msg, kind, **fields)
        self.late = msg, fields
        self.set_timer("late", {ms})

    def on_timer_late(self):
        super().reply(self.late[0], "ok", **self.late[1])
"""


@pytest.mark.parametrize(("ms", "passes"), [(30, True), (5000, False)])
def test_an_auditor_does_not_give_up_before_its_rule_does(ms, passes):
    lab = lab_named("18-write-ahead-log")
    code = solution(lab).code()
    mark = failed_step(lab, code | {"images": code["images"] + LATE_AUDITS.format(ms=ms)})
    assert mark is None if passes else mark.breach, mark and mark.sentence


def test_an_idle_database_still_has_to_know_what_is_durable():
    lab = lab_named("18-write-ahead-log")
    code = solution(lab).code()
    stuck = "\n\n    durable = property(lambda self: 0, lambda self, value: None)\n"
    assert "db is idle" in failed_check(lab, code | {"sync": code["sync"] + stuck}, "sync").sentence


class Slow(Node):
    """Answers a `put` after 500 ms, and nothing else."""

    def on_put(self, msg):
        self.asked = msg
        self.set_timer("answer", 500)

    def on_timer_answer(self):
        self.reply(self.asked, "ok")

    def on_get(self, msg):
        pass


def holds_in_a_grade(judge, client, *kinds, duration=100):
    ops = tuple(Op(kind, "x", to="s") for kind in kinds)
    nodes = {"c": client(operations=ops, timeout=200.0), "s": Slow()}
    case = Case("slow", Scenario("slow", nodes, duration, Network(1.0)), 1)
    return judged(Check("slow", 0, (judge,), None, (), _is_patient=True), case)[1].ok


def verdict(holds):
    return Verdict("answered", "ok" if holds else "violated", "", 0.0)


@pytest.mark.parametrize("client", [Client, OpenLoop])
def test_a_client_still_listens_for_an_eventual_answer(client):
    judge = eventual(lambda trace: verdict(all(op.status == "ok" for op in trace.history())))
    assert holds_in_a_grade(judge, client, "put")
    assert not holds_in_a_grade(judge, client, "get")


def test_a_client_that_waits_in_vain_does_not_hide_its_later_requests():
    judge = eventual(lambda trace: verdict(trace.duration > 100 and len(trace.history()) == 1))
    assert not holds_in_a_grade(judge, Client, "get", "put")


@pytest.mark.parametrize("duration", [100, 5000])
def test_a_property_is_told_whether_a_run_was_extended(duration):
    told = []

    @eventual
    def judge(trace, is_extended=False):
        told.append((trace.duration > duration, is_extended))
        return verdict(is_extended)

    assert holds_in_a_grade(judge, Client, duration=duration)
    assert told == [(False, False), (True, True)]


def test_the_notebooks_search_finds_what_the_grade_would(monkeypatch):
    shown = []
    monkeypatch.setattr(_frontend, "display", shown.append)
    lab = replace(LAB, _searches=(replace(LAB._searches[0], runs=1),))
    for answer in stored("right", "long_polling"), stored("wrong", "proposes_only_once"):
        cells = notebook(LAB.slug, answer.cells)["cells"]
        classes = executed(compiled(answer.code()))
        finished = [classes[name] for name in lab._guide.finished]
        player = show_search(lab, CheckedCode(lab, finished, cells), 1)
    right, wrong = shown
    assert right.outcome.status == "passed"
    assert wrong.outcome.title == "The search found a violation in a run of step 7."
    assert [verdict.status for verdict in player.verdicts] == ["violated"]
    wrong.diagnose()
    assert "Broker" in wrong.state()["cause"]


@pytest.mark.parametrize(
    ("slug", "name"),
    [
        ("03-failover", "fails_every_read"),
        ("08-leader-follower-replication", "releases_only_the_last_write"),
        ("08-leader-follower-replication", "does_not_save_an_adopted_epoch"),
        ("16-consumer-groups", "never_joins_again"),
        ("C-ordering-service", "keeps_a_finished_change"),
    ],
)
def test_a_harmful_mistake_still_fails_beside_a_relaxed_property(slug, name):
    answer = stored("step_mistakes", name, slug)
    assert failed_step(answer.lab, answer.code()).breach


@pytest.mark.parametrize(
    ("name", "title"),
    [
        ("fails_every_read", "a run in which no fault is injected"),
        ("adopts_the_epoch_after_saving", "loses power"),
        ("ignores_a_retry", "retries one"),  # this run never had a fault
    ],
)
def test_a_players_title_names_no_fault_that_shrinking_removed(name, title):
    answer = stored("step_mistakes", name, "03-failover")
    classes = executed(compiled(answer.code()))
    check = _failed_step(answer.lab, last_hidden(answer.lab), classes)
    mark = run_check(answer.lab, check, classes, False, author=Reporter({}))
    assert title in repr(counterexample_player(answer.lab, mark))
