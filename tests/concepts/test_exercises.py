"""Each exercise says "Solved" for a correct answer, and "Not yet" with a reason for any other."""

import pytest
from exercises_support import EXERCISES, edited, output_of, printed_solution, starter
from labtools import ROOT

from dsviz import DsvizError
from dsviz.lesson import your_turn

each_exercise = pytest.mark.parametrize("lesson", EXERCISES)
#: Their marked lines run with the cell, so Python itself reports an exception there.
VALUES = ("10-cqrs", "21-time-and-order", "24-rate-limiting")


def attempts(kind):
    return [
        pytest.param(lesson, attempt, id=f"{lesson}-{number}")
        for lesson, exercise in EXERCISES.items()
        for number, attempt in enumerate(exercise.get(kind, ()), 1)
    ]


def test_every_exercise_is_listed():
    notebooks = [*ROOT.glob("course/*.ipynb"), *ROOT.glob("course/deep-dives/*/*.ipynb")]
    assert sum(b"your_turn(" in one.read_bytes() for one in notebooks) == len(EXERCISES)
    assert len(list(ROOT.glob("dsviz/*/*/_exercise.py"))) == len(EXERCISES)
    assert all(one["right"] and one["wrong"] for one in EXERCISES.values())


@each_exercise
def test_the_starter_is_not_yet_solved(lesson):
    assert output_of(lesson, starter(lesson)).startswith("Not yet. ")


@each_exercise
def test_the_printed_solution_is_solved(lesson):
    assert output_of(lesson, edited(lesson, printed_solution(lesson))).startswith("Solved. ")


@pytest.mark.parametrize(("lesson", "attempt"), attempts("right"))
def test_another_correct_answer_is_solved(lesson, attempt):
    assert output_of(lesson, edited(lesson, **attempt)).startswith("Solved. ")


@pytest.mark.parametrize(("lesson", "attempt"), attempts("wrong"))
def test_a_wrong_answer_is_told_why(lesson, attempt):
    verdict = output_of(lesson, edited(lesson, **attempt))
    assert verdict.startswith("Not yet. ")
    assert attempt["reason"]
    assert attempt["reason"] in verdict


def test_only_a_reason_that_the_cell_does_not_show_is_from_an_extra_test():
    lesson = "05-idempotence"
    hidden = output_of(lesson, edited(lesson, "if False:"), whole=True)
    assert hidden.startswith("Not yet. In an extra test, the response is lost. The customer ")
    assert "No violation found" in hidden
    for lesson in ("05-idempotence", "13-producer-batching", "23-caching"):
        assert "extra test" not in output_of(lesson, starter(lesson))


@pytest.mark.parametrize("lesson", [one for one in EXERCISES if one not in VALUES])
def test_an_exception_is_the_reason_with_its_line(lesson):
    marked = EXERCISES[lesson]["marked"]
    line = starter(lesson).partition(marked)[0].count("\n") + 1
    code = "if 1 / 0:" if marked.startswith("if ") else "1 / 0"
    verdict = output_of(lesson, edited(lesson, code))
    assert verdict.startswith("Not yet. ")
    assert f"line {line}: {code}" in verdict
    assert "ZeroDivisionError" in verdict


def test_an_answer_of_the_wrong_type_is_not_solved(capsys):
    your_turn("21-time-and-order", [1, 2, 3])
    assert capsys.readouterr().out.startswith("Not yet. Your answer could not be checked: ")


@pytest.mark.parametrize("lesson", ["02-checkpointing", "quorum", "04-../quorum", None])
def test_a_lesson_without_an_exercise_is_an_error(lesson):
    with pytest.raises(DsvizError, match="has no exercise"):
        your_turn(lesson)
