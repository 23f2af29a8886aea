"""Lab 07 allows a replica to hold a request, and still finds the bugs of one that does."""

import pytest
from labtools import answers
from marked import result
from search import failed_check, failed_step, wrong_answers

from dsviz.grading.lab import lab_named

LAB = lab_named("07-eventual-consistency")


def stored(kind, name):
    return next(one for one in answers(kind, LAB.slug) if one.name == name)


@pytest.mark.parametrize("name", ["group_commit", "queues_changes"])
def test_a_power_loss_may_undo_a_change_that_was_not_acknowledged(name):
    assert failed_check(LAB, stored("right", name).code(), "acknowledge") is None


@pytest.mark.parametrize(
    ("name", "rule"),
    [
        ("queued_add_keeps_the_old_tag", 1),
        ("queued_removal_leaves_no_tombstone", 5),
        ("held_answer_has_an_old_token", 6),
    ],
)
def test_the_runs_of_the_steps_judge_a_held_change(name, rule):
    assert f"Rule {rule} is broken" in failed_step(LAB, wrong_answers(LAB)[name]).sentence


def test_a_replica_that_skips_a_waiting_read_cannot_pass():
    found = result(stored("step_mistakes", "removes_while_iterating"), brief=True)
    assert found.points <= 6
    assert any("Rule 8 is broken" in mark.sentence for mark in found.marks)
