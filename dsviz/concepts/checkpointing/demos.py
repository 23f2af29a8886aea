"""Scenarios and measurements for the classes that lesson 02 defines."""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from dataclasses import replace
from functools import partial
from math import log

from dsviz.concepts.checkpointing import _views
from dsviz.concepts.checkpointing.checks import CHECKS, counted_once, snapshot, snapshot_is_whole
from dsviz.concepts.checkpointing.cluster import INTERVAL as INTERVAL
from dsviz.concepts.checkpointing.cluster import (
    LENGTH,
    Coordinator,
    LogReader,
    Operator,
    Sink,
)
from dsviz.concepts.checkpointing.cluster import InputLog as InputLog
from dsviz.concepts.checkpointing.cluster import Payer as Payer
from dsviz.concepts.checkpointing.cluster import Worker as Worker
from dsviz.content._cast import Cast
from dsviz.sim.faults import Crash, Fault, PowerLoss, Restart
from dsviz.sim.latency import Constant
from dsviz.sim.network import Network
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

WIRE = 5.0  # ms

SYNC = 50.0  # ms that a disk takes; a file is replaced in two steps, and takes two of them

S = 1000.0  # ms
_COUNTER, _PIPELINE = Cast(__file__, "counter"), Cast(__file__, "pipeline")
_UNNAMED = Cast(__file__)


def power(at: float, down: float = 500.0, torn: bool = False) -> tuple[Fault, Fault]:
    """Return a power loss of the sink, and its restart `down` ms later."""
    return PowerLoss("sink", at=at, torn=torn), Restart("sink", at=at + down)


def goes_on_from(trace: Trace) -> int:
    """Return the record from which the sink goes on after its last start."""
    started = trace.select("start", node="sink")[-1].time
    first: int = next(offset for at, offset in trace.shown("sink", "offset") if at >= started)
    return first


def total(trace: Trace) -> int:
    """Return what the sink has counted in the end."""
    count: int = trace.shown("sink", "count")[-1][1]
    return count


def _processed(trace: Trace) -> Iterator[tuple[float, Hashable]]:
    """Yield (ms, record) for the work of a what-if."""
    if "count" in trace.nodes:  # the pipeline's records have no offsets, so replays do not show
        seen: set[tuple[str, int]] = set()
        kept = trace.shown("sink", "counts")[-1][1]  # a recovery can undo work
        for at, counts in trace.shown("sink", "counts"):
            records = {
                (w, n) for w, count in counts.items() for n in range(min(count, kept.get(w, 0)))
            }
            # A count beyond the log's length is a repeat.
            yield from ((at, (word, n % LENGTH)) for word, n in sorted(records - seen))
            seen |= records
        return
    before = began = None
    node = "job" if "job" in trace.nodes else "sink"
    for event in trace.select(("state", "write", "crash"), node=node):
        if event.what == "write":
            began = began or (event.time if node == "job" else None)
        elif event.what == "crash":
            if began is not None and before is not None:  # during the checkpoint after this record
                yield began, before
            before = began = None  # loading a checkpoint moves the offset too
        elif "offset" in event.data:
            if before is not None:
                yield event.time, before
            before, began = event.data["offset"], None


def power_loss(worker: Worker, at: float, rate: float = 10, torn: bool = False) -> Scenario:
    """Return a run with `rate` records a second, in which the worker is down for 500 ms.

    The log holds 20 seconds of records, or enough to go on for five seconds after the fault.
    """
    length = round(rate * max(20, at // 1000 + 5))
    made = _counting(worker, length, rate, power(at, torn=torn), drawn=False)
    return replace(made, _views=partial(_views.records_read, length=length))


def _counting(
    worker: Worker, length: int, rate: float, faults: tuple[Fault, ...] = (), drawn: bool = True
) -> Scenario:
    both = {"src": InputLog(length=length, every=S / rate, drawn=drawn), "sink": worker}
    duration = length * S / rate + 2500
    return _COUNTER(Scenario("Word count", both, duration, Network(WIRE), faults, CHECKS, SYNC))


def bank(
    account: type[Payer], a_saves: float, b_saves: float = 0.0, b_pays: bool = False
) -> Scenario:
    """Return a run in which A pays B $20 at 520 ms. With `b_pays`, B pays A $30 at 550 ms."""
    # Payments in both directions would cross the labels of the timelines, so they get tables.
    views = _views.total if b_pays else _views.timelines
    accounts = {
        "A": account(pays=((520, "B", 20),), saves=float(a_saves), drawn=b_pays),
        "B": account(pays=((550, "A", 30),) if b_pays else (), saves=float(b_saves), drawn=b_pays),
    }
    made = Scenario("Two accounts", accounts, 1100, Network(100.0), (), (snapshot_is_whole,))
    return _UNNAMED(replace(made, _views=views))


def snapshot_total(trace: Trace) -> int:
    """Return how much money the snapshot holds."""
    return sum(amount for _, amount in snapshot(trace).values())


def interrupted(worker: Worker) -> Scenario:
    """Return 34 seconds of a batch job, with a power loss at 19.5 s."""
    return _batch("One failure", worker, [19_500], 34_000)


def _batch(name: str, worker: Worker, failures: list[float], duration: float) -> Scenario:
    """Return a run in which a restart takes 2 s, and the two syncs of a checkpoint take 1 s."""
    faults = [
        f for at in failures for f in (PowerLoss("job", at=at), Restart("job", at=at + 2 * S))
    ]
    return _UNNAMED(Scenario(name, {"job": worker}, duration, Network(), tuple(faults), (), S / 2))


def time_spent(worker: Worker) -> dict[str, int]:
    """Return the percent of 10,000 seconds with 100 failures that a batch job spends on what."""
    count, seconds = 100, 10_000
    # Evenly spaced quantiles of the exponential distribution keep so short a run typical.
    uptimes = [-log((n + 0.5) / count) for n in range(count)]
    scale = (seconds - 2 * count) / sum(uptimes)
    failures = [(scale * sum(uptimes[: n + 1]) + 2 * n) * S for n in range(count)]
    trace = _batch("Many failures", worker, failures, seconds * S + 1).run(1)
    work, saving = trace.shown("job", "offset")[-1][1], len(trace.select("synced")) / 2
    lost = seconds - work - saving - 2 * count
    spent = {"work": work, "checkpoints": saving, "lost": lost, "restarts": 2 * count}
    return {what: round(100 * time / seconds) for what, time in spent.items()}


def job(source: type[LogReader], counter: Operator, crash_at: float | None = None) -> Scenario:
    """Return the job, in which the channel from s2 is slow and the counter may crash."""
    nodes = {
        "coord": Coordinator(),
        "s1": source(word="cat"),
        "s2": source(word="dog"),
        "count": counter,
        "sink": Sink(),
    }
    network = Network(20.0, by_link={("s2", "count"): Constant(140.0)})
    if crash_at is None:
        return _PIPELINE(Scenario("Word count", nodes, 520, network, (), (counted_once,), 1.0))
    faults = (Crash("count", at=crash_at), Restart("count", at=crash_at + 50))
    return _PIPELINE(
        Scenario("Word count with a crash", nodes, 1000, network, faults, (counted_once,), 1.0)
    )
