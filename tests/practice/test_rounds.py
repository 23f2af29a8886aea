"""The practice widget, as a learner clicks through it."""

import json
from dataclasses import replace
from datetime import date, timedelta

import pytest

from dsviz.answers import keep, kept
from dsviz.errors import DsvizError
from dsviz.lesson import concept_map, practice
from dsviz.practice._html import blocks
from dsviz.practice._kinds import own_kinds
from dsviz.practice._rounds import PLACEMENT_MINUTES
from dsviz.widgets.kit import practice as cards

ELECTION, COMMIT = own_kinds("11-consensus")
TODAY = date(2027, 1, 4)


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    monkeypatch.setattr(cards, "_today", lambda: TODAY)


def give(widget, answer=None):
    """Give an answer, by default the right one, and return the result."""
    question = widget._asked[1]
    answer = question.key if answer is None else answer
    widget.answer(str(answer) if question.form == "number" else question.chosen(answer))
    return widget.state()["result"]


def drill(kind, *outcomes):
    widget = practice(kind.lesson)._questions
    widget.drill(kind.id)
    for right in outcomes:
        give(widget) if right else widget.answer()
        widget.go_on()
    return widget.state()["kind"]


def test_three_in_a_row_master_a_kind_and_the_map_shows_it():
    assert not drill(COMMIT, True, True, False, True, True)["mastered"]
    assert drill(COMMIT, True)["mastered"]
    assert drill(COMMIT, False)["mastered"], "a later mistake only brings it back for review"
    assert concept_map().state()["concepts"][10]["mastered"] == [1, 2]


def test_the_page_has_no_key_before_the_answer_and_then_names_the_mistake():
    whole = practice("11-consensus")
    widget = whole._questions
    widget.drill(ELECTION.id)
    question = widget._asked[1]
    assert question.solution not in json.dumps(widget.state(), ensure_ascii=False)
    widget.watch()
    assert len(whole.children) == 1
    wrong, feedback = next(item for item in question.feedback.items() if item[0])
    result = give(widget, wrong)
    assert (result["right"], result["feedback"]) == (False, feedback)
    assert not give(widget)["right"], "there is no second try"
    widget.watch()
    assert "stands for election" in repr(whole.children[1])
    widget.go_on()
    assert len(whole.children) == 1
    assert widget._asked[1].prompt != question.prompt


@pytest.mark.parametrize(
    "typed", ["1200", " 1,200 ", "1.200", "1 200 ms", "$1200", "1200.0", "+1200"]
)
def test_a_number_is_read_however_it_is_written(typed):
    assert COMMIT.question(0).read(typed) == 1200


@pytest.mark.parametrize(
    "typed",
    [
        *("5k", "5 M", "2 million", "2 Mio.", "2万", "3 dozen", "5 s", "5 seconds", "5 or more"),
        *("540½", "5²", "5+", "0.540", "0,540", "540.000", "1,200.000", f"5{' ' * 100}k"),
    ],
)
def test_an_answer_is_never_read_as_another_number(typed):
    question = replace(COMMIT.question(0), prompt="Of a million reads or more, k take 2 seconds.")
    assert question.read("5 reads") == 5
    assert question.read("540,000") == question.read("540 000.00") == 540_000
    with pytest.raises(DsvizError, match="one whole number"):
        question.read(typed)


@pytest.mark.parametrize("typed", ["", "twelve", "1.5", "3 or 4", "9" * 10_000])
def test_an_unreadable_answer_costs_nothing(typed):
    widget = practice("11-consensus")._questions
    widget.drill(COMMIT.id)
    with pytest.raises(DsvizError, match="one whole number"):
        widget.answer(typed)
    assert kept() == {}
    assert give(widget)["right"]


def test_a_kind_rests_longer_only_if_it_was_due(monkeypatch):
    drill(COMMIT, True, True, True)
    assert kept()[f"{COMMIT.id}/box"] == [2, "2027-01-04"]
    monkeypatch.setattr(cards, "_today", lambda: TODAY + timedelta(2))
    keep("04-quorum/I1/box", [2, "2027-01-04"])
    assert practice()._questions.state()["menu"]["due"] == (1, 1)
    drill(COMMIT, True)
    assert kept()[f"{COMMIT.id}/box"] == [3, "2027-01-06"]


def test_the_review_asks_what_is_due_and_names_the_lesson_only_afterward():
    for lesson in ("01-immutability", "03-failover", "04-quorum"):
        drill(own_kinds(lesson)[0], True)
    drill(ELECTION, False)
    widget, asked = practice()._questions, []
    widget.review()
    while "question" in (state := widget.state()):
        asked.append(widget._asked[0])
        assert asked[-1].lesson not in json.dumps(state)
        give(widget)
        assert widget.state()["kind"]["lesson"]["slug"] == asked[-1].lesson
        widget.go_on()
    assert len(set(asked)) == len(state["end"]["results"]) == 8
    assert ELECTION in asked
    assert own_kinds("04-quorum")[0] not in asked, "it is resting"
    assert {kind.lesson[:2] for kind in asked} <= {"01", "03", "04", "11"}


def placed(knows, resume=False):
    widget, minutes = practice()._questions, 0
    widget.place(resume)
    while "question" in widget.state():
        kind = widget._asked[0]
        minutes += kind.minutes * knows
        give(widget) if knows else widget.answer()
        widget.go_on()
    assert minutes <= PLACEMENT_MINUTES
    return [one["advice"] for one in widget.state()["end"]["lessons"]]


def test_the_placement_test_fits_its_time_and_can_be_continued():
    first = placed(knows=True)
    assert first.count("skip") >= 5
    assert first.count("skim") >= 5
    assert "take" not in first
    assert placed(knows=True, resume=True).count(None) < first.count(None)
    assert list(kept()) == ["placement"]
    assert set(placed(knows=False)) == {"take"}
    assert concept_map().state()["concepts"][0]["advice"] == "take"


def test_a_new_placement_test_keeps_the_last_result_until_it_is_finished():
    placed(knows=True)
    before, widget = kept()["placement"], practice()._questions
    widget.place()
    widget.answer()
    widget.leave()
    assert kept()["placement"] == before
    widget._reopen()
    shown = {one["slug"]: one["advice"] for one in widget.state()["end"]["lessons"]}
    assert before.items() <= shown.items()
    assert set(placed(knows=False)) == {"take"}


def test_damaged_progress_is_ignored():
    for name in ("placement", f"{COMMIT.id}/streak", f"{COMMIT.id}/box"):
        keep(name, "nonsense")
    assert practice()._questions.state()["menu"]["due"] == (0, 0)
    assert drill(COMMIT, True)["streak"] == 1


def test_an_unknown_lesson_is_named():
    with pytest.raises(DsvizError, match="there is no lesson 'raft'"):
        practice("raft")


def test_values_stay_text():
    assert blocks("**{x}** `a`", {"x": "<i>&"}) == "<p><b>&lt;i&gt;&amp;</b> <code>a</code></p>"
