"""Saved answers of every version mean what they meant: docs/formats.md."""

import json
import re
import shutil
from dataclasses import replace
from functools import cache
from pathlib import Path

import nbformat
import pytest

from dsviz import content, lesson
from dsviz.answers._options import id_of, options, released
from dsviz.widgets.kit.interview import RUBRIC, Interview
from dsviz.widgets.kit.progress import _lab_progress, progress

pytestmark = pytest.mark.guard


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    (tmp_path / "answers.json").write_text('{"04-quorum/I1": [1, 3, 4]}')


def ticked_points(number):
    corner = Interview.of("04-quorum")
    corner.unfold(f"I{number}")
    card = corner.state()["cards"][number - 1]
    return [card["points"][place] for place in card["met"]]


def test_old_ticks_are_all_there_and_can_be_changed():
    assert ticked_points(1) == [RUBRIC[1], RUBRIC[3], RUBRIC[4]]
    Interview.of("04-quorum").score("I1", [1])
    assert ticked_points(1) == [RUBRIC[1]]


def test_new_ticks_mean_the_points_of_their_card():
    corner = Interview.of("04-quorum")
    corner.score("I2", [1])
    assert ticked_points(2) == [corner.cards[1].points[1]]


def test_a_program_may_tick_all_five_general_points():
    Interview.of("04-quorum").score("I2", [0, 1, 2, 3, 4])
    assert ticked_points(2) == list(RUBRIC)


# Version 2: the file that 9be3350 saved when every question of every lesson was answered ---------

RELEASED = Path(__file__).parent / "released" / "answers-9be3350.json"
SAVED = json.loads(RELEASED.read_text(encoding="utf-8"))
RELEASED_LESSONS = content.lessons()[:20]  # that release had no part 4


@pytest.fixture(params=["as it is", "reworded"])
def course(request, tmp_path, monkeypatch):
    """The released answers, with today's lessons or with every option reworded and reordered."""
    shutil.copy(RELEASED, tmp_path / "answers.json")
    if request.param == "reworded":
        parse = content.parse
        monkeypatch.setattr(content, "parse", cache(lambda *given: reworded(parse(*given))))


def reworded(about):
    def new(texts):
        return tuple(f"In other words: {text}" for text in reversed(texts))

    questions = tuple(
        replace(
            one,
            answers=new(one.answers),
            answer_ids=one.answer_ids[::-1],
            why=one.why[::-1],
            right=len(one.answers) - 1 - one.right,
        )
        for one in reversed(about.questions)
    )
    cards = tuple(
        replace(one, points=new(one.points), point_ids=one.point_ids[::-1])
        for one in reversed(about.cards)
    )
    return replace(about, questions=questions, cards=cards)


#: These points gave wrong advice. A tick on one does not count for the point that took its place.
REPLACED_POINTS = {
    "02-checkpointing/I6": "b",
    "03-failover/I5": "b",
    "04-quorum/I4": "d",
    "08-leader-follower-replication/I5": "b",
    "16-consumer-groups/I6": "c",
}


@pytest.mark.parametrize("name", REPLACED_POINTS)
def test_the_id_of_a_replaced_point_is_not_used_again(name):
    assert options(name)
    assert REPLACED_POINTS[name] not in options(name)


def tried_ids(slug):
    quiz = lesson.quiz(slug)
    pairs = zip(quiz.items, quiz.tried, strict=True)
    return {item.id: [item.answer_ids[place] for place in tried] for item, tried in pairs}


def ticked_ids(slug):
    corner = lesson.interview(slug)
    pairs = zip(corner.cards, corner.state()["cards"], strict=True)
    return {card.id: {card.point_ids[p] for p in shown["met"] or ()} for card, shown in pairs}


def saved_of(slug, letter):
    names = [name for name in SAVED if re.fullmatch(rf"{slug}/{letter}\d+", name)]
    return {name.partition("/")[2]: SAVED[name] for name in names}


@pytest.mark.parametrize("slug", RELEASED_LESSONS)
@pytest.mark.usefixtures("course")
def test_every_released_quiz_answer_and_tick_keeps_its_meaning(slug):
    tried, ticked = tried_ids(slug), ticked_ids(slug)
    questions, cards = saved_of(slug, "Q"), saved_of(slug, "I")
    assert len(questions) >= 5
    assert len(cards) >= 6
    for id, texts in questions.items():  # all answers were tried, the correct one last
        assert tried[id] == list(reversed(content.LETTERS[: len(texts)]))
    for id, places in cards.items():
        saved = {content.LETTERS[place] for place in places}
        assert ticked[id] == saved - {REPLACED_POINTS.get(f"{slug}/{id}")}
    assert lesson.quiz(slug).right == len(questions)


@pytest.mark.parametrize("slug", RELEASED_LESSONS)
@pytest.mark.usefixtures("course")
def test_a_finished_lesson_stays_finished(slug):
    assert progress(slug).share == 1


def predictions_of_the_course():
    """Return the form of every prediction without a plot, as today's notebooks ask for it."""
    forms = {}

    def ask(name, *arguments, **options):
        forms[name] = lesson.predict(name, *arguments, **options)

    for path in sorted((Path(__file__).parents[1] / "course").glob("**/*.ipynb")):
        for cell in nbformat.read(path, as_version=4).cells:
            if cell.cell_type == "code" and "predict(" in cell.source and "x=" not in cell.source:
                code = cell.source.replace("from dsviz import predict", "")
                exec(code, {"predict": ask, "display": lambda *_: None})
    return forms


@pytest.mark.usefixtures("course")
def test_every_released_prediction_is_still_asked_and_answered():
    forms = predictions_of_the_course()
    predicted = {
        name: value
        for name, value in SAVED.items()
        if not isinstance(value, list) and not re.search(r"/W\d$|/points$", name)
    }
    assert len(predicted) > 80
    for name, value in predicted.items():
        slug, _, id = name.partition("/")
        retired = slug in content.lessons() and id in content.content(slug)._retired
        form = lesson.predict(name) if retired else forms[name]
        if form.choices is None:
            assert form.kept == value, name
        else:
            assert id_of(name, form.kept) == released()[name][value], name
            assert {id_of(name, text) for text in form.choices} >= {*released()[name].values()}
            assert lesson.reveal(name, form.kept).right


def test_a_released_notebook_shares_a_prediction_with_its_rewritten_lesson():
    name = "05-idempotence/E2"
    old, new = lesson.predict(name, "Which?", list(released()[name])), lesson.predict(name)
    assert old.choices[0] != new.choices[0]
    new.commit(new.choices[0])
    assert old.kept == old.choices[0]
    assert lesson.reveal(name, old.choices[0]).right
    assert not lesson.reveal(name, old.choices[1]).right


# Version 3 ----------------------------------------------------------------------------------------


def test_choices_are_saved_by_id_and_other_entries_stay_as_they_are(tmp_path):
    quiz = lesson.quiz("04-quorum")
    quiz.choose(0, quiz.items[0].right)
    lesson.interview("04-quorum").score("I2", [0, 2])
    lesson.predict("12-producer-acks/E4", "How many?", ["none", "some", "all"]).commit("all")
    lesson.predict("mine/E1", "Which?", ["this", "that"]).commit("that")
    assert json.loads((tmp_path / "answers.json").read_text()) == {
        "04-quorum/I1": [1, 3, 4],
        "04-quorum/I2": {"points": ["a", "c"]},
        "04-quorum/I2/points": "own",
        "04-quorum/Q1": {"tried": ["a"]},
        "12-producer-acks/E4": {"choice": "c"},
        "mine/E1": "that",
    }


@pytest.mark.usefixtures("course")
def test_what_is_saved_by_id_is_read_in_any_wording():
    lesson.keep("04-quorum/Q1", {"tried": ["c", "gone", "a"]})
    lesson.keep("04-quorum/I2", {"points": ["a"]})
    assert tried_ids("04-quorum")["Q1"] == ["c", "a"]
    assert ticked_ids("04-quorum")["I2"] == {"a"}


# Versions 8 and 9: what a release saved when every lesson and its lab were finished ---------------

FINISHED = {
    one: json.loads(RELEASED.with_name(f"answers-{one}.json").read_text(encoding="utf-8"))
    for one in ("13901e9", "c7889839")
}


@pytest.mark.parametrize(
    ("release", "slug"),
    [
        pytest.param(one, slug, marks=() if one == "13901e9" else pytest.mark.slow)
        for one in FINISHED
        for slug in sorted({name.partition("/")[0] for name in FINISHED[one]})
    ],
)
@pytest.mark.usefixtures("course")
def test_a_lesson_that_was_finished_by_id_keeps_its_answers(release, slug, tmp_path):
    (tmp_path / "answers.json").write_text(json.dumps(FINISHED[release]))
    assert progress(slug).share == 1
    passed, steps = _lab_progress(slug)
    assert passed == steps > 0
    tried, ticked, quiz = tried_ids(slug), ticked_ids(slug), lesson.quiz(slug)
    correct = {item.id: item.answer_ids[item.right] for item in quiz.items}
    for name, value in FINISHED[release].items():
        owner, _, id = name.partition("/")
        match value if owner == slug else None:
            case {"tried": ids}:  # all answers were tried, the correct one last
                assert (tried[id], correct[id]) == (ids, ids[-1]), name
            case {"points": ids}:
                assert ticked[id] == set(ids) - {REPLACED_POINTS.get(name)}, name
            case {"choice": choice}:
                assert id_of(name, lesson.predict(name).kept) == choice, name
