"""Lab 15: runs that its reference solution or its given code used to get wrong."""

import pytest
from marked import solution

from dsviz.concepts.offset_management.lab._cluster import new_log
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Delay, Restart

CLASSES = executed(compiled(solution(lab_named("15-offset-management")).code()))


@pytest.mark.parametrize("late_assigned", [45, 200])
def test_replies_from_before_a_restart_start_no_record(late_assigned):
    faults = Delay(late_assigned, "log", "c1", 0, 5), Delay(30, "log", "c1", 20, 5)
    restart = Crash("c1", 38), Restart("c1", 39), Delay(40, "log", "c1", 40, 30)
    trace = new_log(CLASSES, 1, 100).branch(*faults, *restart).run(seed=1)
    started = [(row.data.epoch, row.data.offset) for row in trace.select("deliver", "db", "work")]
    assert len(started) == len(set(started))
    assert min(epoch for epoch, _ in started) > 0
