"""The goal of the exercise: resending a command only if its decision still holds."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import extra_test, require, run, safe_runs, succeeded
from dsviz.concepts.event_sourcing import demos, system
from dsviz.sim.node import Node, Op


def goal(handler: Node) -> str:
    """No overdraft, no needless refusal, and deposits are not decided again."""
    bank = demos.Bank(system.EventStore, system.Handler, system.Projection)
    safe_runs(bank.withdrawals(handler, 3, 60, apart=25), range(30), demos.DELAYS)
    for count, amount in ((3, 60), (3, 40), (4, 30), (11, 10)):
        with extra_test(f"{count} customers each withdraw {amount} from 100 at the same time"):
            trace = run(bank.withdrawals(handler, count, amount, apart=0))
            answered = all(op.status != "info" for op in trace.history())
            require(answered, "One of them never gets an answer.")
            done, affordable = succeeded(trace, "withdraw"), 100 // amount
            if count < 5:  # more could run into the lesson's limit on conflicts
                require(done == affordable, f"The bank accepts {done} instead of {affordable}.")
    with extra_test("one customer withdraws 100 from 100, and another 1 at the same time"):
        work = [Op("deposit", "a", 100, "h1", 10), Op("withdraw", "a", 100, "h1", 100)]
        for at in (100, 100.5):
            small = Op("withdraw", "a", 1, "h2", at)
            run(bank._scenario("withdrawals", [*work, small], 300, h1=handler, h2=handler))
    for amount in (10, 60, 500):
        with extra_test(f"four customers each deposit {amount} at the same time"):
            work = [replace(op, value=amount) for op in demos._deposits(4, 0)]
            trace = run(bank._scenario("deposits", work, 200, h1=handler))
            done, loads = succeeded(trace, "deposit"), len(trace.select("deliver", kind="load"))
            require(done == 4, f"The bank accepts only {done}.")
            require(loads <= 4, f"That takes {loads} loads instead of four.")
    return "No account is overdrawn, and four deposits still take only four loads."
