"""The scenarios and measurements of lesson 15, built from the notebook's classes."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from dsviz.check._outages import still_down, unhealed
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict, any_workload
from dsviz.concepts.offset_management import pictures
from dsviz.concepts.offset_management.cluster import (
    BaseConsumer,
    Broker,
    Coordinator,
    Database,
    _connected,
)
from dsviz.content._cast import Cast
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Trace
from dsviz.views import Table

CRASHES = Schedule(("Crash",), (1, 1), ("c",), until=0.3)
_BUSY_ARRIVALS = range(4, 4001, 4)
_ATTEMPTS = 3  # after which the lesson gives up on a record
_LISTED = 4  # of more records than this, a verdict names only the first
_named = Cast(__file__, "lesson")


def _delivered(trace: Trace, *kinds: str) -> list[tuple[float, int, int]]:
    """Return (time, event, offset) of each message of these kinds that arrived, without copies."""
    first: dict[int, tuple[float, int, int]] = {}
    for row in trace:
        if row.what == "deliver" and row.data.kind in kinds:
            first.setdefault(row.data.id, (row.time, row.seq, row.data.offset))
    return list(first.values())


def _writes(trace: Trace) -> list[tuple[float, str]]:
    return [(at, f"m{offset}") for at, _, offset in _delivered(trace, "write")]


def _names(offsets: Sequence[int]) -> str:
    if len(offsets) > _LISTED:
        return f"m{offsets[0]} and {len(offsets) - 1:,} more records"
    return ", ".join(f"m{offset}" for offset in offsets)


def _unhandled(trace: Trace, end: int) -> list[int]:
    handled = {offset for _, _, offset in _delivered(trace, "write", "dead_letter")}
    return [offset for offset in range(end) if offset not in handled]


def _unfinished(trace: Trace, end: int) -> list[int]:
    """Return the unhandled records, except those whose write was sent but has not arrived."""
    sent = {event.data.offset for event in trace.select(("drop", "flight"), kind="write")}
    return [offset for offset in _unhandled(trace, end) if offset not in sent]


def _erased(trace: Trace, node: str) -> Iterator[Event]:
    """Yield the deliveries that a node had not synced when it lost power."""
    unsynced: list[Event] = []
    failed: list[Event] = []
    for event in trace.select(("deliver", "write", "synced", "disk error", "undone"), node=node):
        if event.what == "deliver":
            delivery = event
        elif event.what == "write":
            unsynced.append(delivery)
        elif event.what == "synced":
            del unsynced[: event.data]
        elif event.what == "disk error":
            failed, unsynced = failed + unsynced[:1], unsynced[1:]
        else:
            yield from failed + unsynced
            failed, unsynced = [], []


def _missing(trace: Trace, node: str, kind: str) -> list[Event]:
    """Return the last message of each record that is neither stored nor still on its way."""
    # The consumer resends a dropped dead letter, but not a dropped write.
    gone = [*trace.select("drop", node, "write"), *_erased(trace, node)]
    erased = {event.data.id for event in gone if event.what == "deliver"}
    copies = trace.select(("deliver", "flight"), node, kind)
    kept = {event.data.offset for event in copies if event.data.id not in erased}
    last = {event.data.offset: event for event in sorted(gone, key=lambda event: event.seq)}
    return [last[offset] for offset in sorted(last.keys() - kept)]


def _moved_past(trace: Trace, offset: int) -> tuple[float, int] | None:
    """Return (time, event) since which a restart would not fetch a record again."""
    since: tuple[float, int] | None = None
    last = 0.0
    for event in trace.select("deliver"):
        if event.data.kind in ("commit", "reset"):
            last = event.time
            since = (since or (last, event.seq)) if event.data.offset > offset else None
    has_expired = trace.select("timer", node="gc", since=last)
    is_running = "c" not in still_down(trace) and _started(trace) <= last
    return since if is_running or not has_expired else None  # or else the reset policy decides


def _verdict_on_missing(trace: Trace, name: str, missing: list[Event], place: str) -> Verdict:
    """Tell the records that the group has left behind from those that a restart would repeat."""
    if not missing:
        return Verdict(name, "ok", f"Nothing that the consumer sent to {place} was lost.")
    lost = [event for event in missing if _moved_past(trace, event.data.offset)]
    first, offsets = (lost or missing)[0], [event.data.offset for event in lost or missing]
    if not (moved := _moved_past(trace, offsets[0])):
        said = f"The consumer finished {_names(offsets)}, but {place} does not have that work."
        return Verdict(name, "undecided", f"{said} A restarted consumer may still repeat it.")
    at, event = max(moved, (first.time, first.seq))
    fate = "never received"
    if first.what == "deliver":
        undone = trace.select("undone", node=first.node, since=first.time)[0]
        at, event = max(moved, (undone.time, undone.seq))
    if any(one.what == "deliver" for one in lost):
        fate = "did not keep"
    said = f"The consumer's offset moved past {_names(offsets)}, which {place} {fate},"
    said += " so that work is lost."
    cells = tuple((pictures.ROW, one) for one in offsets)
    tag = f"{_names(offsets) if len(offsets) <= 3 else f'{len(offsets)} records'} lost"
    events = tuple(sorted({first.seq, event}))
    return Verdict(name, "violated", said, at, events, entries=cells, tag=tag)


def _writes_kept(trace: Trace, name: str = "no write is lost") -> Verdict:
    """Check that the database has every record that the consumer has processed."""
    return _verdict_on_missing(trace, name, _missing(trace, "db", "write"), "the database")


def _dead_letters_kept(trace: Trace) -> Verdict:
    """Check that the broker still has every dead letter that it has acknowledged."""
    missing = _missing(trace, "b1", "dead_letter")
    return _verdict_on_missing(trace, "no dead letter is lost", missing, "the dead-letter queue")


def _passed(trace: Trace) -> str:
    """Return a sentence on the records that the consumer will skip if it resumes at its commit."""
    commits = _delivered(trace, "commit")
    if not commits:
        return ""
    left = set(_unfinished(trace, commits[-1][2]))
    if "c" not in still_down(trace):  # what it has received since it started may be in progress
        received = trace.select("deliver", kind="records", since=_started(trace))
        left -= {offset for event in received for offset in event.data.offsets}
    said = f"The last commit received, {commits[-1][2]}, is past the unprocessed"
    said += f" {_names(sorted(left))}"
    return f"{said}, and the consumer has not resumed yet." if left else ""


def _started(trace: Trace) -> float:
    return trace.select("start", node="c")[-1].time


def _skips(trace: Trace) -> Iterator[tuple[float, int, int, list[int]]]:
    """Yield (time, event, offset, skipped records) for each fetch that leaves records behind.

    A record that the consumer has received since it last started may still be in progress.
    """
    end = max((offset for _, _, offset in _delivered(trace, "fetch")), default=0)
    left, received, started = _unfinished(trace, end), set[int](), 0.0
    asked = set[int]()
    for at, event, what, node, _, msg, sent, _ in trace.rows:
        if what == "start" and node == "c":
            received, asked, started = set(), set(), at
        elif what == "deliver" and msg.kind == "records" and msg.re in asked:
            received.update(msg.offsets)
        elif what == "deliver" and msg.kind == "fetch" and sent >= started:
            asked.add(msg.id)
            gone = {n for n in left if n < msg.offset} - received
            if gone:
                left = [n for n in left if n not in gone]
                yield at, event, msg.offset, sorted(gone)


@any_workload
def nothing_is_skipped(trace: Trace) -> Verdict:
    """Check that the consumer never leaves an unprocessed record behind."""
    name = "nothing is skipped"
    for at, event, offset, gone in _skips(trace):
        said = f"The consumer continued at offset {offset}, and skipped {_names(gone)}."
        cells = tuple((pictures.ROW, one) for one in gone)
        tag = f"{_names(gone) if len(gone) <= 3 else f'{len(gone)} records'} skipped"
        return Verdict(name, "violated", said, at, (event,), entries=cells, tag=tag)
    if not (writes := _writes_kept(trace, name)).ok:
        return writes
    if said := _passed(trace):
        return Verdict(name, "undecided", said)
    return Verdict(name, "ok", "No record was skipped.")


def no_duplicates(trace: Trace) -> Verdict:
    """Check that no record is written to the database twice."""
    name, seen = "no duplicates", set[int]()
    for at, event, offset in _delivered(trace, "write"):
        if offset in seen:
            said = f"The consumer processed m{offset} twice."
            cell, tag = (("db", offset),), f"m{offset} processed twice"
            return Verdict(name, "violated", said, at, (event,), entries=cell, tag=tag)
        seen.add(offset)
    return Verdict(name, "ok", "No record was written to the database twice.")


def catches_up(trace: Trace) -> Verdict:
    """Check that every record of the backlog is processed or dead-lettered in the end."""
    name = "the consumer catches up"
    writes, left = _writes_kept(trace, name), _unfinished(trace, Broker.backlog)
    if left and (_is_blocked(trace) or not (still_down(trace) or unhealed(trace))):
        said = f"The consumer has still not processed {_names(left)}."
        return Verdict(name, "violated", said, trace.duration)
    if not writes.ok:
        return writes
    if left:
        return Verdict(name, "undecided", f"The consumer has not processed {_names(left)} yet.")
    if late := _unhandled(trace, Broker.backlog):
        return Verdict(name, "undecided", f"The database has not received {_names(late)} yet.")
    return Verdict(name, "ok", "Every record was processed or dead-lettered.")


def _is_blocked(trace: Trace) -> bool:
    """Return whether the consumer keeps trying one record, which no outage explains."""
    writes = trace.select(("deliver", "drop", "flight"), kind="write")
    since = max([_started(trace), *(event.sent_at for event in writes)])
    timers = trace.select("timer", node="c")
    return sum(event.data == "work" and event.time > since for event in timers) > _ATTEMPTS


def processed(trace: Trace) -> list[int]:
    """Return the offsets of the records that were processed, in order."""
    return [offset for _, _, offset in _delivered(trace, "write")]


def skipped(trace: Trace) -> int:
    """Return how many records the consumer has left behind unprocessed."""
    return sum(len(gone) for *_, gone in _skips(trace))


def repeated(trace: Trace) -> int:
    """Return how many writes to the database were duplicates."""
    offsets = processed(trace)
    return len(offsets) - len(set(offsets))


def peak_lag(trace: Trace) -> int:
    """Return the highest consumer lag in a run of `busy_pool`."""
    end = committed = peak = 0
    arrivals = [(float(at), -1, -1) for at in _BUSY_ARRIVALS]
    for _, _, offset in sorted(arrivals + _delivered(trace, "commit")):
        if offset < 0:
            end += 1
        else:
            committed = offset
        peak = max(peak, end - committed)
    return peak


def _lag(trace: Trace) -> Iterator[tuple[float, str, Table]]:
    """Yield the lag after each commit, in a run where no records are appended."""
    end, columns = Broker.backlog, ("log end", "− committed", "= lag")
    commits = [(one.time, one.data.offset) for one in trace.select("deliver", "gc", "commit")]
    for at, offset in [(0.0, 0), *commits]:
        yield at, "gc", Table("Consumer lag", {end: (offset, end - offset)}, columns)


def _resuming(trace: Trace) -> Iterator[tuple[float, str, Table]]:
    """Yield the expiry and the reset, which the markers show only by their absence."""
    title, columns = "Where to resume", ("", "offset")
    yield 0.0, "gc", Table(title, {"last commit": 0}, columns)
    policy = ""
    for event in trace.select(("deliver", "timer")):
        kind = event.data if event.what == "timer" else event.data.kind
        if kind == "expire":
            yield event.time, "gc", Table(title, {"last commit": "deleted"}, columns)
        elif kind == "commit":
            yield event.time, "gc", Table(title, {"last commit": event.data.offset}, columns)
        elif kind == "list_offsets":
            policy = event.data.which
        elif kind == "reset":
            yield event.time, "c", Table(title, {f"reset to {policy}": event.data.offset}, columns)


def _group(
    name: str,
    consumer: Node,
    broker: Broker,
    until: float,
    down: tuple[float, float] | None = None,
    retention: float | None = None,
    checks: tuple[Callable[[Trace], Verdict], ...] = (nothing_is_skipped, no_duplicates),
    latency: float = 5,
) -> Scenario:
    nodes = {
        "b1": broker,
        "gc": Coordinator(retention=retention),
        "c": consumer,
        "db": Database(records=broker.backlog),
    }
    faults = (Crash("c", at=down[0]), Restart("c", at=down[1])) if down else ()
    return _named(Scenario(name, nodes, until, Network(latency), faults, checks))


def calm(consumer: type[BaseConsumer]) -> Scenario:
    """Return two batches of three records, and no faults."""
    return _group("Two batches", consumer(), Broker(), 240)


def crash(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run in which the consumer crashes after the first record of its second batch."""
    return _group("A crash in the second batch", consumer(), Broker(), 340, (165, 200))


def slow_record(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run in which one poll returns all six records, m1 is slow, and c crashes."""
    slow = consumer(slow={1: 400.0})
    scenario = _group("One slow record", slow, Broker(batch_size=6), 280, (200, 230))
    return replace(scenario, _views=_lag)


def uneven(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run with two slow records and time to recover, to which a search can add a crash."""
    slow = consumer(slow={1: 100.0, 4: 70.0})
    scenario = _group("Uneven work", slow, Broker(batch_size=6), 1000)
    return replace(scenario, checks=(nothing_is_skipped,))


def long_absence(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run in which the committed offset expires while the consumer is down."""
    broker = Broker(backlog=2, arrivals=(150, 200, 250, 420))
    scenario = _group("The offset expires", consumer(), broker, 600, (100, 340), retention=200)
    return replace(scenario, _views=_resuming)


def one_at_a_time(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run in which each poll returns one record, and c crashes during the slow m2."""
    slow, broker = consumer(slow={2: 150.0}), Broker(backlog=4, batch_size=1)
    return _group(consumer.__name__, slow, broker, 480, (200, 230))


def poisoned(consumer: type[BaseConsumer]) -> Scenario:
    """Return a run in which every attempt to process m3 fails."""
    return _group("A poison message", consumer(poison=(3,)), Broker(), 400, checks=(catches_up,))


def big_batches(consumer: type[BaseConsumer]) -> Scenario:
    """Return 1,500 records in batches of 500, and a crash after 730 of them."""
    node, broker = _connected(consumer, 10), Broker(backlog=1500, batch_size=500)
    return _group("Batches of 500", node, broker, 25_000, (7308, 7400), latency=1)


def busy_pool(consumer: type[BaseConsumer]) -> Scenario:
    """Return 250 records per second for four workers, and a crash during the slow m100."""
    node = _connected(consumer, 10, workers=4, slow={100: 5000.0})
    broker = Broker(backlog=0, arrivals=_BUSY_ARRIVALS, batch_size=500)
    return _group("A busy pool", node, broker, 10_000, (3250, 3300), latency=1)


def holidays(consumer: type[BaseConsumer]) -> Scenario:
    """Return 100 records per second, an outage of 8 seconds, and offsets that are kept for 7."""
    node = _connected(consumer, 2)
    broker = Broker(backlog=0, arrivals=range(10, 13_001, 10), batch_size=500)
    return _group("The holidays", node, broker, 15_000, (3000, 11_000), 7000, latency=1)
