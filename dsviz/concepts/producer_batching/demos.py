"""The runs of lesson 13, built from the notebook's classes."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import inf
from random import Random
from statistics import fmean
from typing import NamedTuple

from dsviz.check._outages import unhealed
from dsviz.check.verdict import Verdict, any_workload
from dsviz.concepts.producer_batching.cluster import Application, Broker, TimedApplication, _Crowd
from dsviz.content._cast import Cast
from dsviz.sim._figures import Figure, comparison
from dsviz.sim.faults import Crash, Fault, Pause, Restart
from dsviz.sim.latency import Constant
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Message, Trace

IN_PROCESS = {("app", "p"): 0.0, ("p", "app"): 0.0}  # a call of send() goes through no network
_named = Cast(__file__, "lesson")
_SENT = ("deliver", "drop", "flight")


def _acks(trace: Trace) -> list[tuple[float, Message]]:
    """Return each acknowledgment with the time it was sent, whether or not it arrived."""
    found = {
        event.data.id: (event.info[0] if what == "drop" else event.info, event.data)
        for what in ("deliver", "flight", "drop")
        for event in trace.select(what, kind="ack")
    }
    return [found[id] for id in sorted(found)]


class _Ack(NamedTuple):
    """A request that the broker acknowledged."""

    at: float
    batch: int
    records: Sequence[str]
    is_appended: bool  # and not taken for a retry
    # A restart empties the broker's log, and makes the producer number its batches from 0 again.
    log: int
    producer: int
    request: Event


def _acknowledged(trace: Trace) -> Iterator[_Ack]:
    requests = {event.data.id: event for event in trace.select("deliver", kind="produce")}
    starts = trace.select("start")
    for at, ack in _acks(trace):
        request = requests[ack.re]
        log = sum(one.node == request.node and one.time <= request.time for one in starts)
        producer = sum(one.node == request.peer and one.time <= request.sent_at for one in starts)
        batch, records = request.data.batch, request.data.records
        yield _Ack(at, batch, records, hasattr(ack, "offset"), log, producer, request)


def _appends(trace: Trace) -> list[_Ack]:
    return [ack for ack in _acknowledged(trace) if ack.is_appended]


def _stored_at(trace: Trace) -> list[tuple[float, str]]:
    return [(ack.at, record) for ack in _appends(trace) for record in ack.records]


def _confirmed_at(trace: Trace) -> list[tuple[float, str]]:
    callbacks = trace.select("deliver", kind="callback")
    return [(event.time, record) for event in callbacks for record in event.data.records]


def stored(trace: Trace, until: float | None = None) -> list[str]:
    """Return the records of the batches that the broker appended, in that order."""
    return [record for at, record in _stored_at(trace) if until is None or at <= until]


def _log(trace: Trace) -> list[str]:
    """Return the log at the end. The broker has no disk, so no restart undoes its crash."""
    crashes = len(trace.select("crash", node="b1"))
    return [record for ack in _appends(trace) if ack.log > crashes for record in ack.records]


def nothing_is_lost(trace: Trace) -> Verdict:
    """Check that every record that was deleted from the outbox is in the log at the end."""
    deleted: dict[str, float] = {}
    before: Sequence[str] = ()
    for at, outbox in trace.shown("app", "outbox"):
        deleted |= {record: at for record in before if record not in outbox}
        before = outbox
    deleted = {record: at for record, at in deleted.items() if record not in before}
    name, how = "no record is lost", "deleted from the outbox"
    if (verdict := _loss(trace, name, deleted, how)) is not None:
        return verdict
    log = set(_log(trace))
    for record in deleted:
        if record not in log:
            text = f"Record {record} was {how} and is {_other_copy(trace, record)}, not in the log."
            return Verdict(name, "undecided", text)
    return Verdict(name, "ok", "Every record is in the outbox or in the log.")


def _confirmed_records_kept(trace: Trace) -> Verdict:
    """Check that the log has every record whose callback has reported success."""
    name, confirmed = "no record is lost", {record: at for at, record in _confirmed_at(trace)}
    verdict = _loss(trace, name, confirmed, "confirmed to the application")
    if verdict is None:
        verdict = Verdict(name, "ok", "No confirmed record was lost.")
    return replace(verdict, label="confirmed records survive")


def _buffered_records_kept(trace: Trace) -> Verdict:
    """Check that the producer has not lost a record, for an application that keeps no copy."""
    name = "buffered records survive"
    acknowledged = {record for ack in _acknowledged(trace) for record in ack.records}
    for event in trace.select("deliver", kind="returned"):
        record, crashes = event.data.record, trace.select("crash", node="p", since=event.sent_at)
        if crashes and record not in acknowledged and not _other_copy(trace, record):
            text = f"Record {record} was lost with the producer's memory after send() had returned."
            return _lost(name, text, record, crashes[0].time, crashes[0])
    return Verdict(name, "ok", "No record was lost with the producer's memory.")


def _loss(trace: Trace, name: str, released: dict[str, float], how: str) -> Verdict | None:
    """Return a violation if a record that the application counts as stored exists nowhere."""
    log = set(_log(trace))
    lost = [record for record in released if record not in log and not _other_copy(trace, record)]
    if not lost:
        return None
    acks = {r: ack for ack in (*_acknowledged(trace), *_appends(trace)) for r in ack.records}
    # A loss in the producer comes first, because it is not due to our simplified broker.
    record = min(lost, key=lambda one: one in acks)
    at, ack, text = released[record], acks.get(record), f"Record {record} was {how}"
    if ack is None:
        text += " but never reached the log."
        # Until the producer crashes, its copy could still reach the log.
        crashes = trace.select("crash", node="p", since=at)
        event = crashes[0] if crashes else [e for e in trace if e.node and e.time <= at][-1]
    elif ack.is_appended:
        text += " and then lost with the broker's log."
        event = trace.select("crash", node="b1")[ack.log - 1]
    else:
        text += " but never appended, because the broker took its batch for a retry."
        event = ack.request
    return _lost(name, text, record, max(at, event.time), event)


def _lost(name: str, text: str, record: str, at: float, event: Event) -> Verdict:
    return Verdict(name, "violated", text, at, (event.seq,), tag=f"{record} lost", _final=True)


def _other_copy(trace: Trace, record: str) -> str:
    """Return from where a record can still reach the log, or "" if it cannot."""
    calls = [e.time for e in trace.select("deliver", kind="send") if e.data.record == record]
    is_released = any(record in e.data.records for e in trace.select(_SENT, kind="callback"))
    if calls and not is_released and not trace.select("crash", node="p", since=calls[-1]):
        return "still in the producer's memory"
    answered = {e.data.re for kind in ("ack", "error") for e in trace.select(_SENT, kind=kind)}
    for event in trace.select(("deliver", "flight"), kind="produce"):
        is_open = record in event.data.records and event.data.id not in answered
        if is_open and not trace.select("crash", node="b1", since=event.time):
            return "still in a request that the broker has to handle"
    # A trace does not show the messages that wait for a paused node.
    paused = [one.at for one in unhealed(trace) if isinstance(one, Pause) and "b1" in one.nodes]
    if paused and calls and not is_released:
        gone_at = trace.select("crash", node="p", since=calls[-1])[0].time
        if min(paused) < gone_at:
            return "perhaps in a request that waits for the paused broker"
    return ""


@any_workload
def in_order(trace: Trace) -> Verdict:
    """Check that the broker appended the batches in the order in which they were created."""
    name = "records stay in order"
    seen: dict[tuple[int, int], set[int]] = {}
    for ack in _appends(trace):
        batches = seen.setdefault((ack.log, ack.producer), set())
        if ack.batch not in batches and ack.batch < max(batches, default=0):
            text = f"Batch {ack.batch} was appended after batch {max(batches)}."
            return _wrong_append(name, text, ack, f"batch {ack.batch} out of order")
        batches.add(ack.batch)
    overtakers, log = _overtakers(trace), set[str]()
    for ack in _appends(trace):
        for record in ack.records:
            if record not in log and (newer := overtakers.get(record)) in log:
                text = f"Record {record} was appended after {newer}, although it was sent first."
                return _wrong_append(name, text, ack, f"{record} out of order")
            log.add(record)
    return Verdict(name, "ok", "The log has the records in the order they were sent.")


def _overtakers(trace: Trace) -> dict[str, str]:
    """Return, for each record whose call of send() was overtaken, a record that overtook it."""
    found: dict[str, str] = {}
    newest: Message | None = None
    for call in {e.data.id: e.data for e in trace.select("deliver", kind="send")}.values():
        if newest is not None and call.id < newest.id:
            found[call.record] = newest.record
        else:
            newest = call
    return found


def _wrong_append(name: str, text: str, ack: _Ack, tag: str) -> Verdict:
    return Verdict(name, "violated", text, ack.at, (ack.request.seq,), tag=tag)


def _limits(producer: Node, trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield how the waiting records compare with the limit that holds them back or sends them."""
    size, linger = getattr(producer, "batch_size", inf), getattr(producer, "linger_ms", inf)
    show, limit = partial(comparison, "The producer's last decision"), ("batch.size", size)
    events = [
        (e.time, e) for e in (*trace.select("start", "p"), *trace.select("deliver", "p", "send"))
    ]
    events += [(e.sent_at, e) for e in trace.select(_SENT, kind="produce")]
    waiting: dict[str, float] = {}
    for at, event in sorted(events, key=lambda pair: pair[0]):
        if event.what == "start":
            waiting.clear()
        elif event.data.kind == "send":
            waiting[event.data.record] = at
            if len(waiting) < size:
                held = "records waiting", len(waiting)
                yield at, "p", show(held, "<", limit, "not full, so it waits", "refused")
        elif arrivals := [waiting.pop(one) for one in event.data.records if one in waiting]:
            batch, age = f"batch {event.data.batch}", round(at - arrivals[0], 3)
            if len(event.data.records) >= size:
                held = f"records in {batch}", len(event.data.records)
                yield at, "p", show(held, "≥", limit, "full, so it leaves", "accepted")
            elif age >= linger:
                sides = (f"age of {batch}", f"{age:g} ms"), "≥", ("linger.ms", f"{linger:g} ms")
                yield at, "p", show(*sides, "time is up, so it leaves", "accepted")
            else:
                sides = (f"age of {batch}", f"{age:g} ms"), "<", ("linger.ms", f"{linger:g} ms")
                yield at, "p", show(*sides, "leaves early", "accepted")


def _losses(trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield the records that are gone, since no row of the picture has them any more."""
    verdict = nothing_is_lost(trace)
    if verdict.status == "violated" and verdict.at is not None:
        outboxes = [set(outbox) for at, outbox in trace.shown("app", "outbox") if at <= verdict.at]
        deleted = set().union(*outboxes) - outboxes[-1]
        missing = sorted(deleted - set(_log(trace)))
        sides = (
            ("deleted from outbox", len(deleted)),
            ">",
            (
                "reach the log" if set(missing).isdisjoint(stored(trace)) else "stay in the log",
                len(deleted) - len(missing),
            ),
        )
        outcome = f"missing: {', '.join(missing)}"
        yield verdict.at, "app", comparison("Records counted as stored", *sides, outcome, "wrong")


def _sequence_checks(trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield how the number of each answered batch compares with the one that should come next."""
    replies = {e.data.id: e for kind in ("ack", "error") for e in trace.select(_SENT, kind=kind)}
    events = [(e.time, e) for e in trace.select("start", "b1")]
    events += [(replies[id].sent_at, replies[id]) for id in sorted(replies)]
    expected = 0
    for at, event in sorted(events, key=lambda pair: pair[0]):
        if event.what == "start":
            expected = 0
            continue
        batch, show = event.data.batch, partial(comparison, "The broker's last sequence check")
        sign = ">" if batch > expected else "<" if batch < expected else "="
        sides = ("received", f"batch {batch}"), sign, ("expected", f"batch {expected}")
        if event.data.kind == "error":
            yield at, "b1", show(*sides, "rejected", "refused")
        elif not hasattr(event.data, "offset"):
            yield at, "b1", show(*sides, "acknowledged, but not appended", "accepted")
        else:
            yield at, "b1", show(*sides, "appended", "accepted" if sign == "=" else "wrong")
            expected = batch + 1


def _system(
    name: str,
    nodes: tuple[Node, Node, Node],
    until: float,
    faults: Sequence[Fault] = (),
    checks: Sequence[Callable[[Trace], Verdict]] = (),
    delay: float = 5,
) -> Scenario:
    named = dict(zip(("app", "p", "b1"), nodes, strict=True))
    network = Network(delay, by_link=IN_PROCESS)
    return _named(Scenario(name, named, until, network, tuple(faults), tuple(checks)))


def calm(producer: Node) -> Scenario:
    """Return a burst that fills one batch, and then two records that have to linger."""
    app = Application(times=(10, 15, 20, 25, 32, 42))
    made = _system("Two batches", (app, producer, Broker()), 90)
    return replace(made, _views=partial(_limits, producer))


def crash(application: type[Application], producer: Node) -> Scenario:
    """Return a run in which the process crashes with two records in the accumulator."""
    app = application(times=(10, 15, 20, 25, 50, 55))
    faults = [Crash("app", at=65), Crash("p", at=65), Restart("p", at=85), Restart("app", at=86)]
    made = _system("The process crashes", (app, producer, Broker()), 140, faults, [nothing_is_lost])
    return replace(made, _views=_losses)


def busy_broker(producer: Node) -> Scenario:
    """Return a record every 10 ms, and a broker that needs 25 ms for each request."""
    app = TimedApplication(times=tuple(range(10, 130, 10)))
    return _system("A busy broker", (app, producer, Broker(request_ms=25)), 260)


def frozen_broker(producer: Node) -> Scenario:
    """Return a record every 10 ms, and a broker that freezes for 140 ms."""
    app = Application(times=tuple(range(10, 90, 10)))
    faults = [Pause("b1", at=5, duration=140)]
    return _system("The broker freezes", (app, producer, Broker()), 210, faults)


def rejected_batch(producer: Node, broker: type[Broker]) -> Scenario:
    """Return six records, and a broker that rejects the first request."""
    nodes = Application(times=tuple(range(10, 40, 5))), producer, broker(rejects=(0,))
    made = _system("A batch is rejected", nodes, 125, checks=[in_order], delay=15)
    # The plain broker does not look at the numbers.
    return made if broker is Broker else replace(made, _views=_sequence_checks)


def shutdown(producer: Node) -> str:
    """Call `flush()` after six records, and report whether it waited for all of them."""
    app = Application(times=tuple(range(10, 40, 5)), flush_at=36)
    trace = _system("Shutdown", (app, producer, Broker(rejects=(0,))), 200).run(seed=1)
    returned = trace.select("deliver", kind="flushed")
    if not returned:
        return "flush() never returned."
    at = returned[0].time
    count = len(stored(trace, until=at))
    verdict = "It is safe to exit." if count == 6 else "Exiting now can lose records."
    return f"flush() returned at {at:g} ms, with {count} of 6 records in the log. {verdict}"


def lost_in_a_crash(application: type[Application], producer: Node) -> int:
    """Send 1,000 records per second, crash after 2,400 ms, and count those that exist nowhere."""
    # The slight stretch keeps records from arriving at the very end of a linger.
    app = application(times=tuple(1 + 1.0001 * n for n in range(2400)))
    made = _system("A crash", (app, producer, Broker()), 2500, [Crash("p", at=2401)])
    trace = replace(made, sync_ms=0.0).run(1)
    return 2400 - len({*stored(trace), *trace.shown("app", "outbox")[-1][1]})


def twenty_producers(producer: Node, rate: int) -> Scenario:
    """Return a second of records at random times, for twenty producers with one broker."""
    random, names = Random(1), tuple(f"p{n}" for n in range(1, 21))
    app = _Crowd(times=tuple(sorted(random.uniform(0, 1000) for _ in range(rate))), producers=names)
    broker = Broker(request_ms=0.45, record_ms=0.005)
    nodes = {"app": app, **dict.fromkeys(names, producer), "b1": broker}
    network = Network(0.0, by_kind=dict.fromkeys(("produce", "ack"), Constant(0.25)))
    return Scenario("Twenty producers", nodes, 1300, network)


def latency_parts(trace: Trace) -> dict[str, float]:
    """Return where the later half of the records spent their time, in ms on average."""
    called = {e.data.record: e.time for e in trace.select("deliver", kind="send")}
    left = {r: e.info for e in trace.select("deliver", kind="produce") for r in e.data.records}
    done = {r: e.time for e in trace.select("deliver", kind="callback") for r in e.data.records}
    records = list(done)[len(done) // 2 :]
    spans = {"accumulator": (called, left), "broker and network": (left, done)}
    return {
        name: round(fmean([end[r] - start[r] for r in records] or [inf]), 1)
        for name, (start, end) in spans.items()
    }


def backlog(producer: Node, broker: type[Broker]) -> Scenario:
    """Return 500 records at once, and a broker that rejects the eighth request."""
    nodes = Application(times=(1,) * 500), producer, broker(rejects=(7,), request_ms=1)
    return _system("A backlog", nodes, 1000)


def appended(trace: Trace) -> list[tuple[float, int]]:
    """Return the time and number of each batch that was added to the log."""
    return [(at, ack.batch) for at, ack in _acks(trace) if hasattr(ack, "offset")]


@any_workload
def _no_duplicates(trace: Trace) -> Verdict:
    name = "no duplicate records"
    seen: dict[tuple[int, str], _Ack] = {}
    for ack in _appends(trace):
        for record in ack.records:
            if first := seen.get((ack.log, record)):
                is_retry = first is not ack and (first.producer, first.batch) == (
                    ack.producer,
                    ack.batch,
                )
                what = f"Batch {ack.batch}" if is_retry else f"Record {record}"
                return _wrong_append(name, f"{what} was appended twice.", ack, "appended twice")
            seen[ack.log, record] = ack
    return Verdict(name, "ok", "No batch was appended twice.")


def _steady(application: type[Application], producer: Node, broker: type[Broker]) -> Scenario:
    nodes = application(times=tuple(range(10, 410, 10))), producer, broker(request_ms=14)
    return _system(
        "Steady traffic", nodes, 1500, checks=(nothing_is_lost, in_order, _no_duplicates)
    )
