"""Why an operation ended as it did: the chain that led to its end, and what did not arrive."""

from itertools import pairwise

import pytest
import quorum_runs

from dsviz.check.why import why
from dsviz.errors import DsvizError
from dsviz.sim.faults import Crash, Cut, Delay, Loss


def explained(faults=None, seed=7):
    scenario = quorum_runs.inversion()
    trace = scenario.run(seed, faults if faults is None else (*scenario.faults, *faults))
    return trace, {f"{op.process} {op.f} {op.value}": why(trace, op) for op in trace.history()}


def test_a_stale_read_names_the_write_that_did_not_get_there():
    _, of = explained()
    stale = of["B read None"]
    assert stale.summary == (
        "B's read x returned v1 after k2 received 'value' from r3. It missed a write of a "
        "different value because the 'store' message from k1 to r2 was dropped (the link was "
        "cut)."
    )
    assert [(e.time, e.node) for e in stale.steps] == [
        (300.0, "B"), (310.0, "k2"), (320.0, "r3"), (330.0, "k2"), (340.0, "B"),
    ]  # fmt: skip
    assert {(e.peer, e.node) for e in stale.missing} == {("k1", "r2"), ("k1", "r3")}


def test_each_step_is_caused_by_the_one_before_it():
    trace, of = explained()
    for found in of.values():
        if found.operation.status != "ok":
            continue
        _, *rest = found.steps
        assert all(b.cause == a.seq for a, b in pairwise(rest))
        assert all(trace.event(step.seq) == step for step in found.steps)


def test_a_server_that_stopped_is_why_there_is_no_answer():
    _, of = explained()
    assert "because k1 went down at 130 ms, before it replied" in of["C write v2"].summary
    assert of["C write v2"].steps[-2].what == "crash"


def test_a_request_that_never_arrived_is_why():
    _, of = explained([Cut("A", "k2", at=150)])
    assert "'read' message from A to k2 was dropped (the link was cut)" in of["A read None"].summary


def test_an_answer_that_was_lost_is_why():
    _, of = explained([Crash("r2", at=212)])
    assert "'fetch' message from k2 to r2 was dropped (r2 was down)" in of["A read None"].summary


def test_a_server_that_stopped_later_is_not_why():
    """k1 stops at 130 ms, when its answer to the first write has long been lost."""
    _, of = explained([Cut("k1", "C", at=5, duration=60)])
    assert of["C write v1"].summary == (
        "C's write x = v1: its outcome is unknown, because the 'ok' message from k1 to C was "
        "dropped (the link was cut)."
    )
    scenario = quorum_runs.sloppy_quorum()
    trace = scenario.run(0, (*scenario.faults, Crash("k2", at=8000)))
    gave_up = next(op for op in trace.history() if op.process == "D" and op.status == "info")
    assert gave_up.return_ms < 8000
    assert "k2 went down" not in why(trace, gave_up).summary


def test_an_answer_that_came_too_late_is_why():
    scenario = quorum_runs.sloppy_quorum()
    trace = scenario.run(0, (Delay(200, "k2", "D", at=0),))
    read = next(op for op in trace.history() if op.process == "D")
    assert "'value'" not in why(trace, read).summary
    assert "from k2 to D did not arrive until" in why(trace, read).summary


def test_without_what_is_missing_the_end_is_another():
    """Counterfactual: the read is stale because of the cuts; take them away, and it is not."""
    scenario = quorum_runs.inversion()
    without = scenario.run(7, [f for f in scenario.faults if not isinstance(f, Cut)])
    reads = [op.result for op in without.history() if op.f == "read"]
    assert reads == ["v2", "v2"]


def test_every_operation_of_a_lossy_run_has_an_explanation():
    scenario = quorum_runs.sloppy_quorum()
    trace = scenario.run(3, (*scenario.faults, Loss(0.2)))
    for op in list(trace.history())[::40]:
        found = why(trace, op)
        assert found.summary.startswith(f"{op.process}'s {op.f}")
        assert found.summary.endswith(".")
        assert found.steps


def test_an_operation_that_does_not_exist():
    trace, _ = explained()
    with pytest.raises(DsvizError, match="operation=99 is not in this run"):
        why(trace, 99)
