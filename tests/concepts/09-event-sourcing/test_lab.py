"""Lab 09: its questions. All that holds for every lab is in test_labs.py."""

import pytest
from formulas import event_sourcing as formulas

from dsviz.grading.lab import lab_named

QUESTIONS = {item.name: item for item in lab_named("09-event-sourcing").questions[0].items}


@pytest.mark.parametrize(
    ("question", "answer", "remark"),
    [
        ("percent in conflict", 100 * formulas.conflicts(10, 30), None),
        ("percent in conflict", 30, "two of them make only one conflict"),
        ("events between snapshots", formulas.best_snapshot(32, 1, loads=4), None),
        ("events between snapshots", 8, "loaded once for each event"),
        ("events between snapshots", None, "not yet answered"),
    ],
)
def test_what_an_answer_is_told(question, answer, remark):
    said = QUESTIONS[question].problem(answer)
    assert said is None if remark is None else remark in said
