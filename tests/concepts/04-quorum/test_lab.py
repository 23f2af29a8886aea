"""Lab 04: its questions. The rest is in tests/grading."""

import pytest

from dsviz.concepts.quorum.lab import LAB


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        ((1, 5), None),
        ([1, 5], None),
        ((1, 1), "1 + 1 is not more than 5"),
        ((1, 4), "1 + 4 is not more than 5"),
        ((3, 3), "needs fewer than 3 replies"),
        ((0, 5), "not a pair"),
        ((True, 5), "not a pair"),
        ("1, 5", "not a pair"),
        (None, "not yet answered"),
        ({1, 5}, "not a pair"),
    ],
)
def test_feedback_on_the_quickest_reads(answer, remark):
    said = LAB.questions[0].items[0].problem(answer)
    assert said is None if remark is None else remark in said


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        ((3, 3), None),
        ((2, 4), "writes that need 4"),
        ((4, 2), "reads that need 4"),
        ((1, 5), "writes that need 5"),
        ((2, 3), "2 + 3 is not more than 5"),
    ],
)
def test_feedback_on_two_replicas_down(answer, remark):
    said = LAB.questions[0].items[1].problem(answer)
    assert said is None if remark is None else remark in said
