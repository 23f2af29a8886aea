"""Lab 04: its questions, and the steps of version 1. The rest is in tests/grading."""

import pytest
from version1 import LAB, answers

from dsviz import Node
from dsviz.grading.run import run_check

ANSWERS = {answer.name: answer for kind in ("right", "wrong") for answer in answers(kind)}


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


def told(name, step):
    """What the checks of a step say about an answer, without the parts of later steps.

    That is what the first one says that fails.
    """
    classes = {"Node": Node}
    for cell in ("replica", "coordinator"):
        exec(ANSWERS[name].cells[cell], classes)
    marks = [
        run_check(LAB, check, {name: classes[name] for name in check.needs}, hidden=False)
        for check in LAB.checks
        if check.step == step
    ]
    return next((mark for mark in marks if not mark.sentence.startswith("passed ")), marks[-1])


@pytest.mark.parametrize("step", ["write", "read", "resend"])
def test_a_right_answer_passes_each_step(step):
    assert told("one_at_a_time", step).sentence.startswith("passed ")


@pytest.mark.parametrize(
    ("name", "step"),
    [
        ("keeps_what_came_last", "read"),
        ("m1_no_write_back", "read"),
        ("m3_version_is_the_clock", "read"),
        ("m4_write_skips_phase_one", "read"),
        ("m5_sets_do_not_meet", "read"),
        ("one_register_for_all_keys", "read"),
        ("write_back_not_awaited", "read"),
        ("counts_messages", "resend"),
        ("gives_up_after_three", "resend"),
        ("m2_counts_any_ack", "resend"),
        ("never_asks_again", "resend"),
    ],
)
def test_a_mistake_is_told_at_its_own_step(name, step):
    assert told(name, step).sentence.startswith("seed ")
