"""The capstone's limits on disk use, messages and latency. Each applies to its own workload."""

from __future__ import annotations

from collections import Counter

from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.dives.your_own_etcd.lab._cluster import APPENDING, BURST, BURSTS, COMPACTING, PUTS
from dsviz.grading.kit.promises import broken
from dsviz.trace import Trace

APPENDS = "only changes are written"
RESTS = "an idle server does not sync"
GROUPS = "requests share a sync"
PROMPT = "batches do not linger"
SENDS_ONCE = "entries are not sent over and over"
SEARCHES = "repair takes few round trips"
COMPACTS = "disk use is bounded"
DISCARDS = "old entries are discarded"

MOST_WRITTEN, MOST_STORED = 2 * PUTS, 30  # values
BURST_PUTS = 3 * BURST
MOST_SYNCS, MOST_SENT, MOST_REJECTIONS = BURST_PUTS // 2, 2 * BURST_PUTS, 20
LATENCY_MS = {APPENDING: 11, BURSTS: 18}


def _is_calm(trace: Trace, *scenarios: str) -> bool:
    return trace.name in scenarios and not trace.faults


def _samples(trace: Trace, scenario: str) -> list[Step]:
    steps = timeline(trace) if _is_calm(trace, scenario) else ()
    return [step for step in steps if step.what == "state" and step.node == "disks"]


def _kept(name: str) -> Verdict:
    return Verdict(name, "ok", "The run stayed within this limit.")


def writes_only_changes(trace: Trace) -> Verdict:
    """Check how many values a server writes to its disk, in a run without snapshots."""
    for step in _samples(trace, APPENDING):
        if (count := step.data.get("written", 0)) > MOST_WRITTEN:
            said = f"a server had written {count} values to its disk by {step.time:,.0f} ms"
            return step.violation(APPENDS, f"{said}, in a run with only {PUTS} puts")
    return _kept(APPENDS)


def disk_is_bounded(trace: Trace) -> Verdict:
    """Check how many values a disk holds, in a run with snapshots."""
    for step in _samples(trace, COMPACTING):
        if (count := step.data.get("stored", 0)) > MOST_STORED:
            said = f"a server's disk held {count} values at {step.time:,.0f} ms"
            return step.violation(COMPACTS, f"{said}, although the store has only 3 keys")
    return _kept(COMPACTS)


def memory_is_bounded(trace: Trace) -> Verdict:
    """Check that the leader no longer has, and so cannot send, entries from long ago."""
    for step in timeline(trace) if trace.name == COMPACTING else ():
        if step.sends("append_entries") and step.field("entries"):
            first = (field(step.data, "prev_log_index", int) or 0) + 1
            committed = field(step.data, "leader_commit", int) or 0
            if committed - first >= MOST_STORED:
                but = f"although it had committed {committed} entries"
                return step.violates(DISCARDS, f"still had entry {first} in its log", but)
    return _kept(DISCARDS)


def rests_when_idle(trace: Trace) -> Verdict:
    """Check that no server syncs once the last put is 60 ms old."""
    if _is_calm(trace, APPENDING):
        idle = 60 + max((op.return_ms or trace.duration for op in trace.history()), default=0.0)
        for step in timeline(trace):
            if step.what == "synced" and step.time > max(idle, trace.duration - 60):
                return step.violates(RESTS, "synced its disk", "although nothing had changed")
    return _kept(RESTS)


def shares_syncs(trace: Trace) -> Verdict:
    """Check how often a server syncs during the bursts."""
    syncs: Counter[str] = Counter()
    for step in timeline(trace) if _is_calm(trace, BURSTS) else ():
        syncs[step.node] += step.what == "synced"
        if syncs[step.node] > MOST_SYNCS:
            but = f"but {BURST_PUTS} puts in bursts may take at most {MOST_SYNCS} syncs"
            return step.violates(GROUPS, f"finished sync number {syncs[step.node]}", but)
    return _kept(GROUPS)


def answers_promptly(trace: Trace) -> Verdict:
    """Check the latency of each put, alone and in a burst."""
    for op in trace.history() if _is_calm(trace, *LATENCY_MS) else ():
        limit, sent = LATENCY_MS[trace.name], op.call_ms or 0.0
        done = op.return_ms if op.status == "ok" else None
        if round((done or trace.duration) - sent, 3) > limit:
            took = f"took {done - sent:,.1f} ms" if done else "was never acknowledged"
            said = f"the put sent at {sent:,.0f} ms {took}, but the limit is {limit} ms"
            return broken(PROMPT, trace, said, op)
    return _kept(PROMPT)


def sends_entries_once(trace: Trace) -> Verdict:
    """Check how many entries each follower is sent during the bursts."""
    sent: Counter[str] = Counter()
    for step in timeline(trace) if _is_calm(trace, BURSTS) else ():
        if step.sends("append_entries"):
            follower = step.data.dst
            sent[follower] += len(field(step.data, "entries", tuple) or ())
            if sent[follower] > MOST_SENT:
                did = f"had sent {follower} {sent[follower]} entries"
                return step.violates(SENDS_ONCE, did, f"in a run with only {BURST_PUTS} puts")
    return _kept(SENDS_ONCE)


def repairs_quickly(trace: Trace) -> Verdict:
    """Check how many requests a follower rejects after it has missed the bursts."""
    rejections: Counter[str] = Counter()
    for step in timeline(trace) if trace.name == BURSTS else ():
        rejections[step.node] += step.sends("append_reply") and not step.field("success")
        if rejections[step.node] > MOST_REJECTIONS:
            but = f"and {step.data.dst} had still not found where their logs match"
            return step.violates(SEARCHES, f"had rejected {rejections[step.node]} requests", but)
    return _kept(SEARCHES)
