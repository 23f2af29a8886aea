"""Hints of lab 04 about whom a coordinator counts, and when it may answer."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.register import Register
from dsviz.withdrawn.concepts.quorum._lab._hint_words import (
    SAFETY,
    answered,
    hint,
    holders,
    involved,
    names,
    what,
)

_TEXT = feedback_text(__file__)


@hint("counted for another operation", _TEXT.hint("counted-for-another-operation"), SAFETY)
def counted_for_another(register: Register, verdict: Verdict) -> str | None:
    """M2: an operation was answered thanks to a message that another operation had asked for."""
    for op in answered(register):
        own = {row[4] for row in register.store_acks(op, op.answered_at)}
        if op.seen is None or len(own) >= register.majority:
            continue
        for row in register.told(op.coordinator, register.phase_two(op), op.answered_at):
            root = register.root(row)
            other = next((o for o in register.ops.values() if o.request == root), op)
            if other.id != op.id and row[4] not in own:
                return (
                    f"an ack of operation {other.id} ({what(other)}) counted for operation "
                    f"{op.id} ({what(op)}): {op.coordinator} got it from {row[4]} at "
                    f"{row[0]:,.0f} ms, and only {names(own) or 'nobody'} had stored {op.seen}"
                )
    return None


@hint("answer of an earlier phase", _TEXT.hint("answer-of-earlier-phase"), SAFETY)
def counted_for_another_phase(register: Register, verdict: Verdict) -> str | None:
    """The first phase's late answers were counted as acknowledgments of the second."""
    for op in answered(register):
        if op.answer is None or op.seen is None:
            continue
        sent = register.phase_two(op)
        after = [row for row in register.heard(op, op.answered_at) if row[0] > sent]
        acks = {row[4] for row in register.store_acks(op, op.answered_at)}
        extra = {row[4] for row in after} - acks
        if len(acks) < register.majority <= len(acks | extra):
            return (
                f"{op.coordinator} answered {what(op)} when {names(acks)} had stored it; "
                f"{names(extra)} had only sent a late reply to the first phase"
            )
    return None


@hint("one replica counted twice", _TEXT.hint("one-replica-counted-twice"), SAFETY)
def counted_twice(register: Register, verdict: Verdict) -> str | None:
    """A duplicated acknowledgment was counted as two replicas."""
    for op in answered(register):
        rows = register.store_acks(op, op.answered_at)
        who = [row[4] for row in rows]
        if len(set(who)) < register.majority <= len(who):
            twice = next(name for name in who if who.count(name) > 1)
            return (
                f"{op.coordinator} answered {what(op)} after {len(who)} acknowledgments from "
                f"{len(set(who))} of {len(register.replicas)} replicas: {twice} was counted "
                f"{who.count(twice)} times"
            )
    return None


@hint("sets that do not meet", _TEXT.hint("sets-do-not-meet"), SAFETY)
def disjoint(register: Register, verdict: Verdict) -> str | None:
    """M5: the replicas that stored a write and those that a read heard have none in common."""
    ops = involved(register, verdict)
    for write in (op for op in ops if op.f == "write"):
        stored = {row[4] for row in register.store_acks(write, write.answered_at)}
        for read in (op for op in ops if op.f == "read" and op.result != write.value):
            heard = {row[4] for row in register.heard(read, register.decided(read))}
            if stored and heard and not stored & heard:
                return (
                    f"the sets {{{', '.join(sorted(stored))}}} and {{{', '.join(sorted(heard))}}} "
                    f"are disjoint: the first stored {write.value}, the second answered the read"
                )
    return None


@hint("fewer than a majority", _TEXT.hint("fewer-than-majority"), SAFETY)
def too_few(register: Register, verdict: Verdict) -> str | None:
    """A write was answered before a majority had stored it."""
    for op in involved(register, verdict):
        acks = {row[4] for row in register.acks_before_answer(op)}
        if op.f == "write" and len(acks) < register.majority:
            return (
                f"{op.coordinator} answered {what(op)} when {len(acks)} of "
                f"{len(register.replicas)} replicas had stored it"
            )
    return None


@hint("write-back not awaited", _TEXT.hint("write-back-not-awaited"), SAFETY)
def write_back_not_awaited(register: Register, verdict: Verdict) -> str | None:
    """A read sent the newest version back, but answered before a majority had it."""
    for read in involved(register, verdict):
        if read.f != "read" or read.result is None:
            continue
        sent = register.phase_two(read)
        had = holders(register, read, read.answered_at)
        if sent <= read.answered_at and len(had) < register.majority:
            return (
                f"{read.coordinator} answered {what(read)} when it had sent {read.result} back, "
                f"but only {names(had)} had stored it"
            )
    return None


@hint("new, then old", _TEXT.hint("new-then-old"), SAFETY)
def inversion(register: Register, verdict: Verdict) -> str | None:
    """M1: a read returned a version that fewer than a majority held."""
    for read in involved(register, verdict):
        if read.f != "read" or read.result is None:
            continue
        had = holders(register, read, read.answered_at)
        if len(had) < register.majority:
            return (
                f"{read.client} was told {read.result} when only {names(had)} had it: a new-old "
                f"inversion, since the next read reached replicas without it"
            )
    return None
