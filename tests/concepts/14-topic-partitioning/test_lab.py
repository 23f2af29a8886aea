"""Lab 14: its questions. All that holds for every lab is in test_labs.py."""

import pytest
from formulas import topic_partitioning as formulas

from dsviz.grading.lab import lab_named

QUESTIONS = {item.name: item for item in lab_named("14-topic-partitioning").questions[0].items}


@pytest.mark.parametrize(
    ("question", "answer", "remark"),
    [
        ("keys that move", 100 * formulas.moved(15, 25), None),
        ("keys that move", 40, "keys also move between the old ones"),
        ("keys that move", 20, "same remainder modulo 15 and modulo 25"),
        ("records a second", 1000 / 0.04, None),
        ("records a second", 60_000, "assumes an even load"),
        ("records a second", None, "not yet answered"),
    ],
)
def test_what_an_answer_is_told(question, answer, remark):
    said = QUESTIONS[question].problem(answer)
    assert said is None if remark is None else remark in said
