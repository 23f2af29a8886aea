"""The check of lesson 22, with the marks that the player draws for it."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.serializability import (
    Transaction,
    check_transactions,
    dependencies,
    find_cycle,
    transactions,
)
from dsviz.check.verdict import Verdict, any_workload
from dsviz.trace import Trace


def _committed(trace: Trace) -> list[Transaction]:
    """Return the committed transactions in order, including those that never got an answer."""
    history = {txn.name: txn for txn in transactions(trace)}
    # A failed sync stops the database before it answers. The new versions are still in the page
    # cache, so a restart finds them, and they last unless the power fails before the next sync.
    for error in trace.select("disk error", node="db"):
        has_restarted = trace.select("start", node="db", since=error.time)
        fate = trace.select(("synced", "undone"), node="db", since=error.time)
        if has_restarted and not (fate and fate[0].what == "undone"):
            commit = trace.select("deliver", kind="commit", until=error.time)[-1]
            txn = history[commit.data.txn]
            txn.committed, txn.at = True, error.time
    return sorted((txn for txn in history.values() if txn.committed), key=lambda txn: txn.at or 0.0)


@any_workload
def is_serializable(trace: Trace) -> Verdict:
    """Check serializability, and outline the versions that the transactions of a cycle wrote."""
    history = _committed(trace)
    verdict = check_transactions(history)
    if verdict.ok:
        return verdict
    involved = {edge.before for edge in find_cycle(dependencies(history))}
    writes = (txn.writes.items() for txn in history if txn.name in involved)
    entries = {(key, str(value)): None for one in writes for key, value in one}
    # The story of a what-if follows the transactions' reads and commits.
    operations = _reads_and_commits(trace, involved) if trace.faults else ()
    return replace(verdict, entries=tuple(entries), operations=operations)


def _reads_and_commits(trace: Trace, names: set[str]) -> tuple[int, ...]:
    sessions = {name.partition("#")[0] for name in names}
    ops = [op for op in trace.history() if op.process in sessions]
    aborted = {op.process: op.id for op in ops if op.status == "fail"}
    return tuple(op.id for op in ops if op.f != "write" and op.id > aborted.get(op.process, -1))
