"""The checks of lab 00 accept what a correct solution cannot avoid."""

from marked import solution

from dsviz.concepts.your_first_node.lab import LAB
from dsviz.concepts.your_first_node.lab._properties import log_stays_short
from dsviz.concepts.your_first_node.lab._situations import RUNS
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import PowerLoss, Restart


def test_two_interrupted_snapshots_may_leave_four_records():
    faults = [
        *(PowerLoss("s1", 140.001), Restart("s1", 145.001)),
        *(PowerLoss("s1", 167.001), Restart("s1", 207.001)),
    ]
    case = RUNS.case(executed(compiled(solution(LAB).code())), "twice", 1084, faults)
    trace = case.scenario.run(case.seed)
    assert max(length for _, length in trace.shown("s1", "log_length")) == 4
    assert log_stays_short(trace).ok
