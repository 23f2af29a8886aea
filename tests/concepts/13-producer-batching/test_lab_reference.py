"""Lab 13: runs that its reference solution or its given code used to get wrong."""

from marked import solution

from dsviz.concepts.producer_batching.lab._cluster import few_records
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Cut, Delay, Restart

CLASSES = executed(compiled(solution(lab_named("13-producer-batching")).code()))


def test_an_ack_from_before_a_restart_does_not_confirm_a_new_batch():
    faults = Delay(60, "b", "p", 30, 20), Crash("p", 45), Restart("p", 50), Cut("p", "b", 70, 20)
    history = few_records(CLASSES, 1, 150, (10, 60)).branch(*faults).run(seed=1).history()
    assert [list(op.result) for op in history if op.f == "read"] == [["w1", "w2"]]
