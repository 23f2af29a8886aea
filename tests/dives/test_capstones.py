"""Each capstone is judged under the game day of its deep dive."""

import pytest
from marked import solution

from dsviz.content import dives
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.lab import all_labs
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Delay, Partition


def test_the_day_is_faster_and_strikes_only_who_is_there():
    faults = [
        Delay(200, "a", "b", at=1000, duration=500),
        Crash("x", at=2000),
        Partition(("a", "x"), ("b",), at=3000, duration=100),
    ]
    assert list(game_day(faults, ("a", "b"), faster=10).faults(50)) == [
        Delay(20, "a", "b", at=50, duration=50),
        Partition(("a",), ("b",), at=250, duration=10),
    ]


@pytest.mark.parametrize("slug", dives())
def test_the_hidden_check_has_the_game_day_at_its_own_seeds(slug):
    lab = all_labs()[slug]
    [hidden] = [check for check in lab.checks if not check.visible]
    cases = hidden.cases(executed(compiled(solution(lab).code())), (71, 72, 73))
    days = [case for case in cases if case.name == "the game day"]
    assert [case.seed for case in days] == [71, 72]
    assert all(len(case.scenario.faults) >= 5 for case in days)
