"""What lesson 22 says about the classes that it defines."""

import pytest
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import hunt
from dsviz.check.serializability import dependencies, find_cycle, serializable, transactions
from dsviz.concepts._targets import targets
from dsviz.concepts.transactions import demos

CORE = ("idea-code", "idea-watch", "e1-setup", "e1-fix", "e2-code", "e2-fix")
DEEPER = ("deeper-read-skew", "deeper-booking", "deeper-fix", "e3-code", "e3-fix", "e4-setup")
ORDERS = demos.interleavings(3)


@pytest.fixture(scope="module")
def code():
    return lesson_code("22-transactions", *CORE, *DEEPER)


def cycle(scenario):
    return sorted(edge.kind for edge in find_cycle(dependencies(transactions(scenario.run(1)))))


def test_a_reader_sees_no_uncommitted_write(code):
    trace = code.inquiry.run(1)
    assert [op.result for op in trace.history() if op.f == "read"] == ["100", "100"]
    assert serializable(trace).sentence == "The result is that of running bob, then ann."


def test_read_committed_loses_an_update(code):
    assert demos.outcome(code.race) == "ann committed, bob committed; balance = 20"
    assert cycle(code.race) == ["rw", "ww"]
    fixed = demos.outcome(code.withdrawals(code.RepeatableRead, "ABABAB"))
    assert fixed == "ann committed, bob was aborted (concurrent update); balance = 20"


def test_a_retry_reads_again_and_withdraws_nothing(code):
    trace = demos.crowd(code.RepeatableRead(), code.account, [code.Withdrawal(retries=1)] * 2).run(
        1
    )
    retry = transactions(trace)[1]
    assert (retry.name, retry.reads[0].value, retry.writes) == ("bob#2", 20, {})


def test_only_the_serial_orders_avoid_write_skew(code):
    safe = [order for order in ORDERS if not cycle(code.on_call(code.RepeatableRead, order))]
    assert (len(ORDERS), safe) == (20, ["AAABBB", "BBBAAA"])
    assert run_cell("22-transactions", "e2-reveal").nobody == 18
    assert cycle(code.on_call(code.RepeatableRead, "ABABAB")) == ["rw", "rw"]


@pytest.mark.parametrize("level", ["Serializable", "DetectsDeadlocks"])
@pytest.mark.parametrize("workload", ["withdrawals", "on_call", "audit"])
def test_the_serializable_classes_allow_no_cycle(code, level, workload):
    runs = [getattr(code, workload)(getattr(code, level), order) for order in ORDERS]
    assert demos.anomalies(runs) == 0
    assert all(demos.commits(run.run(1)) >= 1 for run in runs)


def test_read_skew_needs_a_new_snapshot_for_each_statement(code):
    assert cycle(code.audit(code.ReadCommitted, "BAAABB")) == ["rw", "wr"]
    assert demos.anomalies(code.audit(code.RepeatableRead, order) for order in ORDERS) == 0


def test_the_exercise_and_its_solution(code):
    assert code.my_figure().startswith("60 of 70 ")
    printed = solved("22-transactions", "deeper-fix", "# Add your statement here.", code)
    assert printed.startswith("0 of 70 ")


def test_locking_deadlocks_until_one_is_aborted(code):
    assert demos.outcome(code.locking).startswith("ann is still waiting, bob is still waiting")
    detected = demos.outcome(code.on_call(code.DetectsDeadlocks, "ABABAB"))
    assert detected.startswith("ann committed, bob was aborted (deadlock detected)")


def test_one_session_commits_in_each_round(code):
    trace = code.busy.run(1)
    assert (demos.commits(trace), demos.aborts(trace)) == (8, sum(range(8)))
    assert demos.final_rows(trace, {}) == {"balance": 20}


def test_a_hunt_finds_cycles_only_at_the_weaker_levels():
    hunts = targets("transactions", None)
    found = {one.variant for one in hunts if hunt(one.make, range(300), one.schedules)}
    assert found == {"read committed", "repeatable read"}


class TestEdit(EditTests):
    lesson = "22-transactions"
    edit = ("rows[key] = visible[-1]", "rows[key] = visible[0]")
    reveals = "e2-reveal"
