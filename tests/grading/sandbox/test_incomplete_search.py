"""A bug that only a long run shows costs the pass. Slowness does not, but the result says so."""

from dataclasses import replace

import pytest
from labtools import guided_labs
from marked import solution, told

from dsviz.check.explorer.explorer import long_recipes
from dsviz.check.explorer.recipes import SEEDS
from dsviz.commands.grade import as_text
from dsviz.grading import run
from dsviz.grading._search import judging
from dsviz.grading._search.judging import Proposal, last_hidden, thorough_lab, with_search
from dsviz.grading.grade import grade
from dsviz.grading.lab import Mark, lab_named
from dsviz.grading.source import compiled, executed

pytestmark = pytest.mark.usefixtures("sandbox")

FULL = lab_named("00-your-first-node")
LAB = replace(FULL, _searches=tuple(replace(one, runs=min(one.runs, 12)) for one in FULL._searches))
HEAD = "    def on_add(self, msg):\n"
SLOWLY = "if len(self.sales) == 100: threading.Event().wait(3.5)"


def graded(*lines, lab=LAB):
    right = solution(FULL)
    body = "".join(f"        {line}\n" for line in lines)
    cell = "import os, threading\n" + right.cells["deduplicate"].replace(HEAD, HEAD + body)
    return grade(replace(right, lab=lab, cells=right.cells | {"deduplicate": cell}))


@pytest.mark.parametrize(
    ("sales", "statement", "says"),
    [
        (100, "os._exit(0)", "its process ended"),
        (11, "os._exit(0)", "its process ended"),
        (100, "raise NotImplementedError", "is not implemented"),
        (100, "return self.send(self.name, 'add', **msg.body)", "seed "),
    ],
)
def test_a_node_that_stops_serving_cannot_pass(sales, statement, says):
    found = graded(f"if len(self.sales) >= {sales}: {statement}")
    assert found.points <= 6, told(found)
    assert says in next(mark for mark in found.marks if mark.breach).sentence


def test_slow_code_keeps_its_points_and_the_instructor_is_told():
    long = next(one for one in LAB._searches if "long runs" in one.name)
    found = graded(SLOWLY, lab=replace(LAB, _searches=(LAB._searches[0], replace(long, runs=2))))
    assert found.points == 10, told(found)
    assert "the search for bugs is incomplete" in as_text(found)
    assert found.to_dict()["needs_review"]
    assert "instructor should review" in found.notes[0]


def test_what_a_slow_run_has_recorded_is_judged():
    wrong_reply = "if len(self.sales) == 60: self.reply(msg, 'added', request_id='another')"
    found = graded(wrong_reply, SLOWLY)
    assert found.points <= 6, told(found)
    assert "its request_id was 'another'" in told(found)


def test_a_complete_search_asks_for_no_review():
    assert "needs_review" not in graded("pass").to_dict()


def replays(lab, fails=lambda search, recipes: None):
    """Return the mark if every search breaks off, and the recipes that the judge ran."""
    made = {}

    def judge(check):
        if check._replays:
            made.setdefault(check._replays[0], []).extend(check._replays[1])
        failure = check._replays and fails(*check._replays)
        return failure or Mark(check.name, 3, 3, "passed.", holds=True)

    return with_search(lab, last_hidden(lab), judge, lambda search: Proposal(False)), made


def test_the_judge_makes_up_for_a_search_that_breaks_off():
    mark, made = replays(FULL)
    assert mark._incomplete
    for search in FULL._searches:
        if search.is_long:
            assert made[search.name] == long_recipes(search, FULL.hidden_seeds[-1])
        elif search.runs > 100:
            assert any(recipe[-1] >= SEEDS for recipe in made[search.name]), "no crash point"


def test_a_thorough_grade_has_the_breach_of_the_normal_one():
    """Only the longer searches run into timeouts, and enough of them to end the grade."""
    normal = replays(FULL)[1]
    last = FULL._searches[-1].name

    def fails(name, recipes):
        if not set(recipes) <= set(normal[name]):
            return Mark("hidden", 0, 3, "did not return.")
        return Mark("hidden", 0, 3, "a rule is broken.", breach=True) if name == last else None

    assert len(FULL._searches) > judging.MOST_FAILURES
    assert replays(FULL, fails)[0].breach
    assert replays(thorough_lab(FULL), fails)[0].breach


def test_a_timeout_does_not_hide_a_later_breach():
    def fails(name, recipes):
        is_first = name == FULL._searches[0].name
        return Mark("hidden", 0, 3, "it fails.", breach=not is_first)

    assert replays(FULL, fails)[0].breach


@pytest.mark.parametrize("lab", guided_labs().values(), ids=list(guided_labs()))
def test_the_reference_passes_wherever_a_long_run_is_cut_short(lab, monkeypatch):
    classes = executed(compiled(solution(lab).code()))
    monkeypatch.setattr(run, "is_livelock", lambda trace, since: False)
    for search in (one for one in lab._searches if one.is_long):
        recipes = long_recipes(search, 1)[:4]
        check = search.replaying(last_hidden(lab), recipes)
        for events in (23, 60, 110, 190, 330, 520, 900):
            monkeypatch.setattr(run, "MAX_EVENTS", events)
            mark = run.run_check(lab, check, classes, True, explain=False)
            assert mark.holds, (search.name, events, mark.sentence)
