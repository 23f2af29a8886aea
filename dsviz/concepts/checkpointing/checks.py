"""What a checkpoint claims, and whether it is true."""

from __future__ import annotations

from typing import Any

from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.checkpointing.cluster import LENGTH
from dsviz.trace import Trace


@labeled("state matches offset")
def state_fits_position(trace: Trace) -> Verdict:
    """Judge: what the sink has counted is what stands before its position, at any time."""
    name, now = "state fits position", {"count": 0, "offset": 0}
    for time, seq, what, node, _, data, *_ in trace.rows:
        if what == "state" and node == "sink":
            now |= data
            if now["count"] != now["offset"]:
                said = (
                    f"the counter's total is {now['count']:,} but its offset is {now['offset']:,}"
                )
                return Verdict(name, "violated", f"At {time:,.0f} ms {said}.", time, (seq,))
    return Verdict(name, "ok", f"All {now['offset']:,} records were counted exactly once.")


@labeled("last checkpoint survives")
def last_checkpoint_is_there(trace: Trace) -> Verdict:
    """Judge: who starts again goes on from the last complete checkpoint, or a later one."""
    name = "last checkpoint is there"
    for start in trace.select("start", node="sink"):
        saved = checkpoint(trace, start.time)
        began, offset = next(row for row in trace.shown("sink", "offset") if row[0] >= start.time)
        if offset < saved:
            said = (
                f"The job resumed from record {offset:,}, although it had checkpointed at record "
                f"{saved:,}."
            )
            return Verdict(name, "violated", said, began, (start.seq,))
    return Verdict(name, "ok", "Every restart resumed from the last complete checkpoint.")


def checkpoint(trace: Trace, at: float) -> int:
    """Return up to where the sink's last complete checkpoint goes at `at` ms, 0 without one."""
    notes = trace.select("log", node="sink", until=at)
    return int(notes[-1].data.split()[1]) if notes else 0


CHECKS = (state_fits_position, last_checkpoint_is_there)


def snapshot(trace: Trace) -> dict[str, tuple[float, int]]:
    """Return of each account that took part (when it saved, how much), money under way included."""
    found: dict[str, tuple[float, int]] = {}
    for time, _, what, node, _, data, *_ in trace.rows:
        if what == "state" and data.get("saved") is not None:
            found[node] = (found.get(node, (time, 0))[0], data["saved"])
    return found


@labeled("snapshot is consistent")
def snapshot_is_whole(trace: Trace) -> Verdict:
    """Judge: the snapshot of all accounts holds as much money as there is."""
    name, parts = "the snapshot is whole", snapshot(trace)
    if len(parts) < len(trace.nodes):
        return Verdict(name, "undecided", "Some accounts have not recorded their state yet.")
    there = sum(trace.shown(node, "balance")[0][1] for node in trace.nodes)
    held = sum(amount for _, amount in parts.values())
    if held == there:
        return Verdict(name, "ok", f"The snapshot adds up to the correct total, {held:,}.")
    said, events = f"The snapshot adds up to {held:,} instead of {there:,}", list[int]()
    for row in trace.select("deliver", kind="money"):
        way = _crosses(row, parts)
        if way:
            paid = f"the {row.data.amount} that {row.peer} sent at {row.info:,.0f} ms"
            said, events = f"{said}: {paid} {way}", [row.seq]
            break
    return Verdict(name, "violated", f"{said}.", max(at for at, _ in parts.values()), tuple(events))


def _crosses(row: Any, parts: dict[str, tuple[float, int]]) -> str:
    """Say how a payment crosses the cut, empty when it does not."""
    paid, received = row.info < parts[row.peer][0], row.time <= parts[row.node][0]
    if paid and not received:
        return f"had left {row.peer} but had not reached {row.node} yet"
    return f"is counted by both {row.node} and {row.peer}" if received and not paid else ""


def total(trace: Trace) -> int:
    """Return the sum of the counts that the sink holds at the end."""
    return sum(trace.shown("sink", "counts")[-1][1].values())


def counted_once(trace: Trace) -> Verdict:
    """Check that the final counts add up to the number of records in the logs."""
    said = f"The logs hold {2 * LENGTH} words, and the job counted {total(trace)}."
    if total(trace) == 2 * LENGTH:
        return Verdict("counted exactly once", "ok", said)
    at = trace.shown("sink", "counts")[-1][0]
    return Verdict("counted exactly once", "violated", said, at)
