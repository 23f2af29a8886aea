"""Lab 15: its questions. All that holds for every lab is in test_labs.py."""

import pytest
from formulas import offset_management as formulas

from dsviz.grading.lab import lab_named

QUESTIONS = {item.name: item for item in lab_named("15-offset-management").questions[0].items}


@pytest.mark.parametrize(
    ("question", "answer", "remark"),
    [
        ("records repeated", formulas.repeated(800, 5000), None),
        ("records repeated", 4000, "that is the worst case"),
        ("hours to catch up", formulas.catch_up(outage=6, speed=1.5), None),
        ("hours to catch up", 4, "new records keep arriving"),
        ("hours to catch up", 6, "at twice the speed"),
        ("hours to catch up", None, "not yet answered"),
    ],
)
def test_what_an_answer_is_told(question, answer, remark):
    said = QUESTIONS[question].problem(answer)
    assert said is None if remark is None else remark in said
