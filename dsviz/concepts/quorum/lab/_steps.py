"""The check of each step of lab 04. A client's request reaches the replicas after 10 ms."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from dsviz.concepts.quorum.lab import _step_properties as holds
from dsviz.concepts.quorum.lab._cluster import HOP, Work, between, cluster, only, read, replicas
from dsviz.concepts.quorum.lab._directed import SLOW_SYNC
from dsviz.concepts.quorum.lab._invariants import durable_on_a_majority
from dsviz.concepts.quorum.lab._search_properties import IDLE, retries_stop
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.lab import Check, Classes, Property
from dsviz.grading.properties import linearizable, no_errors
from dsviz.sim.faults import (
    ClockSkew,
    Crash,
    Cut,
    Delay,
    Duplicate,
    Fault,
    Partition,
    PowerLoss,
    Restart,
)
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

_TEXT = feedback_text(__file__)

#: When to send a message, to whom, its kind, and its fields.
Line = tuple[float, str, str, dict[str, Any]]


class Tester(Node):
    """Sends scripted messages to replicas, in place of a coordinator."""

    role = "tester"
    script: Sequence[Line] = ()

    def on_start(self) -> None:
        for line, (at, *_) in enumerate(self.script):
            self.set_timer("next", at, line=line)

    def on_timer_next(self, line: int) -> None:
        _, to, kind, fields = self.script[line]
        self.send(to, kind, op=line + 1, **fields)

    def on_stored(self, msg: Message) -> None:
        pass

    def on_value(self, msg: Message) -> None:
        pass


@dataclass(frozen=True)
class Run:
    """A short run with `n` replicas, or with a single one if there are no clients."""

    name: str
    duration: float
    work: Work
    faults: Sequence[Fault] = ()
    script: Sequence[Line] = ()
    n: int = 3
    sync_ms: float = 1.0

    def scenario(self, classes: Classes, seed: int = 0, over: float = 0.0) -> Scenario:
        """Return the run with the learner's classes in it. It is the same for every seed."""
        tester = {"tester": Tester(script=tuple(self.script))} if self.script else {}
        if not self.work:
            nodes = {**tester, "r1": classes["Replica"]()}
            return Scenario(self.name, nodes, self.duration, Network(HOP), tuple(self.faults))
        made = cluster(classes, self.name, self.n, self.work, self.faults, sync_ms=self.sync_ms)
        return replace(made, nodes={**made.nodes, **tester}, duration=self.duration)

    def situation(self, setting: Setting, advice: str) -> Situation:
        """Return the run as a situation of a step."""
        own = replace(setting, cluster=self.scenario)
        return Situation(self.name, advice, lambda at: self.faults, setting=own)


def write(value: str, to: str, at: float | None = None, key: str = "x") -> Op:
    """Return a client's write."""
    return Op("write", key, value, to, at)


def _store(at: float, to: str, version: tuple[int, int], value: str, key: str = "x") -> Line:
    return at, to, "store", {"key": key, "version": version, "value": value}


def _fetch(at: float, key: str = "x") -> Line:
    return at, "r1", "fetch", {"key": key}


def _lost(source: str, targets: Iterable[str], at: float, ms: float | None = None) -> list[Fault]:
    return [Cut(source, target, at=at, duration=ms) for target in targets]


def _slower(source: str, delays: dict[str, float]) -> list[Fault]:
    return [Delay(ms, source, target) for target, ms in delays.items()]


def _step(
    id: str, classes: Sequence[str], properties: Sequence[Property], advice: str, *runs: Run
) -> Check:
    """`classes` are the step's replica and, if it needs one, its coordinator."""
    names = dict(zip(("Replica", "Coordinator"), classes, strict=False))
    setting = Setting(runs[0].scenario, (no_errors, *properties), tuple(names))
    return step(id, setting, names, *(run.situation(setting, advice) for run in runs))


LATE_STORE = Run(
    _TEXT.name("older-version-arrives-late"),
    80,
    {},
    script=(_fetch(2), _store(20, "r1", (2, 0), "w2"), _store(40, "r1", (1, 0), "w1"), _fetch(60)),
)
TWO_KEYS = Run(
    _TEXT.name("two-keys"),
    200,
    {},
    script=(
        _store(2, "r1", (3, 5), "pear"),
        _fetch(20, "y"),
        _store(40, "r1", (1, 9), "fig", "y"),
        _store(60, "r1", (3, 7), "apple"),
        _store(80, "r1", (3, 7), "apple"),
        _store(100, "r1", (3, 6), "plum"),
        _fetch(120),
        _fetch(140, "y"),
        _store(160, "r1", (4, 1), "kiwi"),
        _fetch(180),
    ),
)


def _stale_replica(fresh: str, *faults: Fault, name: str, n: int = 3) -> Run:
    """Only `fresh` has w2. The replicas' replies arrive in the order of their names."""
    script = [
        _store(2, r, *(((2, 0), "w2") if r == fresh else ((1, 0), "w1"))) for r in replicas(n)
    ]
    delays = _slower("k1", {r: 6.0 * i for i, r in enumerate(replicas(n)) if i})
    duration = 50 + 14 * n
    return Run(name, duration, {"c1": [read("k1", 15)]}, (*delays, *faults), script, n)


READS = (
    _stale_replica("r2", name=_TEXT.name("fastest-replica-stale")),
    _stale_replica("r1", name=_TEXT.name("second-replica-stale")),
    _stale_replica("r3", name=_TEXT.name("three-of-five-replicas-needed"), n=5),
    _stale_replica("r2", Duplicate(1.0, "r1", "k1"), name=_TEXT.name("reply-arrives-twice")),
    _stale_replica("r3", Crash("r1", at=12), name=_TEXT.name("one-down")),
    Run(
        _TEXT.name("equal-counters"),
        150,
        {client: [read("k1", 15, key)] for client, key in (("c1", "x"), ("c2", "y"), ("c3", "z"))},
        _slower("k1", {"r2": 4, "r3": 8}),
        (
            _store(2, "r1", (3, 5), "pear"),
            _store(2, "r2", (3, 7), "apple"),
            _store(2, "r1", (2, 1), "fig", "y"),
            _store(2, "r2", (1, 9), "plum", "y"),
        ),
    ),
)

IN_TURN = Run(
    _TEXT.name("in-turn"),
    150,
    {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k2", 45), read("k1", 90)]},
)
MANY_WRITES = Run(
    _TEXT.name("many-writes"),
    300,
    {
        "c1": [write("plum", "k1", 0), write("pear", "k1", 50), write("fig", "k1", 100)],
        "c2": [write("kiwi", "k1", 0, "y"), write("apple", "k2", 150), read("k1", 200)],
        "c3": [read("k2", 200, "y")],
    },
    (ClockSkew("k2", -10_000.0),),
)


def _slow_stores(n: int, *faults: Fault, name: str) -> Run:
    """The write reaches one replica fewer than a majority at once, and the others 60 ms later."""
    slow = replicas(n)[n // 2 :]
    delays = [Delay(60.0, "k1", r, at=12) for r in slow]
    work = {"c1": [write("w1", "k1", 0)], "c2": [read("k2", 40)]}
    return Run(name, 120, work, (*delays, *only("k2", slow, n), *faults), n=n)


ONE_DOWN = Run(
    _TEXT.name("one-down"),
    150,
    {"c1": [write("w1", "k1", 0), read("k1", 60)]},
    (Crash("r1", at=1),),
)
WRITES = (
    _slow_stores(3, name=_TEXT.name("slow-write-of-three")),
    _slow_stores(5, name=_TEXT.name("slow-write-of-five")),
    _slow_stores(3, Duplicate(1.0, "r1", "k1"), name=_TEXT.name("acknowledgment-arrives-twice")),
    Run(
        _TEXT.name("late-acknowledgment"),
        200,
        {"c1": [write("w1", "k1", 0), write("w2", "k1", 40)]},
        (
            Delay(50.0, "r3", "k1", at=18, duration=10),
            *(Delay(60.0, "k1", r, at=52) for r in ("r2", "r3")),
        ),
    ),
    ONE_DOWN,
    MANY_WRITES,
)

OVERTAKEN = Run(
    _TEXT.name("overtaken"),
    250,
    {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k2", 5), write("w3", "k2", 120)]},
    tuple(Delay(40.0, "k1", r, duration=8) for r in replicas(3)),
)
RACES = (
    Run(
        _TEXT.name("two-writes-at-once"),
        170,
        {
            "c1": [write("w1", "k1", 0), read("k1", 70)],
            "c2": [write("w2", "k2", 2), read("k2", 115)],
        },
        (*only("k1", ("r1", "r2"), 3), *only("k2", ("r2", "r3"), 3), Delay(3.0, "r2", "k2")),
    ),
    Run(
        _TEXT.name("concurrent-writes"),
        150,
        {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k1", 0)]},
    ),
    Run(
        _TEXT.name("simultaneous-versions"),
        150,
        {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k2", 0)]},
    ),
    Run(
        _TEXT.name("coordinator-restarts-during-write"),
        150,
        {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k1", 60)]},
        (*_lost("k1", replicas(3), 12, 30), PowerLoss(("k1",), at=30), Restart("k1", at=45)),
    ),
)


def _partial_write(n: int) -> Run:
    """w2 reaches one replica fewer than a majority. Then two clients read, from two sets."""
    near, far = replicas(n)[: n // 2 + 1], replicas(n)[n // 2 :]
    work = {
        "c1": [write("w1", "k1", 0), write("w2", "k1", 40)],
        "c2": [read("k2", 80)],
        "c3": [read("k3", 125)],
    }
    faults = (*_lost("k1", far, 52), Crash("k1", at=63), *only("k2", near, n), *only("k3", far, n))
    return Run(f"a write reaches {n // 2} of {n} replicas", 180, work, faults, n=n)


UNWRITTEN = Run(_TEXT.name("unwritten"), 80, {"c1": [read("k1", 0)]})

_ONE_WRITE = {"c1": [write("w1", "k1", 0)]}
LOSSES = (
    Run(_TEXT.name("two-fetch-messages-lost"), 180, _ONE_WRITE, _lost("k1", ("r2", "r3"), 0, 30)),
    Run(_TEXT.name("two-store-messages-lost"), 180, _ONE_WRITE, _lost("k1", ("r2", "r3"), 12, 30)),
    Run(
        _TEXT.name("loss-in-both-phases"),
        400,
        {"c1": [write("w1", "k1", 0)], "c2": [read("k1", 2)]},
        (*_lost("k1", replicas(3), 0, 30), *_lost("k1", replicas(3), 62, 70)),
    ),
    Run(
        _TEXT.name("all-replicas-unreachable"),
        890,
        _ONE_WRITE,
        (Partition(("k1",), replicas(3), at=0, duration=700),),
    ),
    Run(
        _TEXT.name("lost-acks-and-duplicates"),
        300,
        _ONE_WRITE,
        (
            *(Cut(r, "k1", at=18, duration=120) for r in ("r2", "r3")),
            *between(Duplicate, 1.0, ("k1",), 3),
        ),
    ),
    Run(
        _TEXT.name("nothing-left-to-retry"),
        IDLE + 400,
        {"c1": [write("w1", "k1", 0), read("k1", 50)]},
    ),
)


def _blackout(at: float) -> tuple[Fault, ...]:
    return (PowerLoss(replicas(3), at=at), *(Restart(r, at=at + 10) for r in replicas(3)))


OUTAGES = (
    Run(
        _TEXT.name("power-everywhere"),
        130,
        {"c1": [write("w1", "k1", 0), read("k1", 70)]},
        _blackout(45),
    ),
    Run(
        _TEXT.name("two-power-failures"),
        800,
        {
            "c1": [write("w1", "k1", 30), write("w2", "k1", 250), read("k1", 560)],
            "c2": [write("w3", "k1", 30, "y"), read("k1", 560, "y")],
        },
        (*_blackout(200), *_blackout(500)),
        sync_ms=SLOW_SYNC,
    ),
    Run(
        _TEXT.name("older-version-arrives-late"),
        260,
        {"c1": [write("w1", "k1", 0)], "c2": [write("w2", "k2", 40), read("k3", 150)]},
        (
            Delay(80.0, "k1", "r3", at=12),
            *only("k2", ("r2", "r3"), 3),
            *only("k3", ("r1", "r3"), 3),
            *_blackout(120),
        ),
    ),
    UNWRITTEN,
)
CRASH_IN_SYNC = Run(
    _TEXT.name("crash-in-sync"),
    300,
    {"c1": [write("w1", "k1", 30)], "c2": [read("k2", 170)]},
    (
        *only("k1", ("r1", "r2"), 3),
        *only("k2", ("r1", "r3"), 3),
        Crash("r1", at=60),
        Restart("r1", at=68),
        PowerLoss(("r1",), at=135),
        Restart("r1", at=143),
    ),
    sync_ms=SLOW_SYNC,
)

_ANSWERED = holds.requests_are_answered
_CONFIRMED = (linearizable, holds.values_are_confirmed, holds.versions_are_unique)
_DURABLE = (linearizable, durable_on_a_majority, holds.retries_get_through)

CHECKS = (
    _step(
        "store",
        ("MemoryReplica",),
        (holds.replica_keeps_the_highest, holds.replicas_reply),
        _TEXT.hint("step-store"),
        LATE_STORE,
        TWO_KEYS,
    ),
    _step(
        "fetch",
        ("MemoryReplica", "Reader"),
        (holds.reads_take_the_highest, _ANSWERED),
        _TEXT.hint("step-fetch"),
        *READS,
    ),
    _step(
        "version",
        ("MemoryReplica", "Writer"),
        (holds.writes_go_higher, linearizable, _ANSWERED),
        _TEXT.hint("step-version"),
        IN_TURN,
        MANY_WRITES,
    ),
    _step(
        "majority",
        ("MemoryReplica", "QuorumWriter"),
        (linearizable, holds.writes_are_confirmed, _ANSWERED),
        _TEXT.hint("step-majority"),
        *WRITES,
    ),
    _step(
        "unique",
        ("MemoryReplica", "UniqueWriter"),
        (linearizable, holds.versions_are_unique, _ANSWERED),
        _TEXT.hint("step-unique"),
        *RACES,
    ),
    _step(
        "unique",
        ("MemoryReplica", "UniqueWriter"),
        (holds.writes_go_higher, linearizable, _ANSWERED),
        _TEXT.hint("counter-above-highest"),
        MANY_WRITES,
        OVERTAKEN,
    ),
    _step(
        "repair",
        ("MemoryReplica", "RepairingCoordinator"),
        (*_CONFIRMED, _ANSWERED),
        _TEXT.hint("step-repair"),
        _partial_write(3),
        _partial_write(5),
        UNWRITTEN,
        ONE_DOWN,
    ),
    _step(
        "retry",
        ("MemoryReplica", "AbdCoordinator"),
        (*_CONFIRMED, holds.retries_get_through, retries_stop),
        _TEXT.hint("step-retry"),
        *LOSSES,
    ),
    _step(
        "persist",
        ("DurableReplica", "AbdCoordinator"),
        _DURABLE,
        _TEXT.hint("step-persist"),
        *OUTAGES,
    ),
    _step(
        "recover",
        ("AbdReplica", "AbdCoordinator"),
        _DURABLE,
        _TEXT.hint("sync-after-restart"),
        CRASH_IN_SYNC,
        *OUTAGES,
    ),
)
