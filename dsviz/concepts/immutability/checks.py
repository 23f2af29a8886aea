"""What a store of versions promises: judged by what its readers and writers saw."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.immutability.cluster import CHAIR
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def torn(trace: Trace) -> Iterator[Operation]:
    """Yield the reads that returned an offer which nobody ever made."""
    history = trace.history()
    made = {CHAIR, *(op.value for op in history if op.f == "write")}
    return (op for op in history if op.f == "read" and op.status == "ok" and op.result not in made)


@labeled("no torn reads")
def offers_are_whole(trace: Trace) -> Verdict:
    """Judge: what a reader sees existed, as a whole, at some moment."""
    name = "offers are whole"
    for op in torn(trace):
        thing, price = op.result
        text = f"A reader saw a {thing} priced at {price}, a combination that was never written."
        return Verdict(name, "violated", text, op.return_ms, events_of(trace, op.id), (op.id,))
    return Verdict(name, "ok", "Every read returned an offer that was actually written.")


def lost(trace: Trace) -> list[Operation]:
    """Return the appends that were reported as done, and are not in the list in the end."""
    there = final_list(trace)
    appends = (op for op in trace.history() if op.f == "append" and op.status == "ok")
    return [op for op in appends if op.value not in there]


def final_list(trace: Trace) -> tuple[object, ...]:
    """Return the items of the last list that became the newest version."""
    answered = {
        row.data.re for row in trace if row.what == "deliver" and row.data.kind == "published"
    }
    sent = [row.data for row in trace if row.what == "deliver" and row.data.kind == "publish"]
    lists = [message.items for message in sent if message.id in answered]
    return tuple(lists[-1]) if lists else ()


def no_item_lost(trace: Trace) -> Verdict:
    """Judge: what was appended is there."""
    name, gone = "no item lost", lost(trace)
    if not gone:
        return Verdict(name, "ok", "Every item that was appended is in the list.")
    first = gone[0]
    more = f", along with {len(gone) - 1:,} more" if len(gone) > 1 else ""
    text = (
        f"Item {first.value} was appended at {first.return_ms:,.0f} ms but is missing from the "
        f"list{more}."
    )
    return Verdict(name, "violated", text, first.return_ms, events_of(trace, first.id), (first.id,))


def reads_succeed(trace: Trace) -> Verdict:
    """Check that no reader asks for a version that has been deleted."""
    name = "reads succeed"
    for op in trace.history():
        if op.f == "read" and op.status == "fail":
            sentence = "A read failed because its version had been deleted."
            return Verdict(name, "violated", sentence, op.return_ms)
    return Verdict(name, "ok", "No reader asked for a deleted version.")
