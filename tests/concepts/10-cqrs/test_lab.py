"""Lab 10: its questions. All that holds for every lab is in test_labs.py."""

import pytest
from formulas import cqrs as formulas

from dsviz.grading.lab import lab_named

QUESTIONS = {item.name: item for item in lab_named("10-cqrs").questions[0].items}


@pytest.mark.parametrize(
    ("question", "answer", "remark"),
    [
        ("seconds behind", formulas.rebuild_s(600_000, 500, 2000), None),
        ("seconds behind", 300, "keep arriving"),
        ("seconds behind", None, "not yet answered"),
        ("percent not there", 100 * formulas.not_yet_seen(5, 600, 1000), None),
        ("percent not there", 0.135, "answer in percent"),
        ("percent not there", 50, "with t in seconds"),
    ],
)
def test_what_an_answer_is_told(question, answer, remark):
    said = QUESTIONS[question].problem(answer)
    assert said is None if remark is None else remark in said
