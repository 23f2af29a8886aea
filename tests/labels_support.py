"""Reads the labels and the leader's mark from a run with views."""

from dsviz import Crash, Restart
from dsviz.draw.standing import status_at


def status(trace, node, t):
    """Return the recorded label and standing, without guessing from what the node shows."""
    return status_at(trace.views, node, (), t)


def leaders(trace, t):
    return {node for node in trace.nodes if status(trace, node, t)[1] == "leader"}


def assert_the_mark_moves(scenario, first, others):
    end = scenario.duration
    trace = scenario.run(1, [Crash(first, at=300), Restart(first, at=0.8 * end)], views=True)
    assert leaders(trace, 290) == {first}
    (successor,) = leaders(trace, end)
    assert successor in others
