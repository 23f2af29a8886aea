"""A run that the given code of lab 12 once failed."""

from marked import solution

from dsviz.concepts.producer_acks.lab import LAB
from dsviz.concepts.producer_acks.lab._search import _app, _partition
from dsviz.concepts.producer_acks.lab._search_invariants import follows_every_epoch
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Cut, Delay, Pause, PowerLoss, Restart

CLASSES = executed(compiled(solution(LAB).code()))


def test_a_late_answer_to_one_restart_does_not_register_the_next():
    first = Crash("b1", 20), Restart("b1", 25), Delay(300, "ctl", "b1", 26, 6)
    second = PowerLoss("b1", 320), Restart("b1", 321), Cut("b1", "ctl", 320, 20)
    run = _partition(CLASSES, [1000], app=_app([150], ["w"]))
    trace = run.branch(*first, *second, Pause("b2", 315, 300), Pause("b3", 315, 300)).run(seed=0)
    write, read = trace.history()
    assert (write.status, tuple(read.result)) == ("ok", ("w",))
    assert follows_every_epoch(trace).ok
