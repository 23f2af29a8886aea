"""The runs of lesson 13, built from the notebook's classes."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from math import inf
from random import Random
from statistics import fmean

from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_batching.cluster import Application, Broker, TimedApplication, _Crowd
from dsviz.sim.faults import Crash, Fault, Pause, Restart
from dsviz.sim.latency import Constant
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

IN_PROCESS = {("app", "p"): 0.0, ("p", "app"): 0.0}  # a call of send() goes through no network


def _acks(trace: Trace) -> list[tuple[float, Message]]:
    """Return each acknowledgment with the time it was sent, whether or not it arrived."""
    found = {
        event.data.id: (event.info[0] if what == "drop" else event.info, event.data)
        for what in ("deliver", "flight", "drop")
        for event in trace.select(what, kind="ack")
    }
    return [found[id] for id in sorted(found)]


def stored(trace: Trace, until: float | None = None) -> list[str]:
    """Return the records of the batches that the broker acknowledged, in that order."""
    requests = {event.data.id: event.data for event in trace.select("deliver", kind="produce")}
    batches = (requests[ack.re] for at, ack in _acks(trace) if until is None or at <= until)
    return [record for batch in batches for record in batch.records]


def nothing_is_lost(trace: Trace) -> Verdict:
    """Check that every record that was deleted from the outbox is in the log at the end."""
    name, log = "no record is lost", stored(trace)
    before: Sequence[str] = ()
    for at, outbox in trace.shown("app", "outbox"):
        for record in before:
            if record not in outbox and record not in log:
                text = f"Record {record} was deleted from the outbox but never reached the log."
                return Verdict(name, "violated", text, at)
        before = outbox
    return Verdict(name, "ok", "Every record is in the outbox or in the log.")


def in_order(trace: Trace) -> Verdict:
    """Check that the broker appended the batches in the order in which they were created."""
    name, newest, seen = "records stay in order", -1, set()
    for at, ack in _acks(trace):
        batch = ack.batch
        if batch < newest and batch not in seen:
            text = f"Batch {batch} was appended after batch {newest}."
            return Verdict(name, "violated", text, at)
        newest = max(newest, batch)
        seen.add(batch)
    return Verdict(name, "ok", "The log has the records in the order they were sent.")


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
    return Scenario(name, named, until, network, tuple(faults), tuple(checks))


def calm(producer: Node) -> Scenario:
    """Return a burst that fills one batch, and then two records that have to linger."""
    app = Application(times=(10, 15, 20, 25, 32, 42))
    return _system("Two batches", (app, producer, Broker()), 90)


def crash(application: type[Application], producer: Node) -> Scenario:
    """Return a run in which the process crashes with two records in the accumulator."""
    app = application(times=(10, 15, 20, 25, 50, 55))
    faults = [Crash("app", at=65), Crash("p", at=65), Restart("p", at=85), Restart("app", at=86)]
    return _system("The process crashes", (app, producer, Broker()), 140, faults, [nothing_is_lost])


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
    return _system("A batch is rejected", nodes, 125, checks=[in_order], delay=15)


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


def _no_duplicates(trace: Trace) -> Verdict:
    name, seen = "no duplicate records", set()
    for at, batch in appended(trace):
        if batch in seen:
            return Verdict(name, "violated", f"Batch {batch} was appended twice.", at)
        seen.add(batch)
    return Verdict(name, "ok", "No batch was appended twice.")


def _steady(application: type[Application], producer: Node, broker: type[Broker]) -> Scenario:
    nodes = application(times=tuple(range(10, 410, 10))), producer, broker(request_ms=14)
    return _system(
        "Steady traffic", nodes, 1500, checks=(nothing_is_lost, in_order, _no_duplicates)
    )
