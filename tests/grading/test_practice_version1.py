"""A notebook of version 1 keeps its steps, and its wrong answers their messages."""

import re

import pytest
from check_support import assert_short_counterexample, played
from version1 import answers, solution, unsolved

from dsviz.grading.practice import check
from dsviz.grading.source import compiled, executed

SLUG = "04-quorum"
STEPS = ("replica", "write", "read", "resend")


def classes_of(cells: dict[str, str]) -> tuple:
    namespace = executed(compiled(cells))
    return namespace["Replica"], namespace["Coordinator"]


@pytest.mark.parametrize("step", STEPS)
def test_each_step_says_not_yet_or_holds(step, capsys):
    assert played(*classes_of(unsolved().code()), lab=SLUG, step=step) == []
    assert "Not yet: " in capsys.readouterr().out
    assert played(*classes_of(solution().code()), lab=SLUG, step=step) == []
    assert re.search(r"Passed (1 run|all \d+ runs)\.", capsys.readouterr().out)


def test_the_first_step_needs_the_replica_only(capsys):
    replica, _ = classes_of(solution().code())
    check(replica, lab=SLUG, step="replica")
    assert "Passed 1 run." in capsys.readouterr().out


def test_the_lab_is_known_by_its_classes(capsys):
    check(*classes_of(unsolved().code()))
    assert "Not yet: on_start of" in capsys.readouterr().out


@pytest.mark.parametrize("answer", answers("wrong"), ids=lambda answer: answer.name)
def test_a_wrong_answer_plays_its_own_counterexample(answer, capsys):
    (shown,) = played(*classes_of(answer.code()), lab=SLUG)
    assert answer.about["message"] in " ".join(capsys.readouterr().out.split())
    assert_short_counterexample(*shown)


def test_an_unknown_step_names_the_steps(capsys):
    check(*classes_of(unsolved().code()), lab=SLUG, step="first")
    assert "read, replica, resend and write" in capsys.readouterr().out
