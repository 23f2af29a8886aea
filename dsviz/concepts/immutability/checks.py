"""What a store of versions promises: judged by what its readers and writers saw."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.check._outages import still_down
from dsviz.check.causes import _answer
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.concepts.immutability.cluster import CHAIR
from dsviz.trace import Trace
from dsviz.trace._history import Operation

_LONGEST_READ_MS = 100  # without faults, so a younger read may just be cut short by the run's end


def torn(trace: Trace) -> Iterator[Operation]:
    """Yield the reads that returned an offer which nobody ever made."""
    history = trace.history()
    made = {CHAIR, *(op.value for op in history if op.f == "write")}
    return (op for op in history if op.f == "read" and op.status == "ok" and op.result not in made)


@any_workload
@labeled("no torn reads")
def offers_are_whole(trace: Trace) -> Verdict:
    """Judge: what a reader sees existed, as a whole, at some moment."""
    name = "offers are whole"
    for op in torn(trace):
        thing, price = op.result
        text = f"A reader saw a {thing} priced at {price}, a combination that was never written."
        return Verdict(name, "violated", text, op.return_ms, events_of(trace, op.id), (op.id,))
    if _reads(trace) and all(op.status == "info" for op in _reads(trace)):
        return Verdict(name, "undecided", "No read has been completed.")
    return Verdict(name, "ok", "Every read returned an offer that was actually written.")


def lost(trace: Trace) -> list[Operation]:
    """Return the appends that were reported as done, and are not in the list in the end."""
    there = final_list(trace)
    appends = (op for op in trace.history() if op.f == "append" and op.status == "ok")
    return [op for op in appends if op.value not in there]


def final_list(trace: Trace) -> tuple[object, ...]:
    """Return the items of the last list that became the newest version."""
    lists = {e.data.id: e.data.items for e in trace.select("deliver", kind="publish")}
    # A list counts even if its acknowledgment never arrives, but a restart empties the store.
    replies = trace.select(("deliver", "drop", "flight"), kind="published")
    kept = [e.data for e in replies if not _has_restarted(trace, e.sent_at, trace.duration)]
    return tuple(lists[max(kept, key=lambda reply: reply.id).re]) if kept else ()


def no_item_lost(trace: Trace) -> Verdict:
    """Judge: what was appended is there."""
    name, gone = "no item lost", lost(trace)
    if not gone and "store" in still_down(trace):
        return Verdict(name, "undecided", "The list cannot be read, because the store is down.")
    if not gone:
        for op in trace.history():
            if op.f == "append" and op.status == "info" and op.value not in final_list(trace):
                text = f"Item {op.value} is not in the list, but it was never acknowledged."
                return Verdict(name, "undecided", text)
        return Verdict(name, "ok", "Every item that was appended is in the list.")
    first = gone[0]
    more = f", along with {len(gone) - 1:,} more" if len(gone) > 1 else ""
    text = (
        f"Item {first.value} was appended at {first.return_ms:,.0f} ms but is missing from the "
        f"list{more}."
    )
    events, tag = events_of(trace, first.id), f"{first.value} is missing from the newest list"
    return Verdict(name, "violated", text, first.return_ms, events, (first.id,), tag=tag)


def _writes_kept(trace: Trace) -> Verdict:
    """Audit that no crash of the store has erased an acknowledged change."""
    name = "writes survive a crash"
    done = [op for op in trace.history() if op.f in ("write", "append") and op.status == "ok"]
    # The reader may have made it save more than its counter.
    has_disk = any("last number" not in str(e.data) for e in trace.select("write", node="store"))
    for crash in () if has_disk else trace.select("crash", node="store"):
        for op in [op for op in done if (op.return_ms or 0.0) <= crash.time][-1:]:
            what = f"offer of the {op.value[0]}" if op.f == "write" else f"item {op.value}"
            text = f"The {what} was acknowledged, but was lost when the store stopped."
            return Verdict(name, "violated", text, crash.time, (), (op.id,))
    return Verdict(name, "ok", "No crash erased an acknowledged write.")


def reads_succeed(trace: Trace) -> Verdict:
    """Check that no reader asks for a version that has been deleted."""
    name = "reads succeed"
    failed = [op for op in _reads(trace) if op.status == "fail"]
    if failed:
        op = min(failed, key=lambda op: _spans_a_restart(trace, op))
        fate = "lost in a restart of the store" if _spans_a_restart(trace, op) else "deleted"
        text = f"A read failed because its version had been {fate}."
        return Verdict(name, "violated", text, op.return_ms, events_of(trace, op.id), (op.id,))
    for op in _reads(trace):
        if op.status == "info" and (op.call_ms or 0.0) < trace.duration - _LONGEST_READ_MS:
            text = f"The read that began at {op.call_ms:,.0f} ms has not been completed."
            return Verdict(name, "undecided", text)
    return Verdict(name, "ok", "No reader asked for a deleted version.")


def _reads(trace: Trace) -> list[Operation]:
    return [op for op in trace.history() if op.f == "read"]


def _spans_a_restart(trace: Trace, read: Operation) -> bool:
    answer = _answer(trace, read.id)
    return answer is not None and _has_restarted(trace, read.call_ms or 0.0, answer.sent_at)


def _has_restarted(trace: Trace, since: float, until: float) -> bool:
    return any(since < event.time <= until for event in trace.select("start", node="store"))
