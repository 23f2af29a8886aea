"""The stages around a design: the interviewer, the sketch, the costs, the debrief and the form."""

import nbformat
import pytest
from labtools import ROOT
from problems_support import PROBLEMS, classes_in, wrong

from dsviz import DsvizError, open_lab
from dsviz.authoring._problems import of_problem
from dsviz.classroom.platforms.columns import _fit
from dsviz.grading._lab_data.designs import classes_of
from dsviz.grading.kit import estimate

SLUG = "P1-url-shortener"
LAB = PROBLEMS[SLUG]


@pytest.fixture
def stages(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    return open_lab(SLUG)


def test_the_other_answers_are_withheld_until_five_questions_are_asked(stages):
    def having(field):
        return [one["id"] for one in stages.ask().state()["questions"] if one.get(field)]

    ids = having("ask")
    for id in ids[:4] * 2:
        stages.ask().ask(id)
    assert (having("answer"), having("matters")) == (ids[:4], [])
    for id in ids[4:]:
        stages.ask().ask(id)
    assert (having("answer"), having("asked"), len(having("matters"))) == (ids, ids[:5], 5)


def test_an_incomplete_sketch_is_saved_but_gets_no_checklist(stages):
    sketch = stages.sketch()
    with pytest.raises(DsvizError, match="The data model"):
        sketch.compare({"api": "POST /links"})
    assert not any(part["covers"] for part in sketch.state()["parts"])
    with pytest.raises(DsvizError, match="10,000 characters"):
        sketch.save({"api": "x" * 10_001, "data": "one row"})
    saved = [part["text"] for part in stages.sketch().state()["parts"]]
    assert saved == ["POST /links", "one row", ""]


def test_an_estimate_may_be_off_by_a_factor_of_two():
    question = estimate("rate", 100, "try again")
    assert [n for n in (49, 50, 100, 200, 201) if question.problem(n) is None] == [50, 100, 200]


def test_only_a_design_that_gives_right_answers_has_costs(stages):
    costs = stages.costs(classes_of(LAB, "b")["Server"], twist=True).designs
    assert costs["Yours"] == costs["Reference B"] != costs["Reference A"]
    source = wrong(SLUG)["caches_too_long"][1].replace("220", "9000")
    stale = classes_in(LAB, source)["Server"]
    assert "delete was acknowledged" in repr(stages.costs(stale, twist=True))


@pytest.mark.parametrize("slug", PROBLEMS)
def test_the_debrief_is_empty_until_it_is_opened(slug):
    debrief = open_lab(slug).debrief()
    assert debrief.state() == {"stage": "debrief"}
    debrief.unfold()
    assert len(set(debrief.state()["code"].values())) == 3


@pytest.mark.parametrize(
    ("was", "now", "complaint"),
    [
        ("| 900 |", "| 901 |", "with the budgets"),
        ("RESEND_MS = 50", "RESEND_MS = 5", "must be a copy"),
        ("## 5. ", "## ", "7 numbered stages"),
    ],
)
def test_lint_notices_a_text_that_differs_from_the_grader(was, now, complaint):
    text = (ROOT / "solutions" / SLUG / f"{SLUG}.ipynb").read_text("utf-8")
    [found] = of_problem(LAB, LAB._guide, nbformat.reads(text.replace(was, now), 4))
    assert complaint in found


def test_a_gradebook_column_for_a_problem_is_not_taken_for_a_lab():
    assert _fit("Problem P4", "P4-web-crawler")
    assert not _fit("Problem 4", "04-quorum")
