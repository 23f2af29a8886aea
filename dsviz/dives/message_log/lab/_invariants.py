"""The invariants of replication in lab A, checked on the messages alone."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import steps
from dsviz.dives.message_log.lab._cluster import MIN
from dsviz.sim.faults import PowerLoss
from dsviz.trace import Trace

ACKNOWLEDGED = "only safe records are acknowledged"
SHOWN = "only safe records are read"
FENCED = "a fetch from another epoch is ignored"
KEPT = "brokers keep committed records"


def reveals_only_what_is_safe(trace: Trace, reads: bool = True) -> Verdict:
    """Check that each record that is acknowledged or read has reached all brokers that were in
    sync in its own epoch or a later one. Without `reads`, only acknowledgments are checked."""
    in_sync: dict[int, set[str]] = {}  # by epoch
    holders: dict[Any, dict[int, set[str]]] = defaultdict(dict)  # by value and the record's epoch
    writes: dict[int, Any] = {}
    safe: set[Any] = set()

    def is_safe(value: Any) -> bool:
        copies = holders[value].items()
        return any(e >= own and isr <= have for own, have in copies for e, isr in in_sync.items())

    for sent, time, cause, msg in steps(trace, "role", "produce", "records", "ok"):
        if msg.kind == "role" and sent and len(msg.isr) >= MIN:
            in_sync[msg.epoch] = set(msg.isr)
        elif msg.kind == "produce" and sent:
            writes[msg.id] = msg.value
        elif msg.kind == "records" and not sent:
            for record in msg.body.get("records", ()):
                holders[record[4]].setdefault(record[1], set()).update((msg.src, msg.dst))
        elif msg.kind == "ok" and sent and (reads or msg.re in writes):
            acknowledges = msg.re in writes
            for value in [writes[msg.re]] if acknowledges else msg.body.get("value") or ():
                if value not in safe and not is_safe(value):
                    did = f"acknowledged {value}" if acknowledges else f"showed {value} to a reader"
                    said = f"{msg.src} {did} at {time:,.0f} ms, before it had reached every "
                    said += f"broker in an ISR of at least {MIN}"
                    name = ACKNOWLEDGED if acknowledges else SHOWN
                    label = name.replace("safe", "committed")
                    return Verdict(name, "violated", said, time, (cause,), label=label)
                safe.add(value)
    return Verdict(
        ACKNOWLEDGED,
        "ok",
        "Every record that a client heard of was committed.",
        label="only committed records are acknowledged",
    )


def ignores_other_epochs(trace: Trace) -> Verdict:
    """Check that a broker answers a `fetch` only from the epoch that it is in."""
    sends = [step for step in steps(trace, "heartbeat", "records") if step.sent]
    lives = {step.cause: step.msg.incarnation for step in sends if step.msg.kind == "heartbeat"}
    answered = {step.cause for step in sends if step.msg.kind == "records"}
    life: dict[str, int | None] = {}
    epoch: dict[str, int] = {}
    for time, seq, what, node, peer, msg, _, _ in trace.rows:
        if what == "start":
            life[node], epoch[node] = lives.get(seq), 0
        elif what == "deliver" and msg.kind == "role" and msg.incarnations[node] == life[node]:
            epoch[node] = max(epoch[node], msg.epoch)
        elif (
            what == "deliver"
            and msg.kind == "fetch"
            and seq in answered
            and msg.epoch != epoch[node]
        ):
            said = f"{node} answered {peer}'s “fetch” from epoch {msg.epoch} at {time:,.0f} "
            said += f"ms, although it was in epoch {epoch[node]}"
            return Verdict(FENCED, "violated", said, time, (seq,))
    return Verdict(FENCED, "ok", "Every fetch was answered in its own epoch.")


def keeps_committed_records(trace: Trace) -> Verdict:
    """Check the log lengths that fetches report. A member of the ISR has every record that a
    client has heard of, and only a power loss takes a committed record from a broker."""
    losses = [fault for fault in trace.faults if isinstance(fault, PowerLoss)]
    in_sync: dict[int, tuple[str, ...]] = {}
    committed: dict[int, int] = {}  # by epoch: how many records clients had heard of by its end
    had: dict[str, tuple[float, int]] = {}  # by broker: when it had how many committed records
    writes: dict[int, Any] = {}
    revealed: set[Any] = set()
    epoch = 0
    for sent, time, cause, msg in steps(trace, "role", "produce", "fetch", "ok"):
        if not sent:
            continue
        if msg.kind == "role":
            epoch, in_sync[msg.epoch] = msg.epoch, msg.isr
        elif msg.kind == "produce":
            writes[msg.id] = msg.value
        elif msg.kind == "ok" and msg.re in writes:
            revealed.add(writes[msg.re])
        elif msg.kind == "ok" and msg.body.get("value"):
            revealed.update(msg.value)
            had[msg.src] = time, len(msg.value)
        elif msg.kind == "fetch" and "epoch_ends" in msg.body:
            since, count = had.get(msg.src, (0.0, 0))
            if any(msg.src in one.nodes and since <= one.at <= time for one in losses):
                count = 0
            why = f"it had {count} committed records at {since:,.0f} ms, and has not lost power"
            if msg.src in in_sync.get(msg.epoch, ()) and committed[msg.epoch] >= count:
                count = committed[msg.epoch]
                had[msg.src] = time, count
                why = f"it was in the ISR, and {count} had been acknowledged or read"
            if (length := max(msg.epoch_ends.values(), default=0)) < count:
                said = f"{msg.src} fetched at {time:,.0f} ms with a log of length {length}"
                return Verdict(KEPT, "violated", f"{said}, although {why}", time, (cause,))
        committed[epoch] = len(revealed)
    return Verdict(KEPT, "ok", "No broker dropped a committed record.")


def appends_of(trace: Trace, value: Any, until: float) -> tuple[int, ...]:
    """Return the first three events that appended a value, since one copy may be truncated."""
    stored = {row.cause for row in trace.select("write") if row.data == "log"}
    asked = (row for row in trace.select("deliver", kind="produce") if row.time <= until)
    return tuple(row.seq for row in asked if row.data.value == value and row.seq in stored)[:3]


def _leader_logs(trace: Trace) -> dict[int, list[Any]]:
    """Return the values in the leader's log, by the id of each response that shows all of them."""
    ends: dict[int, dict[int, int]] = {}  # by fetch
    values: dict[tuple[int, int], Any] = {}  # by epoch and offset
    logs = {}
    for sent, _, _, msg in steps(trace, "fetch", "records"):
        if sent and msg.kind == "fetch":
            ends[msg.id] = msg.body.get("epoch_ends", {})
        elif sent and msg.re in ends and "offset" in msg.body:
            records = msg.body.get("records", ())
            values.update(((record[1], record[0]), record[4]) for record in records)
            log: list[Any] = []
            for epoch, end in sorted(ends[msg.re].items()):
                log += [values.get((epoch, n)) for n in range(len(log), min(end, msg.offset))]
            if len(log) == msg.offset and None not in log:
                logs[msg.id] = log + [record[4] for record in records]
    return logs


def logs_are_sound(trace: Trace) -> Verdict:
    """Check every log that a read or a fetch response shows. It has each producer's records once
    and in order. What counts as committed has reached every later ISR that the controller chooses,
    even one that the leader has not heard of yet."""
    logs = _leader_logs(trace)
    writes: dict[int, Any] = {}
    numbers: dict[Any, tuple[str, int]] = {}  # by value: its producer and sequence number
    had: dict[str, set[Any]] = defaultdict(set)
    committed: dict[Any, tuple[str, str]] = {}  # by value: the verdict's name, and the evidence
    longest: list[Any] = []  # of the committed parts of all logs
    isr: tuple[str, ...] = ()
    for sent, time, cause, msg in steps(trace, "role", "produce", "records", "ok"):
        log, length, name, did = [], 0, SHOWN, ""
        if not sent:
            if msg.kind == "records":
                for broker in (msg.src, msg.dst):
                    had[broker].update(record[4] for record in msg.body.get("records", ()))
            continue
        if msg.kind == "produce":
            writes[msg.id], numbers[msg.value] = msg.value, (msg.src, msg.sequence)
            continue
        if msg.kind == "role":
            isr = msg.isr if len(msg.isr) >= MIN else isr
        elif msg.kind == "records":
            log, length = logs.get(msg.id, []), msg.body.get("high_watermark", 0)
            did = "sent a high watermark above"
        elif msg.re in writes:
            name, did = ACKNOWLEDGED, "acknowledged"
        else:
            log = list(msg.body.get("value") or ())
            length, did = len(log), "showed a reader"

        newest: dict[str, int] = {}
        for value in (value for value in log if value in numbers):
            producer, sequence = numbers[value]
            if sequence != newest.get(producer, 0) + 1:
                said = f"at {time:,.0f} ms, {msg.src}'s log had {value} after "
                said += f"{newest.get(producer, 0)} of {producer}'s records"
                events = appends_of(trace, value, time) or (cause,)
                return Verdict("in order", "violated", said, time, events)
            newest[producer] = sequence

        for old, new in zip(longest, log[:length], strict=False):
            if old != new:
                said = f"at {time:,.0f} ms, {msg.src} treated {new} as committed, "
                said += f"at an offset at which {old} had been committed"
                return Verdict("readers agree", "violated", said, time, (cause,))
        longest = max(longest, log[:length], key=len)

        for value in [writes[msg.re]] if name == ACKNOWLEDGED else log[:length]:
            if value not in committed:
                committed[value] = name, f"{msg.src} {did} {value} at {time:,.0f} ms"
        for broker in (broker for broker in isr if not committed.keys() <= had[broker]):
            name, said = next(why for value, why in committed.items() if value not in had[broker])
            said += f", but at {time:,.0f} ms, {broker} was in the controller's ISR without it"
            label = name.replace("safe", "committed")
            return Verdict(name, "violated", said, time, (cause,), label=label)
    return Verdict("in order", "ok", "Every log was in order, and committed records were safe.")
