"""A run that the given code of lab 03 once failed."""

from marked import solution

from dsviz.concepts.failover.lab import LAB
from dsviz.concepts.failover.lab._cluster import scripted
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, PowerLoss, Restart

CLASSES = executed(compiled(solution(LAB).code()))


def test_a_vote_that_was_read_back_after_a_crash_survives_a_power_loss():
    script = tuple(
        (at, name, "request_vote", 1) for at, name in ((5, "s1"), (20, "s1"), (40, "s2"))
    )
    faults = Crash("m1", 7.5), Restart("m1", 9), PowerLoss("m1", 30), Restart("m1", 31)
    trace = scripted(script, CLASSES, 0, 40).branch(*faults).run(seed=0)
    assert [event.node for event in trace.select("deliver", kind="vote")] == ["s1"]
