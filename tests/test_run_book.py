"""The run book: a line that is kept, and shown beside what happened."""

import pytest

from dsviz import answers
from dsviz.content import concepts, dives
from dsviz.errors import DsvizError
from dsviz.lesson import run_book
from dsviz.widgets.kit.map import ConceptMap

NAME = "B-replicated-database/G1"


@pytest.fixture(autouse=True)
def _own_answers(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def test_a_line_is_kept_and_shown_beside_what_happened():
    asked = run_book(NAME)
    asked._on_message(asked, {"do": "commit", "value": ["Writes wait", " ", None]})
    assert asked.state()["said"]
    told = run_book(NAME, lost="Nothing.")
    assert told.state()["written"] == ["Writes wait", "", ""]
    assert told.state()["happened"][1] == "Nothing."


@pytest.mark.parametrize(
    ("value", "says"),
    [(["", "", ""], "at least one"), (None, "at least one"), (["x" * 501], "500")],
)
def test_what_is_no_line_is_not_kept(value, says):
    asked = run_book(NAME)
    asked._on_message(asked, {"do": "commit", "value": value})
    assert says in asked._view["problem"]
    assert answers.answer(NAME) is None


def test_nothing_of_the_answer_is_there_before_it_is_asked_for():
    asked = run_book(NAME)
    told = dives()["B-replicated-database"].incidents["G1"]._evidence
    assert told not in f"{asked.state()}{asked!r}{asked.static()}"


def test_an_entry_of_an_earlier_release_stays_with_its_questions():
    answers.keep(NAME, ["A restart alert", "Nothing", "Wait"])
    asked = run_book(NAME)
    assert asked.written == ["", "Nothing", "Wait"]
    asked.commit(["A crash", "One write", "Wait"])
    assert asked.written == ["A crash", "One write", "Wait"]
    assert asked.state()["earlier"].endswith("“What alerts you first?”: A restart alert")


def test_an_unknown_incident_names_those_that_there_are():
    with pytest.raises(DsvizError, match="B-replicated-database/G5"):
        run_book("B-replicated-database/G9")


def test_the_map_leads_from_a_lesson_to_the_deep_dives_that_need_it():
    numbers = {concept.number for concept in concepts()}
    for dive in dives().values():
        assert set(dive.joins) <= numbers
        for concept in ConceptMap().state()["concepts"]:
            slugs = [slug for slug, _, _ in concept["dives"]]
            assert (dive.slug in slugs) == (concept["number"] in dive.joins)


def test_saving_an_entry_fills_in_its_result_and_no_other():
    own, other = (run_book(name, lost="Nothing.") for name in (NAME, NAME.replace("G1", "G2")))
    run_book(NAME).commit(["A crash"])
    assert [one._view["written"][0] for one in (own, other)] == ["A crash", ""]
