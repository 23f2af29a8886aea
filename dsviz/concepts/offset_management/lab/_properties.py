"""What the runs of lab 15 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.offset_management.lab import _invariants as invariants
from dsviz.concepts.offset_management.lab._cluster import EVERY, WINDOW, WITHIN, records_of
from dsviz.grading.kit import Rule
from dsviz.grading.kit.deeds import sent
from dsviz.grading.properties import no_errors
from dsviz.trace import Message, Trace


def effects(trace: Trace) -> list[Message]:
    """Return what the database said to have done, in order."""
    return sorted((m for m in sent(trace) if m.kind == "done"), key=_number)


def claims(trace: Trace) -> list[Message]:
    """Return what consumers said to be done, in order: a `commit`, or a log handed over."""
    return sorted((m for m in sent(trace) if m.kind in ("commit", "released")), key=_number)


def _number(msg: Message) -> int:
    return msg.id


@labeled("only finished work is committed")
def commits_are_true(trace: Trace) -> Verdict:
    """Check that all the records before a committed offset have been processed."""
    name, did, offsets = "the number is true", effects(trace), records_of(trace)
    first = {one.offset: one.id for one in reversed(did)}
    for msg in claims(trace):
        if not isinstance(msg.offset, int):
            said = f"{msg.src} committed {msg.offset!r} at {msg[4]:,.0f} ms, which is not an offset"
            return Verdict(name, "violated", said, msg[4], (msg.id,))
        for offset, _ in offsets:
            if offset < msg.offset and first.get(offset, msg.id) >= msg.id:
                said = f"{msg.src} committed {msg.offset} at {msg[4]:,.0f} ms"
                said += f", and record {offset} was not finished"
                return Verdict(name, "violated", said, msg[4], (msg.id,))
    return Verdict(name, "ok", "Only finished records were committed.")


@labeled("the committed offset never goes back")
def never_back(trace: Trace) -> Verdict:
    """Check that the committed offset never goes back."""
    name, highest = "never back", 0
    for at, offset in trace.shown("log", "committed"):
        if offset is None:
            highest = 0
        elif offset < highest:
            said = f"at {at:,.0f} ms the committed offset went back from {highest} to {offset}"
            return Verdict(name, "violated", said, at)
        else:
            highest = offset
    return Verdict(name, "ok", "The committed offset never decreased.")


def stays_in_the_window(trace: Trace) -> Verdict:
    """Check that no record starts far above the lowest unfinished one."""
    name, open_ = "stays in the window", [o for o, _ in records_of(trace)]
    for msg in sorted((m for m in sent(trace) if m.kind in ("work", "done")), key=_number):
        ahead = msg.offset - open_[0]
        if msg.kind == "work" and ahead >= WINDOW:
            said = (
                f"{msg.src} started record {msg.offset} at {msg[4]:,.0f} ms, while {open_[0]} was"
            )
            said += f" unfinished. They are {ahead} apart, and the window is {WINDOW}"
            return Verdict(name, "violated", said, msg[4], (msg.id,))
        if msg.kind == "done" and msg.offset in open_:
            open_.remove(msg.offset)
    return Verdict(name, "ok", "Every record started within the window.")


@labeled("records are committed on time")
def goes_on(trace: Trace) -> Verdict:
    """Check that each record is committed in time after the last fault."""
    name, kept, since = "goes on", trace.shown("log", "committed"), last_fault(trace)
    for place, (offset, _) in enumerate(records_of(trace)):
        due = max(place * EVERY, since) + WITHIN
        committed = [value for at, value in kept if at <= due][-1]
        if due <= trace.duration and (committed is None or committed <= offset):
            said = f"record {offset} arrived at {place * EVERY} ms, but was not committed by"
            said += f" {due:,.0f} ms: the committed offset was {committed}"
            return Verdict(name, "violated", said, due)
    return Verdict(name, "ok", "Every record was committed on time.")


JUDGED = (
    no_errors,
    commits_are_true,
    never_back,
    invariants.follows_the_protocol,
    stays_in_the_window,
    goes_on,
)
RULES = {
    "the number is true": Rule(2),
    "never back": Rule(2),
    "stays in the window": Rule(4),
    invariants.LIMITED: Rule(4, "Do you check for a free worker before each record?"),
    invariants.ONCE: Rule(1),
    invariants.HANDOVER: Rule(
        5,
        "Messages can be delayed. Do you release only your own epoch, and start nothing afterward?",
    ),
    invariants.REPORTED: Rule(
        6, "Only None means that the offset is missing. Where is it safe to start?"
    ),
    "goes on": Rule(3),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
