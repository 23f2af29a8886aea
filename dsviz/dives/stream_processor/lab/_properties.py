"""What lab D checks: each payment is counted once, or its loss is reported."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.dives.lab_messages import steps
from dsviz.dives.stream_processor.lab import _invariants, _step_properties
from dsviz.dives.stream_processor.lab._cluster import LIMIT, SOURCES, Payment, payments
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Rule, promises
from dsviz.grading.kit.deeds import sent
from dsviz.grading.kit.promises import saves_before_sending
from dsviz.grading.properties import no_errors
from dsviz.trace import Event, Trace
from dsviz.trace._history import Operation

SOON = 150  # ms from a payment to its result, when nothing goes wrong
PAUSE = 50  # ms from one barrier to the next, at least

Line = Sequence[Any]  # a payment, its card, and the card's count including it


@labeled("no payment is counted twice")
def counted_once(trace: Trace) -> Verdict:
    """Check that no reader ever finds a payment twice, or two payments with the same number."""
    name = "counted once"
    for read in _reads(trace):
        seen: dict[Any, Line] = {}
        for line in read.result:
            payment, card, number = line
            for key in (payment, (card, number)):
                if key in seen:
                    said = f"a reader found {_twice(seen[key], line)}, at {read.return_ms:,.0f} ms"
                    events = _writes_of(trace, seen[key], line)
                    return _broken(name, trace, said, events, read)
                seen[key] = line
    return Verdict(name, "ok", "Readers found no payment twice.")


def _twice(one: Line, other: Line) -> str:
    (first, card, before), (second, _, after) = one, other
    if first != second:
        return f"both {first} and {second} as payment {after} of {card}"
    if before != after:
        return f"{first} twice, as payment {before} and as payment {after} of {card}"
    return f"{first} twice, as payment {after} of {card}"


@labeled("no payment is silently lost")
@relies_on("faults", "operations")
def nothing_is_missing(trace: Trace) -> Verdict:
    """Check that in the end each payment is counted, or somebody was told that it is missing."""
    return all_are_counted(trace, payments)


def all_are_counted(trace: Trace, log: Callable[[str, int], Sequence[Payment]]) -> Verdict:
    """Check that for the payments that `log` returns for each source and the run's seed."""
    name, reads = "nothing is missing", _reads(trace)
    if not reads:
        return Verdict(name, "ok", "No read completed.")
    read = reads[-1]
    asked = read.call_ms or 0.0
    numbers = {line[0]: line[2] for line in [*read.result, *_reported(trace)]}
    came = sorted(one for source in SOURCES for one in log(source, trace.seed))
    known = {(card, numbers.get(payment)) for _, payment, card in came}
    for at, payment, card in came:
        if at > asked - SOON:
            break
        said, number = f"{payment}, which arrived at {at:,.0f} ms", numbers.get(payment)
        if number is None:
            said += f", is neither visible nor reported at {asked:,.0f} ms"
            return _broken(name, trace, said, _last_seen(trace, payment), read)
        if number > 1 and (card, number - 1) not in known:
            said += f", is counted as payment {number} of {card}, and there is no {number - 1}"
            return _broken(name, trace, said, _writes_of(trace, (payment, card, number)), read)
    return Verdict(name, "ok", "Each payment is counted.")


@labeled("only unavoidable losses are reported")
def lost_for_a_reason(trace: Trace) -> Verdict:
    """Check that what is reported as missing is missing, and could not be saved."""
    name, reads = "lost for a reason", _reads(trace)
    written = _written(trace)
    visible = {line[0] for read in reads[-1:] for line in read.result}
    for report in (one for one in steps(trace, "missing") if one.sent):
        tx, events = report.msg.tx, [report.cause]
        said = f"ctl reported the results of {tx} as missing"
        if tx not in written:
            return _broken(name, trace, f"{said}, but they were never written", events)
        since, lines = written[tx]
        there = [line[0] for line in lines if line[0] in visible]
        if there:
            return _broken(name, trace, f"{said}, but readers see {there[0]}", events, reads[-1])
        if last_fault(trace) + SOON < since + LIMIT:
            calm = f"and the last fault ended at {last_fault(trace):,.0f} ms"
            said += f"; they could have been committed until {since + LIMIT:,.0f} ms, {calm}"
            return _broken(name, trace, said, events)
    return Verdict(name, "ok", "Every reported loss was unavoidable.")


def _broken(
    name: str, trace: Trace, said: str, events: Collection[int], *reads: Operation
) -> Verdict:
    """Return a violation at these events. None of the learner's handlers takes part in a read."""
    verdict = promises.broken(name, trace, said, *reads)
    ordered = tuple(row.seq for row in trace if row.seq in events)
    return replace(verdict, events=ordered or verdict.events)


def _writes_of(trace: Trace, *lines: Line) -> list[int]:
    """Return the events that wrote these results, in transactions that ctl tried to commit."""
    wanted = [tuple(line) for line in lines]
    chosen = [msg.body.get("tx") for msg in sent(trace) if msg.kind == "commit"]
    causes: dict[str, int] = {}
    for row in trace.select("deliver", "out", "write"):
        if row.data.tx in chosen and any(tuple(line) in wanted for line in row.data.results):
            causes.setdefault(row.data.tx, row.cause)
    return list(causes.values())[:2]


def _last_seen(trace: Trace, payment: str) -> list[int]:
    """Return where a payment stopped, in the earliest of the attempts that took it furthest."""
    arrivals: list[int] = []
    attempts: dict[str, dict[str, int]] = {}  # by transaction: the first message of each kind
    for row in trace.select(("deliver", "drop")):
        msg, tx = row.data, repr(row.data.body.get("tx"))
        if msg.src in SOURCES and payment in dict(msg.body.get("payments", ())):
            arrivals.append(row.seq)
        elif tx in attempts or repr(payment) in repr(msg.body.get("results")):
            seq = row.seq if row.what == "deliver" else row.cause
            attempts.setdefault(tx, {}).setdefault(msg.kind, seq)
    if attempts:
        return list(max(attempts.values(), key=len).values())[-2:]
    # If no source sent it, the job has been stuck since its last restore.
    return arrivals[:1] or [one.cause for one in steps(trace, "restore") if one.sent][-1:]


def _reads(trace: Trace) -> list[Operation]:
    return [op for op in trace.history() if op.f == "read" and op.status == "ok"]


def _missing(trace: Trace) -> Iterator[str]:
    """Yield the transactions that were reported as missing, whether or not that arrived."""
    return (msg.tx for msg in sent(trace) if msg.kind == "missing")


def _written(trace: Trace) -> dict[str, tuple[float, Sequence[Line]]]:
    """Return by transaction when the output log got it first, and what is in it."""
    found: dict[str, tuple[float, Sequence[Line]]] = {}
    for event in trace.select("deliver", node="out", kind="write"):
        found.setdefault(event.data.tx, (event.time, event.data.results))
    return found


def _reported(trace: Trace) -> Iterator[tuple[Any, ...]]:
    written = _written(trace)
    return (tuple(line) for tx in _missing(trace) for line in written.get(tx, (0, ()))[1])


@labeled("no unnecessary work")
def nothing_in_vain(trace: Trace) -> Verdict:
    """Check that a run without faults has no unnecessary restore, trigger or commit."""
    seen: dict[tuple[str, Any], float] = {}
    for event in trace.select("deliver"):
        time, msg = event.time, event.data
        if msg.kind == "restore":
            if ("back", msg.dst) in seen:
                return _vain(event, f"{msg.dst} was told to restore, although there was no fault")
            seen["back", msg.dst] = time
        elif msg.kind == "trigger" and ("barrier", msg.n) not in seen:
            since = time - seen.get(("barrier", msg.n - 1), -PAUSE)
            if since < PAUSE:
                said = f"{msg.dst} received trigger {msg.n} only {since:,.0f} ms after the last one"
                return _vain(event, said)
            seen["barrier", msg.n] = time
        elif msg.kind == "committed":
            seen.setdefault(("committed", msg.tx), time)
        elif msg.kind == "commit" and event.info > seen.get(("committed", msg.tx), time):
            return _vain(event, f"out was asked to commit {msg.tx}, which it had already confirmed")
    return Verdict("nothing in vain", "ok", "No unnecessary message was sent.")


def _vain(event: Event, sentence: str) -> Verdict:
    said = f"{sentence}, at {event.time:,.0f} ms"
    return Verdict("nothing in vain", "violated", said, event.time, (event.seq,))


COUNTING = (
    no_errors,
    counted_once,
    lost_for_a_reason,
    nothing_is_missing,
    _invariants.parts_are_true,
)
DURABLE = (
    _invariants.epochs_begin_once,
    _invariants.saves_before_committing,
    saves_before_sending("saved first", "an epoch is saved before it is announced", ("restore",)),
)
RULES = {
    "counted once": Rule(1),
    "nothing is missing": Rule(3),
    "lost for a reason": Rule(7),
    _invariants.WRITTEN: Rule(
        2, "Has out confirmed this transaction, and is it from the current epoch?"
    ),
    _invariants.COMPLETE: Rule(
        5, "Which snapshots did the coordinator count, and for which epoch and checkpoint?"
    ),
    _invariants.SAVED: Rule(
        6, "If the power fails now, which checkpoint does the coordinator restore?"
    ),
    _invariants.EPOCHS: Rule(6, "Which epoch was on the disk when the coordinator restarted?"),
    "saved first": Rule(6, "If the power fails just after this message, what is on the disk?"),
    "nothing in vain": Rule(4, cost=True),
    _step_properties.WRITES: Rule(
        1, "Which results belong in this transaction, and under which id?", step_only=True
    ),
    _step_properties.SNAPSHOTS: Rule(
        2, "What does the worker remember from the barrier?", step_only=True
    ),
    _step_properties.IDS: Rule(3, "What tells these two transactions apart?"),
    _step_properties.STARTS: Rule(
        3, "What do the sources need to hear before they insert a barrier?", step_only=True
    ),
    _step_properties.WAITS: Rule(4, "How much time has passed since the epoch began?", cost=True),
    _step_properties.NAMED: Rule(4, "Which of the four tasks have a transaction?", cost=True),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
