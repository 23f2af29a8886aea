"""What a read may return: committed rows from one snapshot, and its transaction's own writes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import accumulate
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.concepts.transactions.lab._cluster import TABLES, Rows
from dsviz.concepts.transactions.lab._history import (
    Attempt,
    Read,
    attempts,
    committed,
    crashes,
    sent,
    within,
)
from dsviz.trace import Trace

COMMITTED, SNAPSHOT = "reads return committed rows", "one snapshot"
OWN, DURABLE = "reads include own writes", "commits are durable and atomic"
SAME_ANSWER = "a repeated commit gets the same answer"


def reads_are_right(trace: Trace) -> Verdict:
    """Check every read, also of transactions that abort."""
    history, rows = attempts(trace), TABLES[trace.name]
    commits = committed(history)
    tables = list(accumulate((txn.writes for txn in commits), _updated, initial=dict(rows)))
    wrong = [
        *(found for txn in history for found in _impossible(trace, txn, history, rows)),
        *(found for txn in history for found in _no_snapshot(trace, txn, commits, tables)),
    ]
    fine = Verdict(SNAPSHOT, "ok", "Each transaction read one snapshot, and its own writes.")
    return min(wrong, key=lambda verdict: verdict.at or 0.0, default=fine)


def _updated(table: dict[str, Any], writes: dict[str, Any]) -> dict[str, Any]:
    return table | writes


def _wrong(name: str, txn: Attempt, read: Read, what: str) -> Verdict:
    asked = f"“{read.prefix}”" if read.prefix else "the whole table"
    sentence = f"at {read.at:,.0f} ms, {txn.name} read {asked} and got {what}"
    return Verdict(name, "violated", sentence, read.at, (read.reply.seq,))


def _row(rows: Mapping[str, Any], key: str) -> str:
    return f"{key} = {rows[key]}" if key in rows else f"no row {key}"


def _impossible(
    trace: Trace, txn: Attempt, history: list[Attempt], first: Rows
) -> Iterator[Verdict]:
    """Yield the reads that are wrong whichever snapshot they used."""
    for read in txn.reads:
        if not isinstance(read.rows, Mapping):
            yield _wrong(COMMITTED, txn, read, f"{read.rows!r} instead of a dictionary of rows")
            continue
        for key, value in read.own.items():
            if read.rows.get(key) != value:
                said = f"{_row(read.rows, key)}, although it had written {key} = {value} itself"
                yield _wrong(OWN, txn, read, said)
        for key, value in read.rows.items():
            writer = next((other for other in history if other.wrote(key, value)), None)
            broken = COMMITTED
            if not str(key).startswith(read.prefix):
                why = "which is outside that range"
            elif key in read.own or (key in first and first[key] == value):
                continue
            elif writer is None:
                why = "which no transaction committed"
            elif writer.asked > read.at:
                why = f"which {writer.name} had not committed"
            elif fail := writer.first("fail"):
                why = f"although the commit of {writer.name}, which wrote it, got fail"
                if crashes(trace, writer.asked, sent(fail)):
                    broken = DURABLE if crashes(trace, read.at, sent(fail)) else SAME_ANSWER
            else:
                continue
            yield _wrong(broken, txn, read, f"{key} = {value}, {why}")


def _no_snapshot(
    trace: Trace, txn: Attempt, commits: list[Attempt], tables: list[dict[str, Any]]
) -> Iterator[Verdict]:
    """Yield the first read that leaves no snapshot. ``tables[n]`` is the table after n commits."""
    known = (min(other.acknowledged, other.first_read) for other in commits)
    earlier = (n for n, at in enumerate(known, 1) if at < txn.began)
    possible = list(range(max(earlier, default=0), len(tables)))
    for read in txn.reads:
        if not isinstance(read.rows, Mapping):
            return
        expected = {n: within(tables[n], read.prefix) | read.own for n in possible}
        possible = [n for n in possible if expected[n] == dict(read.rows)]
        if possible:
            continue
        # Describe the difference from the snapshot that has the most recent of the rows returned.
        newest = max(
            next((n for n in expected if row in expected[n].items()), 0)
            for row in [*read.rows.items(), ("", None)]
        )
        n = max(newest, min(expected))
        key = next(k for k in [*expected[n], *read.rows] if _differs(k, expected[n], read.rows))
        writer = next((other for other in reversed(commits[:n]) if key in other.writes), None)
        got, due = _row(read.rows, key), _row(expected[n], key)
        if writer and crashes(trace, writer.asked, txn.began):
            said = f"{got}, although {writer.name} had committed {due} before the restart"
            if any(writer.wrote(*row) for row in read.rows.items()):
                said = f"{got}, so only a part of {writer.name}'s commit survived the restart"
            yield _wrong(DURABLE, txn, read, said)
        else:
            yield _wrong(SNAPSHOT, txn, read, f"{got}, but its snapshot has {due}")
        return


def _differs(key: str, one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    return (key in one, one.get(key)) != (key in other, other.get(key))
