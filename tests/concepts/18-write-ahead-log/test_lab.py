"""Lab 18: its questions, and what it gives. All that holds for every lab is in test_labs.py."""

import json
from pathlib import Path

import pytest
from formulas import write_ahead_log as formulas

from dsviz.grading.lab import lab_named

LAB = lab_named("18-write-ahead-log")
MASTER = Path(__file__).parents[3] / "solutions" / LAB.slug / f"{LAB.slug}.ipynb"


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        (12, None),
        (12.0, None),
        (11.5, None),
        (3, "how many transfers arrive during one sync"),
        (True, "not a number"),
        ("12", "not a number"),
        (10**400, "too large"),
        (None, "not yet answered"),
    ],
)
def test_feedback_on_the_size_of_a_batch(answer, remark):
    said = LAB.questions[0].items[0].problem(answer)
    assert said is None if remark is None else remark in said


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        (6, None),
        (6.2, None),
        (4, "waits first"),
        (8, "half a sync on average"),
        ((6,), "not a number"),
    ],
)
def test_feedback_on_the_latency(answer, remark):
    said = LAB.questions[0].items[1].problem(answer)
    assert said is None if remark is None else remark in said


def test_the_answers_are_those_of_the_formula_to_within_five_percent():
    law = formulas.group_commit(3000, 4)
    for question, right in zip(LAB.questions[0].items, (law.batch, law.mean), strict=True):
        accepted = [
            question.problem(right * share) is None for share in (0.949, 0.951, 1.049, 1.051)
        ]
        assert accepted == [False, True, True, False]


def test_the_notebook_gives_what_the_judge_gives():
    cells = {
        cell["id"]: "".join(cell["source"]) for cell in json.loads(MASTER.read_text())["cells"]
    }
    assert cells["given"].strip() == LAB.given.strip()
