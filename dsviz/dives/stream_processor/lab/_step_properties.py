"""The properties that only the early steps of lab D are checked for."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import Step, steps
from dsviz.dives.stream_processor.lab._cluster import SOURCES, WORKERS
from dsviz.trace import Trace

WRITES = "each result is written once"
SNAPSHOTS = "a snapshot has the counts at the barrier"
IDS = "each transaction has its own id"
STARTS = "the job starts and a checkpoint is triggered"
WAITS = "the first checkpoint waits for its interval"
NAMED = "each commit names a transaction"
INTERVAL = 40  # ms


def _between_barriers(trace: Trace, worker: str) -> list[dict[str, str]]:
    """Return the payments of each checkpoint of epoch 1, with their cards."""
    found: dict[int, dict[str, str]] = {}
    passed = dict.fromkeys(SOURCES, 0)
    for event in trace.select("deliver", node=worker, kind="payments"):
        msg = event.data
        if msg.epoch == 1:
            found.setdefault(passed[msg.src], {}).update(msg.payments)
            passed[msg.src] += bool(msg.barrier)
    return [found[index] for index in range(min(passed.values()))]


def _barrier(trace: Trace, worker: str, n: int) -> tuple[int, ...]:
    """Return the event in which a worker got barrier `n` of epoch 1 from its second source."""
    rows = trace.select("deliver", worker, "payments")
    return tuple(row.seq for row in rows if (row.data.epoch, row.data.barrier) == (1, n))[-1:]


def _sent(trace: Trace, node: str, kind: str) -> list[Step]:
    return [one for one in steps(trace, kind) if one.sent and one.msg.src == node]


def _violated(name: str, step: Step, sentence: str) -> Verdict:
    said = f"at {step.time:,.0f} ms, {step.msg.src} {sentence}"
    return Verdict(name, "violated", said, step.time, (step.cause,))


def writes_each_result_once(trace: Trace) -> Verdict:
    """Check that each barrier leads to a new transaction, with the results since the last one."""
    used: set[str] = set()
    for worker in WORKERS:
        writes = _sent(trace, worker, "write")
        for n, due in enumerate(_between_barriers(trace, worker), 1):
            if len(writes) < n:
                said = f"{worker} received barrier {n}, but sent no “write” for it"
                return Verdict(WRITES, "violated", said, trace.duration, _barrier(trace, worker, n))
            write = writes[n - 1]
            tx, names = write.msg.tx, [line[0] for line in write.msg.results]
            if tx in used:
                return _violated(WRITES, write, f"wrote {tx}, but that id was already in use")
            used.add(tx)
            if extra := [name for name in names if name not in due]:
                return _violated(WRITES, write, f"wrote the result of {extra[0]} again, in {tx}")
            if left := [name for name in due if name not in names]:
                return _violated(WRITES, write, f"wrote {tx} without the result of {left[0]}")
    return Verdict(WRITES, "ok", "Each result was written once.")


def snapshots_match_barriers(trace: Trace) -> Verdict:
    """Check each worker's first two snapshots, and their counts if those are a dictionary."""
    for worker in WORKERS:
        snapshots, counts = _sent(trace, worker, "snapshot"), Counter[str]()
        for n, due in enumerate(_between_barriers(trace, worker)[:2], 1):
            counts.update(due.values())
            if len(snapshots) < n:
                said = f"{worker} received barrier {n}, but sent no “snapshot” for it"
                replies = trace.select("deliver", worker, "written")[n - 1 : n]
                events = (*_barrier(trace, worker, n), *(row.seq for row in replies))
                return Verdict(SNAPSHOTS, "violated", said, trace.duration, events)
            step = snapshots[n - 1]
            msg = step.msg
            if (msg.dst, msg.epoch, msg.n) != ("ctl", 1, n):
                said = f"sent its snapshot to {msg.dst} with epoch={msg.epoch} and n={msg.n}"
                return _violated(SNAPSHOTS, step, f"{said}, but ctl expects epoch=1 and n={n}")
            if isinstance(msg.state, Mapping) and dict(msg.state) != dict(counts):
                said = f"reported the counts {dict(msg.state)}, but at barrier {n} they were"
                return _violated(SNAPSHOTS, step, f"{said} {dict(counts)}")
    return Verdict(SNAPSHOTS, "ok", "Each snapshot had the counts at its barrier.")


def ids_are_unique(trace: Trace) -> Verdict:
    """Check that a `write` with a known id only repeats the first one."""
    first: dict[str, Step] = {}
    for write in (one for one in steps(trace, "write") if one.sent):
        before = first.setdefault(write.msg.tx, write)
        if before.msg.results != write.msg.results:
            said = f"wrote {write.msg.tx}, but {before.msg.src} used that id for other results"
            verdict = _violated(IDS, write, f"{said} at {before.time:,.0f} ms")
            return replace(verdict, events=(before.cause, write.cause))
    return Verdict(IDS, "ok", "Each transaction had its own id.")


def triggers_a_checkpoint(trace: Trace) -> Verdict:
    """Check that the coordinator begins an epoch, and triggers checkpoint 1 after the interval."""
    restores, triggers = _sent(trace, "ctl", "restore"), _sent(trace, "ctl", "trigger")
    if not restores:
        start = trace.select("start", "ctl")[0].seq
        return Verdict(STARTS, "violated", "ctl never sent “restore”", trace.duration, (start,))
    epoch = restores[0].msg.epoch
    if epoch < 1:
        return _violated(STARTS, restores[0], f"announced epoch {epoch}, which is not a new one")
    for source in SOURCES:
        first = next((one for one in triggers if one.msg.dst == source), None)
        if first is None:
            said = f"ctl had sent no “trigger” to {source} by {trace.duration:,.0f} ms"
            due = tuple(row.seq for row in trace.select("timer", "ctl", since=INTERVAL))[:1]
            return Verdict(STARTS, "violated", said, trace.duration, due)
        if (first.msg.epoch, first.msg.n) != (epoch, 1):
            said = f"sent “trigger” with epoch={first.msg.epoch} and n={first.msg.n}"
            return _violated(STARTS, first, f"{said}, instead of epoch={epoch} and n=1")
        if first.time < INTERVAL:
            return _violated(
                WAITS, first, f"triggered a checkpoint before {INTERVAL} ms had passed"
            )
    return Verdict(STARTS, "ok", "The first checkpoint was triggered on time.")


def commits_name_transactions(trace: Trace) -> Verdict:
    """Check that the coordinator does not commit the `None` of a source's snapshot."""
    for commit in _sent(trace, "ctl", "commit"):
        if commit.msg.tx is None:
            return _violated(NAMED, commit, "sent “commit” with tx=None")
    return Verdict(NAMED, "ok", "Each commit named a transaction.")
