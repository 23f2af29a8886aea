"""In the steps' runs, finished classes are held to the rules, and not to the steps' designs."""

from dataclasses import replace

import pytest
from labtools import answers, guided_labs, notebook
from search import failed_check, failed_step

from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._search.judging import last_hidden
from dsviz.grading.lab import lab_named
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed
from dsviz.lesson._lab import _frontend
from dsviz.lesson._lab._check import counterexample_player
from dsviz.lesson._lab._search import _failed_step, show_search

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


def test_the_notebooks_search_finds_what_the_grade_would(monkeypatch):
    shown = []
    monkeypatch.setattr(_frontend, "display", shown.append)
    lab = replace(LAB, _searches=(replace(LAB._searches[0], runs=1),))
    for answer in stored("right", "long_polling"), stored("wrong", "proposes_only_once"):
        cells = notebook(LAB.slug, answer.cells)["cells"]
        classes = executed(compiled(answer.code()))
        player = show_search(lab, {name: classes[name] for name in lab._guide.finished}, 1, cells)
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
