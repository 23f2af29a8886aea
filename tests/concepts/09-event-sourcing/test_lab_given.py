"""A run that the given code of lab 09 once failed."""

from marked import solution

from dsviz.concepts.event_sourcing.lab import LAB
from dsviz.concepts.event_sourcing.lab._properties import added
from dsviz.concepts.event_sourcing.lab._search import _bank
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Cut, Delay
from dsviz.sim.node import Op

CLASSES = executed(compiled(solution(LAB).code()))


def test_a_late_load_does_not_reject_a_withdrawal_that_is_stored():
    work = [Op("deposit", "c", n, "h2", at) for n, at in ((1, 10), (2, 48), (500, 78))]
    work += [Op("balance", "c", at, "h1", at) for at in (50, 56, 78)]
    work.append(Op("withdraw", "c", 100, "h1", 62))
    # Two late replies move the snapshot back, so that the withdrawal's first reply fits again.
    late = (Delay(ms, "store", "h1", at, 1) for at, ms in ((53.5, 18), (81.5, 16), (65.5, 48)))
    run = _bank(CLASSES, sorted(work, key=lambda op: op.at), 200, without=("m", "post"))
    trace = run.branch(*late, Cut("store", "h1", 94.5, 3)).run(seed=0)
    assert added(trace)[-1].event["request"] == "w100"
    assert [op.status for op in trace.history() if op.f == "withdraw"] == ["ok"]
