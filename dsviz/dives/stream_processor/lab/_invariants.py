"""The invariants of checkpointing in lab D, checked on messages and disks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from dsviz.check.verdict import Verdict, labeled
from dsviz.dives.lab_messages import Step, steps
from dsviz.dives.stream_processor.lab._cluster import SOURCES, WORKERS
from dsviz.trace import Trace

WRITTEN = "a part names a written transaction"
COMPLETE = "only complete checkpoints are committed"
SAVED = "a checkpoint is saved before it is committed"
EPOCHS = "no epoch begins twice"


@labeled("a snapshot names a pre-commit of its own epoch")
def parts_are_true(trace: Trace) -> Verdict:
    """Check that a snapshot names a confirmed transaction of its own epoch."""
    joined: dict[str, set[int]] = defaultdict(set)  # by worker: the epochs that it was told of
    begun: dict[Any, set[int]] = defaultdict(set)  # by transaction: the epochs that it may be from
    written: set[Any] = set()
    for sent, time, cause, msg in steps(trace, "restore", "write", "written", "snapshot"):
        tx, claimed = msg.body.get("tx"), msg.body.get("epoch", 0)
        if msg.kind == "restore" and not sent:
            joined[msg.dst].add(claimed)
        elif msg.kind == "write" and sent:
            begun[tx] |= joined[msg.src]
        elif msg.kind == "written" and not sent:
            written.add(tx)
        elif msg.kind == "snapshot" and sent and tx:
            said = (
                f"{msg.src} reported {tx} in its snapshot for epoch {claimed} at {time:,.0f} ms, "
            )
            if tx not in written:
                return Verdict(
                    WRITTEN, "violated", said + "before out confirmed it", time, (cause,)
                )
            if claimed not in begun[tx]:
                said += "but wrote it in an earlier epoch"
                return Verdict(WRITTEN, "violated", said, time, (cause,))
    return Verdict(WRITTEN, "ok", "Every snapshot named a written transaction.")


def _commits(trace: Trace) -> Iterator[tuple[Step, float | None]]:
    """Yield each `commit`, with the time at which its checkpoint became complete, if it has."""
    parts: dict[tuple[Any, Any], dict[str, Any]] = defaultdict(dict)  # by (epoch, n) and sender
    complete: dict[Any, float] = {}  # by transaction
    for step in steps(trace, "snapshot", "commit"):
        body = step.msg.body
        if step.msg.kind == "snapshot" and not step.sent:
            own = parts[body.get("epoch"), body.get("n")]
            own[step.msg.src] = body.get("tx")
            if len(own) == len(SOURCES) + len(WORKERS):
                complete = dict.fromkeys(own.values(), step.time) | complete
        elif step.msg.kind == "commit" and step.sent:
            yield step, complete.get(body.get("tx"))


def _too_early(name: str, commit: Step, missing: str) -> Verdict:
    said = f"ctl sent “commit” for {commit.msg.body.get('tx')} at {commit.time:,.0f} ms"
    return Verdict(
        name, "violated", f"{said}, before it had {missing}", commit.time, (commit.cause,)
    )


def commits_what_is_complete(trace: Trace) -> Verdict:
    """Check that a commit follows all four snapshots of one checkpoint."""
    for commit, complete in _commits(trace):
        if complete is None:
            return _too_early(COMPLETE, commit, "all four snapshots of that checkpoint and epoch")
    return Verdict(COMPLETE, "ok", "Every commit belonged to a complete checkpoint.")


def saves_before_committing(trace: Trace) -> Verdict:
    """Check that the coordinator syncs between the last snapshot of a checkpoint and its commit."""
    syncs = [row.time for row in trace if row.what == "synced" and row.node == "ctl"]
    for commit, complete in _commits(trace):
        if complete is not None and not any(complete < at <= commit.time for at in syncs):
            return _too_early(SAVED, commit, "saved that checkpoint")
    return Verdict(SAVED, "ok", "Every commit belonged to a saved checkpoint.")


def epochs_begin_once(trace: Trace) -> Verdict:
    """Check that a coordinator that has restarted announces only new epochs."""
    starts = [row.time for row in trace if row.what == "start" and row.node == "ctl"]
    first: dict[Any, tuple[float, int]] = {}
    for sent, time, cause, msg in steps(trace, "restore"):
        epoch = msg.body.get("epoch")
        if sent and any(first.setdefault(epoch, (time, cause))[0] < at <= time for at in starts):
            began, earlier = first[epoch]
            said = f"ctl began epoch {epoch} at {began:,.0f} ms, and again at {time:,.0f} ms"
            return Verdict(EPOCHS, "violated", f"{said} after a restart", time, (earlier, cause))
    return Verdict(EPOCHS, "ok", "Every epoch began once.")
