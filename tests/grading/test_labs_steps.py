"""A step's check does not hold while a question of that step is open; the solution passes it."""

import re

import pytest
from labtools import ROOT, answers

from dsviz.grading.practice import check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission

# The wrong answers to what a step asks, and the classes that are written by then.
OPEN = {
    ("16-consumer-groups", "fence", "FencingCoordinator"): ["any_member_may_commit"],
    ("16-consumer-groups", "resend", "RetryingCoordinator"): ["counts_old_confirmations"],
    ("16-consumer-groups", "persist", "Coordinator"): [
        "announces_before_it_is_durable",
        "answers_before_it_is_durable",
        "m2_generation_in_memory",
    ],
}


def wrong(slug, name):
    [answer] = [one for one in answers("wrong", slug) if one.name == name]
    return answer.code()


def solution(slug):
    return read_submission(ROOT / "solutions" / slug / f"{slug}.ipynb").code()


def said(cells, slug, step, names, capsys):
    namespace = executed(compiled(cells))
    check(*(namespace[name] for name in names.split()), lab=slug, step=step)
    return capsys.readouterr().out


@pytest.mark.parametrize(
    ("about", "name"), [(about, name) for about, names in OPEN.items() for name in names]
)
def test_a_step_does_not_hold_while_its_question_is_open(about, name, capsys):
    slug, step, names = about
    cells = wrong(slug, name)
    assert re.search(r"  Faults \(seed \d+[,)]", said(cells, slug, step, names, capsys))


@pytest.mark.parametrize("about", OPEN, ids=lambda about: f"{about[0]}-{about[1]}")
def test_the_solution_passes_each_of_them(about, capsys):
    slug, step, names = about
    lines = said(solution(slug), slug, step, names, capsys).splitlines()
    assert all("Passed " in line for line in lines), lines
