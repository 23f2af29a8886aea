"""The runs of the log: each piece with what breaks without it, and the game day."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise
from math import inf
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.consumer_groups.nodes import Sink
from dsviz.concepts.producer_acks import checks
from dsviz.content._cast import Cast
from dsviz.dives.message_log import _views
from dsviz.dives.message_log.nodes import (
    BROKERS,
    CONSUMERS,
    LOG,
    PRODUCERS,
    Auditor,
    Broker,
    Consumer,
    Controller,
    Coordinator,
    Producer,
)
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import (
    Crash,
    Cut,
    DiskStall,
    Fault,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import Operation


class Done(NamedTuple):
    """An order that a consumer has done."""

    time: float
    value: str
    generation: int


def done(trace: Trace) -> list[Done]:
    """Return what the database took from consumers, in order; the same order may come again."""
    rows = trace.rows
    taken = {row.cause for row in trace if row.what == "state" and "applied" in row.data}
    given: dict[tuple[str, int], str] = {}  # by consumer and offset
    found = []
    for time, seq, what, node, src, data, _, _ in rows:
        if what != "deliver":
            continue
        if data.kind == "records" and node in CONSUMERS:
            for _, first, _ in data.found:
                given |= {(node, first + place): value for place, value in enumerate(data.values)}
        elif data.kind == "effect" and seq in taken:
            found.append(Done(time, given[src, data.offset], data.generation))
    return found


def undone(trace: Trace) -> list[Operation]:
    """Return the acknowledged orders in the log that the group has committed but not processed."""
    shown = trace.shown("coord", "offsets")
    committed = shown[-1][1].get(LOG, 0) if shown else 0
    passed = set(checks.found(trace)[:committed])
    return [op for op in _unprocessed(trace) if op.value in passed]


def _unprocessed(trace: Trace) -> list[Operation]:
    known = {one.value for one in done(trace)}
    return [op for op in stored(trace) if op.value not in known]


def stored(trace: Trace) -> list[Operation]:
    """Return the orders that were confirmed."""
    return [op for op in trace.history() if op.f == "produce" and op.status == "ok"]


def again(trace: Trace) -> list[float]:
    """Return when something was done that had been done before."""
    seen = set[str]()
    times = []
    for one in done(trace):
        if one.value in seen:
            times.append(one.time)
        seen.add(one.value)
    return times


def too_late(trace: Trace) -> list[float]:
    """Return when something was done by a consumer that had been replaced."""
    newest = 0
    times = []
    for one in done(trace):
        if one.generation < newest:
            times.append(one.time)
        newest = max(newest, one.generation)
    return times


def broken(trace: Trace) -> dict[str, list[float]]:
    """Return when each promise was broken, in ms: the lamps of the dashboard."""
    ended = {op.value: op.return_ms or 0.0 for op in trace.history() if op.f == "produce"}
    return {
        "a confirmed order stays": [ended[op.value] for op in checks.lost(trace)],
        "it is in the log once": [ended[value] for value in checks.twice(trace)],
        "somebody does it": [ended[op.value] for op in undone(trace)],
        "who is replaced does nothing": too_late(trace),
    }


_VIOLATIONS = {
    "somebody does it": "An acknowledged order was never processed. It was acknowledged",
    "who is replaced does nothing": "A zombie consumer processed an order",
}
_TAGS = {
    "somebody does it": "order never processed",
    "who is replaced does nothing": "write from a zombie consumer",
}


def _have_reused_offsets(trace: Trace, orders: Sequence[Operation]) -> bool:
    """Return whether each order's offset was processed before the order was acknowledged."""
    first = {e.data.offset: e.time for e in reversed(trace.select("deliver", kind="effect"))}
    values = checks.found(trace)
    return all(first.get(values.index(op.value), inf) < (op.return_ms or 0.0) for op in orders)


@labeled("orders are processed")
def somebody_does_it(trace: Trace) -> Verdict:
    """Judge: no confirmed order is passed over, and nobody who was replaced does any."""
    skipped = undone(trace)
    if skipped and not too_late(trace) and _have_reused_offsets(trace, skipped):
        text = (
            f"The consumers skipped order {skipped[0].value}, which has the offset of a truncated "
            "record. Ours commit only an offset, but Kafka's Java consumer also commits the leader "
            "epoch, to detect a truncation."
        )
        return Verdict("orders get done", "undecided", text)
    for promise, times in list(broken(trace).items())[2:]:
        if times:
            more = f" ({len(times)} violations in total)." if times[1:] else "."
            text = f"{_VIOLATIONS[promise]} at {times[0]:,.0f} ms{more}"
            return Verdict("orders get done", "violated", text, times[0], tag=_TAGS[promise])
    unprocessed, gone = _unprocessed(trace), checks.lost(trace)
    if waiting := [op for op in unprocessed if op not in gone]:
        more = f", along with {len(waiting) - 1:,} more" if waiting[1:] else ""
        text = f"Order {waiting[0].value} was acknowledged but has not been processed yet{more}."
        return Verdict("orders get done", "undecided", text)
    which = "order that is still in the log" if unprocessed else "order"
    return Verdict("orders get done", "ok", f"Every acknowledged {which} was processed.")


CHECKS = (*checks.CHECKS, somebody_does_it)


def _processed(trace: Trace) -> list[tuple[float, str]]:
    return [(one.time, one.value) for one in done(trace)]


def with_final_audit(scenario: Scenario) -> Scenario:
    """Return an order log whose audit waits until the system has recovered from a what-if."""
    reads = tuple(FinalRead(**vars(op)) for op in vars(scenario.nodes["audit"])["operations"])
    return Cast(__file__)(scenario.with_nodes(audit=Auditor(operations=reads)))


def log(
    name: str,
    faults: Sequence[Fault] = (),
    until: float = 2000.0,
    every: float = 20.0,
    rest: float = 2500.0,
    *,
    acks: int | str = "all",
    broker: Broker | None = None,
    consumer: Consumer | None = None,
    db: Sink | None = None,
) -> Scenario:
    """Return a log to which each producer sends a record every `every` ms until `until`. `rest` ms
    later somebody reads all of it."""
    broker = broker or Broker()
    nodes: dict[str, Node] = {}
    for number, producer in enumerate(PRODUCERS):
        times = [200 + every * i + every / 2 * number for i in range(int(until / every))]
        sent = tuple(Op("produce", "t", f"{producer}-{i}", "b1", at) for i, at in enumerate(times))
        nodes[producer] = Producer(operations=sent, acks=acks)
    nodes["audit"] = Auditor(operations=(Op("read", "t", to="b1", at=until + rest),))
    nodes |= {"ctl": Controller(min_insync=broker.min_insync), "coord": Coordinator()}
    nodes |= dict.fromkeys(BROKERS, broker)
    nodes |= dict.fromkeys(CONSUMERS, consumer or Consumer())
    nodes["db"] = db or Sink(fenced=True)
    return Scenario(name, nodes, until + rest + 100, Network(2.0), tuple(faults), CHECKS)


def everybody_but(*names: str) -> tuple[str, ...]:
    """Return all other nodes: the other side of a network partition."""
    return tuple(name for name in log("all").nodes if name not in names)


# Piece by piece: what breaks without it ---------------------------------------------------------


def leader_dies(acks: int | str = 1) -> Scenario:
    """Return a run in which followers are 100 ms behind when the leader dies."""
    return log("the leader dies", [Crash("b1", at=1500)], acks=acks, broker=Broker(lag=100.0))


def lost_answers(rebuilds: bool = True) -> Scenario:
    """Return a run in which the leader's last answers, for 200 ms, get lost. Then it dies."""
    cuts = [Cut("b1", producer, at=1300, duration=200) for producer in PRODUCERS]
    faults = [*cuts, Crash("b1", at=1500)]
    return log("the last answers get lost", faults, broker=Broker(rebuilds=rebuilds))


def two_leaders(epochs: bool = True) -> Scenario:
    """Return a run in which b1 is cut off with p1 for 2 s. Then b3 restarts, and b2 dies."""
    alone = ("b1", "p1")
    faults = (
        Partition(alone, everybody_but(*alone), at=1000, duration=2000),
        Crash("b3", at=4000),
        Restart("b3", at=4050),
        Crash("b2", at=5000),
    )
    return log("two leaders", faults, 5000, rest=3000, broker=Broker(epochs=epochs))


#: A consumer that has more to do than it can: it takes 20 orders at once.
BUSY: dict[str, Any] = {"most": 20, "work": 12.0}
IN_HAND = 1484.0  # ms: it has done 10 of them


def consumer_dies(early: bool = False) -> Scenario:
    """Return a run in which c1 dies with some orders in hand."""
    return log(
        "a consumer dies", [Crash("c1", at=IN_HAND)], 3000, consumer=Consumer(early=early, **BUSY)
    )


def consumer_sleeps(fenced: bool = True) -> Scenario:
    """Return a run in which c1 stands still for two seconds, with some orders in hand."""
    faults = [Pause("c1", at=IN_HAND, duration=2000)]
    return log(
        "a consumer sleeps",
        faults,
        3000,
        rest=3000,
        consumer=Consumer(**BUSY),
        db=Sink(fenced=fenced),
    )


# The game day -----------------------------------------------------------------------------------

#: What goes wrong, and from when until when the dashboard shows it.
INCIDENTS: dict[str, tuple[float, float, tuple[Fault, ...]]] = {
    "G1": (1500, 5500, (Crash("b1", at=2000), Restart("b1", at=4500))),
    "G2": (
        6500,
        12_500,
        (
            DiskStall("b3", at=7000, duration=4000),
            Crash("b1", at=8500),
            Restart("b1", at=10_500),
        ),
    ),
    "G3": (
        13_500,
        18_000,
        (Partition(("b2", "p1"), everybody_but("b2", "p1"), at=14_000, duration=2500),),
    ),
    "G4": (19_000, 23_500, (Pause("c1", at=20_000, duration=2500),)),
    "G5": (
        24_000,
        27_000,
        (PowerLoss(BROKERS, at=25_800), *(Restart(broker, at=26_300) for broker in BROKERS)),
    ),
}


def game_day(last: str = "G5", **options: Any) -> Scenario:
    """Return the run with all incidents up to the `last` one: 20 orders a second."""
    faults = [fault for name, one in INCIDENTS.items() if name <= last for fault in one[2]]
    day = log("game day", faults, INCIDENTS[last][1] + 1000, 100.0, 2000.0, **options)
    minimum = (options.get("broker") or Broker()).min_insync
    # The panel has room only for the comparison that decides the last incident.
    views = {
        "G2": lambda trace: _views.isr_size(trace, minimum),
        "G3": _views.truncations,
        "G4": lambda trace: _views.database(trace, again(trace)),
        "G5": _views.short_leaders,
    }
    return Cast(__file__, "day")(replace(with_final_audit(day), _views=views.get(last)))


def slow_leader() -> Scenario:
    """Return a run in which the disk of the leader takes nothing for three seconds."""
    return log("a slow leader", [DiskStall("b1", at=1000, duration=3000)], 2000, 100.0)


def to_do(trace: Trace) -> list[tuple[float, int]]:
    """Return how many orders were confirmed and not yet done, over time."""
    first: dict[str, float] = {}
    for one in done(trace):
        first.setdefault(one.value, one.time)
    changes = [(op.return_ms or 0.0, 1) for op in stored(trace)]
    changes += [(first[op.value], -1) for op in stored(trace) if op.value in first]
    points, count = [], 0
    for at, change in sorted(changes):
        count += change
        points.append((at, max(0, count)))
    return points


#: What the dashboard calls the entries of `broken`.
INVARIANTS = (
    "acked records survive", "no duplicate records", "every order is processed", "no zombie writes",
)  # fmt: skip


def dashboard(trace: Trace, incident: str) -> dict[str, Any]:
    """Return what `charts.dashboard` shows of an incident."""
    since, until, _ = INCIDENTS[incident]
    members = [(at, len(names.split())) for at, names in trace.shown("ctl", "in_sync")]
    lines = {"InSyncReplicasCount": members, "consumer lag, records": to_do(trace)}
    lamps = dict(zip(INVARIANTS, broken(trace).values(), strict=True))
    return {"since": since, "until": until, "lamps": lamps, "lines": lines}


def cost(trace: Trace, incident: str) -> str:
    """Return what an incident cost, as a sentence for the run book."""
    since, until, _ = INCIDENTS[incident]
    asked = [op for op in trace.history() if since <= (op.call_ms or 0.0) < until]
    lost = len([op for op in checks.lost(trace) if op in asked])
    slowest = max((op.return_ms or trace.duration) - (op.call_ms or 0.0) for op in asked)
    repeated = sum(since <= at < until for at in again(trace))
    outage = f"Slowest acknowledgment: {slowest:,.0f} ms."
    if incident == "G4":  # the producers do not see this outage
        times = [since, *(one.time for one in done(trace) if since <= one.time < until), until]
        gap = max(later - earlier for earlier, later in pairwise(times))
        outage = f"No order was processed for {gap:,.0f} ms."
    return f"Lost: {lost}. {outage} Reprocessed: {repeated}."
