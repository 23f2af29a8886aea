"""A step cites only the rules that the lab's text has stated by then."""

import json
import re
from dataclasses import replace

import pytest
from grading.test_slips import FIRST, checked, with_slip
from labtools import ROOT

from dsviz.content._steps import is_problem
from dsviz.grading.lab import all_labs
from dsviz.lesson._lab._wording import step_outcome

every_lab = pytest.mark.parametrize(
    "slug", [slug for slug, lab in all_labs().items() if lab._guide]
)


def cells_of(slug):
    path = ROOT / "solutions" / slug / f"{slug}.ipynb"
    cells = json.loads(path.read_text("utf-8"))["cells"]
    return {cell["id"]: "".join(cell["source"]) for cell in cells}


def cited(text):
    lists = re.findall(r"\b[Rr]ules? (\d+(?:(?:, | and | or )\d+)*)", text)
    return {int(number) for number in re.findall(r"\d+", " ".join(lists))}


def stated(text):
    listed = text.partition("## The rules\n")[2]
    found = re.findall(r"\*\*Rule (\d+)\.\*\*", text) + re.findall(r"(?m)^(\d+)\. ", listed)
    return set(map(int, found))


def stated_before(slug, step):
    cells = cells_of(slug)
    earlier = list(cells)[: list(cells).index(f"check-{step.id}")]
    return {rule for id in earlier for rule in stated(cells[id])}


def cited_too_early(texts):
    known, early = set(), set()
    for text in texts:
        known |= stated(text)
        early |= cited(text) - known
    return early


@pytest.fixture(scope="module")
def wrong_total():
    return checked(*with_slip(FIRST, "self.total +=", "self.total =")[:2])


def test_the_first_step_says_what_is_wrong_and_the_fourth_adds_the_rule(wrong_total):
    lab = all_labs()[FIRST]
    first, fourth = (step_outcome(lab, lab._guide.steps[i], [wrong_total]) for i in (0, 3))
    assert "but the total that s1 reported" in first.sentences[0]
    assert cited(repr(first)) == set()
    assert fourth.note == "This breaks rule 2: “The total is exact”."


@every_lab
def test_a_failed_step_cites_a_rule_exactly_if_it_has_been_stated(slug, wrong_total):
    lab = all_labs()[slug]
    rules = {rule.number for rule in lab.rules.values()}
    marks = [replace(wrong_total, report=replace(wrong_total.report, rule=one)) for one in rules]
    for step in lab._guide.steps:
        notes = " ".join(step_outcome(lab, step, [mark]).note for mark in marks)
        known = rules if is_problem(slug) else stated_before(slug, step)  # its list is a reference
        assert cited(notes) == rules & known, step.id


@every_lab
def test_the_text_and_the_hints_cite_no_later_rule(slug):
    assert cited_too_early(cells_of(slug).values()) == set()
    for step in all_labs()[slug]._guide.steps:
        assert cited(" ".join((step.passed, *step.hints))) <= stated_before(slug, step), step.id


def test_a_rule_that_is_cited_too_early_is_found():
    texts = ["> **Rule 1.** Reply.", "Keep rules 1 and 2.", "> **Rule 2.** Count."]
    assert cited_too_early(texts) == {2}
    assert cited_too_early(sorted(texts)) == set()
