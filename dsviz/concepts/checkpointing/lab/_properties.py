"""What the runs of lab 02 are checked for. `contents` says what the logs of a run hold."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.concepts.checkpointing.lab._cluster import (
    BARRIER,
    LATER,
    PERIOD,
    RECIPIENTS,
    Contents,
    Entry,
    log,
)
from dsviz.grading.kit import Rule
from dsviz.trace import Event, Trace

LABELS = {
    "sums are exact": "sums are exact",
    "barriers start at 1": "barriers start at 1",
    "told is kept": "an announced checkpoint is durable",
    "goes on": "every barrier is announced",
    "offsets match": "the offsets match the barrier",
}
RULES = {
    "sums are exact": Rule(1),
    "barriers start at 1": Rule(1, step_only=True),
    "goes on": Rule(2),
    "told is kept": Rule(3),
    "no errors": Rule(4),
    "comes to rest": Rule(4),
}


def sums_are_exact(trace: Trace, contents: Contents = log) -> Verdict:
    """Check that each barrier carries the sums of the records before it in every log."""
    name = "sums are exact"
    for event in trace.select("deliver", node="sink", kind="barrier"):
        n, got = event.data.n, event.data.sums
        want: dict[str, int] = {}
        for entries in _logs(trace, contents).values():
            for _, key, value in entries[: offset_of(entries, n)]:
                if key != BARRIER:
                    want[key] = want.get(key, 0) + value
        for key in sorted({*want, *got}):
            if want.get(key, 0) != got.get(key, 0):
                said = f"the sums of barrier {n} have {got.get(key, 0):,} for key {key}"
                said += f", but the records before it add up to {want.get(key, 0):,}"
                said += f" (forwarded at {event.info:,.0f} ms)"
                return _broken(name, event, said)
    return _holds(name, "Each barrier carried the sums of exactly the records before it.")


def offsets_match(trace: Trace, contents: Contents = log) -> Verdict:
    """Check that a report has the offsets after its barrier, or else the barrier's own in both."""
    name = "offsets match"
    for event in trace.select("deliver", kind="saved"):
        n, got = event.data.n, dict(event.data.offsets)
        at = {source: offset_of(entries, n) for source, entries in _logs(trace, contents).items()}
        after = {source: offset + 1 for source, offset in at.items()}
        if got not in (at, after):
            said = f"op reported checkpoint {n} with the offsets {got}, "
            return _broken(name, event, f"{said}but the entries after barrier {n} are at {after}")
    return _holds(name, "Each checkpoint had the offsets of its barrier.")


def told_is_kept(trace: Trace, contents: Contents = log) -> Verdict:
    """Check that the operator never reads a log from before a barrier that it has announced."""
    name, announced = "told is kept", dict.fromkeys(LATER, (0, 0, "", 0.0))
    logs = _logs(trace, contents)
    for event in trace.select("deliver"):
        msg = event.data
        if msg.kind in ("barrier", "saved") and event.node in RECIPIENTS:
            for source, entries in logs.items():
                now = offset_of(entries, msg.n), msg.n, msg.dst, event.time
                announced[source] = max(announced[source], now)
        elif msg.kind == "fetch":
            offset, n, whom, since = announced[msg.dst]
            if msg.offset < offset and event.info > since:  # else it was sent before, and came late
                said = f"barrier {n} (offset {offset} of {msg.dst}) was announced to {whom}, but "
                said += f"at {event.info:,.0f} ms op reread that log from offset {msg.offset}"
                return _broken(name, event, said)
    return _holds(name, "Every announced checkpoint survived.")


def goes_on(trace: Trace) -> Verdict:
    """Check that the sink and the coordinator get every barrier soon after the last fault."""
    name, missing = "goes on", first_missing(trace)
    if missing is None:
        return _holds(name, "Every barrier arrived.")
    said = f"{missing[0]} has not received barrier {missing[1]} by {trace.duration:,.0f} ms"
    if since := last_fault(trace):
        said += f", although there has been no fault since {since:,.0f} ms"
    return Verdict(name, "violated", said, trace.duration, label=LABELS[name])


def first_missing(trace: Trace) -> tuple[str, int] | None:
    """Return the first node that a barrier was not announced to, and that barrier."""
    until = trace.duration - max(LATER.values()) - 100
    for node in (node for node in RECIPIENTS if node in trace.nodes):
        heard = {e.data.n for e in trace.select("deliver", node=node, kind=RECIPIENTS[node])}
        for n in range(1, int(until // PERIOD) + 1):
            if n not in heard:
                return node, n
    return None


def barriers_exist(trace: Trace) -> Verdict:
    """Check that no barrier 0 is announced."""
    name = "barriers start at 1"
    for event in trace.select("deliver"):
        if event.node in RECIPIENTS and event.data.n < 1:
            said = f"op announced barrier {event.data.n} to {event.node}, but barriers start at 1"
            return _broken(name, event, said)
    return _holds(name, "Only barriers from the logs were announced.")


def offset_of(entries: tuple[Entry, ...], n: int) -> int:
    """Return the offset of barrier `n`."""
    return next((i for i, entry in enumerate(entries) if entry[1:] == (BARRIER, n)), 0)


def _logs(trace: Trace, contents: Contents) -> dict[str, tuple[Entry, ...]]:
    return {source: contents(source, trace.seed) for source in LATER if source in trace.nodes}


def _holds(name: str, sentence: str) -> Verdict:
    return Verdict(name, "ok", sentence, label=LABELS[name])


def _broken(name: str, event: Event, sentence: str) -> Verdict:
    return Verdict(name, "violated", sentence, event.time, (event.seq,), label=LABELS[name])
