"""Time spent in syncs does not count against a held answer, unless other answers were sent."""

import pytest
from labtools import answers

from dsviz.concepts.consumer_groups.lab._coordinator_properties import commits
from dsviz.grading.source import compiled, executed

[HOLDS] = [one for one in answers("right", "16-consumer-groups") if one.name == "holds_answers"]
HOLD = "self.held.append((msg, status))"


def verdict(hold):
    """Judge a run whose coordinator syncs without a break until it loses power at 1,400 ms."""
    code = {cell: source.replace(HOLD, hold) for cell, source in HOLDS.code().items()}
    [search] = [one for one in HOLDS.lab._searches if one.name == "restarts"]
    case = search.case(executed(compiled(code)), (276951,))
    return commits(case.scenario.run(seed=case.seed))


def test_answers_may_wait_behind_a_backlog_of_syncs():
    assert verdict(HOLD).ok


@pytest.mark.parametrize(
    "hold",
    [f"if len(self.held) < 10: {HOLD}", "self.store_offset = lambda msg: None"],
    ids=["other answers are sent", "the disk is idle"],
)
def test_a_missing_answer_is_still_reported(hold):
    assert "was never answered" in verdict(hold).sentence
