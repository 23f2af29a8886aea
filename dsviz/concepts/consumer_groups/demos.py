"""The scenarios and measurements of lesson 16, built from the notebook's classes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import pairwise
from statistics import mean
from typing import NamedTuple

from dsviz.check.verdict import Verdict, any_workload
from dsviz.concepts.consumer_groups.cluster import Database, _OffsetStore
from dsviz.content._cast import Cast
from dsviz.sim._figures import Figure, comparison
from dsviz.sim.faults import Crash, Fault, Pause
from dsviz.sim.network import Network, as_latency
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Trace
from dsviz.trace._records import records_in

_named = Cast(__file__, "billing")

Kind = type[Node]


def group(
    name: str,
    consumers: Mapping[str, Node],
    coordinator: Node,
    until: float,
    *faults: Fault,
) -> Scenario:
    """Return a run of these consumers and their coordinator, without checks."""
    return Scenario(name, {**consumers, "coord": coordinator}, until, Network(5), faults, (), 0.1)


def fixed_shares(consumer: Kind, shares: Sequence[Sequence[str]]) -> Scenario:
    """Return a run without a group, with a consumer for each share. c2 crashes at 13 seconds."""
    consumers = {f"c{n}": consumer(share=tuple(one)) for n, one in enumerate(shares, 1)}
    nodes: dict[str, Node] = {**consumers, "broker": _OffsetStore()}
    crash = Crash("c2", at=13_000)
    return _named(Scenario("Fixed shares", nodes, 26_000, Network(5), (crash,), (), 0.1))


def third_consumer(consumer: Kind, coordinator: Kind) -> Scenario:
    """Return a run in which c3 joins c1, which is fast, and c2, whose batches take 3 seconds."""
    consumers = {"c1": consumer(), "c2": consumer(record_ms=300), "c3": consumer(starts=600)}
    return _named(group("A third consumer joins", consumers, coordinator(), 6500))


def handover(consumer: Kind, coordinator: Kind) -> Scenario:
    """Return the run of `third_consumer`, with a check for repeated records."""
    return replace(third_consumer(consumer, coordinator), checks=(_no_repeats,))


def _no_repeats(trace: Trace) -> Verdict:
    name = "no order fetched twice"
    first: dict[tuple[str, int], str] = {}
    for time, consumer, partition, offset in fetched(trace):
        if earlier := first.get((partition, offset)):
            text = f"{consumer} fetched offset {offset} of {partition}, as {earlier} already had."
            return Verdict(name, "violated", text, time, tag="fetched twice")
        first[partition, offset] = consumer
    return Verdict(name, "ok", "No order was fetched twice.")


def billed(trace: Trace) -> str:
    """Return whether a run repeated or skipped any orders."""
    seen = {(one.partition, one.offset) for one in fetched(trace)}
    if any(offset and (partition, offset - 1) not in seen for partition, offset in seen):
        return "some are skipped"
    return "some are billed twice" if _repeats(trace) else "each is billed once"


@any_workload
def _offsets_never_go_back(trace: Trace) -> Verdict:
    name = "offsets never go back"
    return _no_complaint(trace, "coord", "commit", name, "No offset moved backward.")


@any_workload
def _no_zombie_writes(trace: Trace) -> Verdict:
    name = "no zombie writes"
    verdict = _no_complaint(trace, "db", "write", name, "No old owner overwrote a result.")
    # A restarted database has lost the results that it would have complained about.
    newest: dict[str, int] = {}
    for event in _accepted(trace, "write") if verdict.ok else ():
        write = event.data
        if write.generation < newest.get(write.partition, 0):
            text = (
                f"The database had lost the new owner's result for {write.partition} in a "
                f"restart, and accepted {write.src}'s write from generation {write.generation}."
            )
            return Verdict(name, "violated", text, event.time, (event.seq,))
        newest[write.partition] = write.generation
    return verdict


def _no_complaint(trace: Trace, node: str, kind: str, name: str, fine: str) -> Verdict:
    """Judge by what a node logs about a kind of message. An old owner's comes first."""
    verdict = Verdict(name, "ok", fine)
    for event in trace.select("log", node=node):
        got = [e for e in trace.select("deliver", node, kind=kind) if e.seq < event.seq]
        if not any(e.peer == got[-1].peer and e.sent_at > got[-1].sent_at for e in got):
            last = tuple(e.seq for e in got[-1:])
            return Verdict(name, "violated", f"{event.data}.", event.time, last)
        text = f"An older {kind} from {got[-1].peer} arrived after a newer one, and replaced it."
        verdict = Verdict(name, "violated", text, event.time, (got[-1].seq,))
    return verdict


def outage(
    consumer: Kind, coordinator: Kind, how: str = "crash", session_timeout_ms: float = 10_000
) -> Scenario:
    """Return a run in which c2 stops at 13 seconds. `how` is "crash", "close" or "freeze"."""
    nodes = {name: consumer(heartbeat_interval_ms=3000) for name in ("c1", "c2", "c3")}
    if how == "close":
        nodes["c2"] = consumer(heartbeat_interval_ms=3000, closes=13_000, down_ms=60_000)
    faults: dict[str, list[Fault]] = {
        "crash": [Crash("c2", at=13_000)],
        "close": [],
        "freeze": [Pause("c2", at=13_000, duration=6000)],
    }
    coord = coordinator(founders=tuple(nodes), session_timeout_ms=session_timeout_ms)
    return _named(group("A consumer stops", nodes, coord, 26_000, *faults[how]))


def backlog(consumer: Kind, coordinator: Kind, consumers: int = 1) -> Scenario:
    """Return a minute of reading one partition. An assignment takes a second to arrive."""
    one = consumer(heartbeat_interval_ms=700, shows_batch=consumers == 1)
    nodes = {f"c{n + 1}": one for n in range(consumers)}
    made = group("Slow records", nodes, coordinator(partitions=1, founders=tuple(nodes)), 60_000)
    return _named(replace(made, network=Network(5, by_kind={"assign": as_latency(1000)})))


def freeze(consumer: Kind, coordinator: Kind, database: Kind = Database) -> Scenario:
    """Return a run in which c2 freezes in the middle of a batch, for longer than its session."""
    nodes = {name: consumer(writes=True, record_ms=60) for name in ("c1", "c2")}
    pause = Pause("c2", at=1500, duration=6800)
    made = group("A consumer freezes", nodes, coordinator(partitions=2), 8500, pause)
    return Cast(__file__, "zombie")(replace(_with_database(made, database), _views=_old_writes))


def _old_writes(trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield each write from an older generation than the database has seen for its partition."""
    refused = {e.data.re for e in trace.select(("deliver", "drop", "flight"), kind="rejected")}
    newest: dict[str, int] = defaultdict(int)
    for event in trace.select("deliver", "db", "write"):
        write, seen = event.data, newest[event.data.partition]
        newest[write.partition] = max(seen, write.generation)
        if write.generation < seen:
            title = f"The generation of a write to {write.partition}"
            sides = (f"from {trace._name(write.src)}", write.generation), "<", ("newest seen", seen)
            if write.id in refused:
                yield event.time, "db", comparison(title, *sides, "rejected", "refused")
            else:
                yield event.time, "db", comparison(title, *sides, "accepted anyway", "wrong")


def _with_database(scenario: Scenario, database: Kind) -> Scenario:
    checks = (_offsets_never_go_back, _no_zombie_writes)
    return replace(scenario, nodes={**scenario.nodes, "db": database()}, checks=checks)


def redeploy(consumer: Kind, coordinator: Kind, at: float = 1500) -> Scenario:
    """Return a run in which c2, one of four consumers of 12 partitions, is down for 5 seconds."""
    nodes = {f"c{n}": consumer(heartbeat_interval_ms=3000) for n in range(1, 5)}
    nodes["c2"] = consumer(heartbeat_interval_ms=3000, closes=at)
    coord = coordinator(partitions=12, founders=tuple(nodes), session_timeout_ms=45_000)
    return _named(group("A consumer restarts", nodes, coord, 24_000))


class _Fetch(NamedTuple):
    time: float
    consumer: str
    partition: str
    offset: int


def _logged(trace: Trace, verb: str) -> Iterator[tuple[float, str, list[str]]]:
    for event in trace.select("log"):
        if event.data.startswith(verb):
            yield event.time, str(event.node), event.data.split()[1:]


def fetched(trace: Trace) -> list[_Fetch]:
    """Return every record that a consumer fetched, including repeats."""
    return [
        _Fetch(time, node, partition, offset)
        for time, node, parts in _logged(trace, "fetches")
        for partition, first, last in (part.split(":") for part in parts)
        for offset in range(int(first), int(last) + 1)
    ]


def _billed(trace: Trace) -> Iterator[tuple[float, tuple[str, int]]]:
    """Yield when each order was billed: at the end of its batch, which sends a commit."""
    commits = trace.select(("deliver", "drop", "flight"), kind="commit")
    ends: list[tuple[float, str, list[str]]] = [(e.sent_at, e.data.src, []) for e in commits]
    batches: dict[str, list[str]] = {}
    for time, consumer, parts in sorted([*ends, *_logged(trace, "fetches")]):
        for part in () if parts else batches.get(consumer, ()):
            partition, first, last = part.split(":")
            yield from ((time, (partition, n)) for n in range(int(first), int(last) + 1))
        batches[consumer] = parts


def _committed_orders(trace: Trace) -> Iterator[tuple[float, tuple[str, int]]]:
    """Yield when a commit first covered each order. It also covers those of lost commits."""
    reached: dict[str, int] = defaultdict(int)
    for event in _accepted(trace, "commit"):
        for partition, offset in event.data.offsets.items():
            yield from ((event.time, (partition, n)) for n in range(reached[partition], offset))
            reached[partition] = max(reached[partition], offset)


def _repeats(trace: Trace) -> int:
    records = [(one.partition, one.offset) for one in fetched(trace)]
    return len(records) - len(set(records))


def _accepted(trace: Trace, kind: str) -> list[Event]:
    replies = trace.select(("deliver", "drop", "flight"), kind="rejected")
    rejected = {event.data.re for event in replies}
    return [event for event in trace.select("deliver", kind=kind) if event.data.id not in rejected]


def committed(trace: Trace) -> int:
    """Return the sum of the partitions' last offsets that the coordinator did not reject."""
    offsets = {p: n for e in _accepted(trace, "commit") for p, n in e.data.offsets.items()}
    return int(sum(offsets.values()))


def stored(scenario: Scenario, partition: str) -> list[int]:
    """Return the offsets that the database has held for a partition, in order."""
    records = records_in(scenario.run(1, views=True))
    held = sorted((r.since, r.texts) for r in records if r.node == "db")
    return [int(texts[1]) for _, texts in held if texts[0] == partition]


def _longest_gap(trace: Trace, partition: str) -> tuple[float, float]:
    times = [one.time for one in fetched(trace) if one.partition == partition]
    return max(pairwise([0.0, *times, trace.duration]), key=lambda gap: gap[1] - gap[0])


def resumed(trace: Trace, partition: str) -> str:
    """Return when a partition's longest wait for a reader ended."""
    _, end = _longest_gap(trace, partition)
    return f"at {end / 1000:.0f} s" if end < trace.duration else "not in this run"


def _rebalances(trace: Trace) -> int:
    return len({e.data.generation for e in trace.select("deliver", kind="assign")} - {1})


def outage_table(scenarios: Mapping[str, Scenario]) -> str:
    """Return what each of some runs of `outage` costs."""
    lines = [f"{'':22}{'P2 unread':>10}{'rebalances':>12}{'records fetched twice':>23}"]
    for name, scenario in scenarios.items():
        trace = scenario.run(1)
        begin, end = _longest_gap(trace, "P2")
        seconds = (end - begin) / 1000
        lines.append(f"{name:22}{seconds:8.0f} s{_rebalances(trace):12}{_repeats(trace):23}")
    return "\n".join(lines)


def damage(trace: Trace) -> str:
    """Return what a zombie has overwritten."""
    offset, result = not _offsets_never_go_back(trace).ok, not _no_zombie_writes(trace).ok
    if offset == result:
        return "both" if offset else "neither"
    return "only the committed offset" if offset else "only the database"


def _owners(trace: Trace) -> dict[str, list[tuple[float, float, str]]]:
    """Return (from, to, consumer) for each period in which a consumer owned each partition."""
    changes = list(_logged(trace, "owns"))
    changes += [(event.time, str(event.node), []) for event in trace.select("crash")]
    changes += [(trace.duration, node, []) for node in trace.nodes]
    since: dict[str, dict[str, float]] = defaultdict(dict)
    spans = defaultdict(list)
    for time, node, owned in sorted(changes, key=lambda change: change[0]):
        for partition in since[node].keys() - owned:
            spans[partition].append((since[node][partition], time, node))
        since[node] = {partition: since[node].get(partition, time) for partition in owned}
    return {partition: sorted(spans[partition]) for partition in sorted(spans)}


def _downtime(trace: Trace, rebuild_ms: float) -> float:
    """Return the partition-seconds without a reader, if each new owner first rebuilds state."""
    total = 0.0
    for spans in _owners(trace).values():
        ready, _, previous = spans[0]
        total += trace.duration - ready
        for begin, end, owner in spans:
            if owner != previous:
                ready, previous = begin + rebuild_ms, owner
            total -= max(0.0, end - max(begin, ready))
    return total / 1000


def restart_downtime(consumer: Kind, coordinator: Kind) -> tuple[float, float]:
    """Return the mean partition-seconds of `redeploy`, without and with 10 s to rebuild state."""
    traces = [redeploy(consumer, coordinator, at).run(1) for at in (500, 1500, 2500)]
    return mean(_downtime(t, 0) for t in traces), mean(_downtime(t, 10_000) for t in traces)


def lower_for(one: tuple[float, float], other: tuple[float, float]) -> str:
    """Return for which consumers one result of `restart_downtime` is lower than another."""
    stateless, stateful = one[0] < other[0], one[1] < other[1]
    if stateless == stateful:
        return "both" if stateless else "neither"
    return "only stateless consumers" if stateless else "only stateful consumers"
