"""The partitions, the controller and the workload around the nodes of lab 14."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from random import Random
from typing import Any

from dsviz import views
from dsviz.concepts.topic_partitioning.lab._invariants import LOGS
from dsviz.concepts.topic_partitioning.partitioners import java
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

GROWS = {230: 2, 330: 3}  # the version that begins at each time, in ms
EVERY, WITHIN = 9, 200  # ms between records, and the deadline for processing one
HOT, WAYS = "arcade", 3
SALTED = "the hot key is salted"

#: Each key's partition in versions 1, 2 and 3. These keys avoid t1 in version 1 and t3 in 2.
PLACES = ((0, 1, 4), (2, 1, 3), (0, 2, 3), (2, 0, 4), (0, 1, 1))


def sub_key(key: str, seq: int) -> str:
    """Return the key to hash, which is salted for the hot key."""
    return f"{key}#{seq % WAYS}" if key == HOT else key


def _record_cell(key: str, seq: int) -> views.Entry:
    """Return a record as the player draws it: "42 #3" is record 3 of shop-42."""
    short = str(key).removeprefix("shop-")
    return views.Entry(f"{short} #{seq}", short)


def _entry_cell(entry: dict[str, Any]) -> views.Entry:
    if entry["what"] == "mark":
        return views.Entry(f"barrier v{entry['version']}")
    return _record_cell(entry["key"], entry["seq"])


class App(OpenLoop):
    """Hands records to the producer, and is notified when they have been processed."""

    def on_start(self) -> None:
        self.send("db", "hello")
        super().on_start()

    def on_done(self, msg: Message) -> None:
        for request, op in self.waiting.items():
            if (op.key, op.value) == (msg.key, msg.seq):
                self.answer("ok", None, request)


class Database(Node):
    """Receives the records that the consumer processes."""

    def on_start(self) -> None:
        self.clients: list[str] = []
        self.applied: list[tuple[str, int]] = []

    def data_views(self) -> list[views.View]:
        order = views.Log("Order of processing", self.applied, lambda record: _record_cell(*record))
        return [order, views.Status("database")]

    def on_hello(self, msg: Message) -> None:
        self.clients.append(msg.src)

    def on_apply(self, msg: Message) -> None:
        self.applied.append((msg.key, msg.seq))
        self.broadcast(self.clients, "done", key=msg.key, seq=msg.seq)


class Log(Node):
    """One partition. It ignores duplicate records, and serves its entries one at a time."""

    shows = ("length",)

    def on_start(self) -> None:
        self.entries: list[dict[str, Any]] = []
        self.known: set[tuple[str, int]] = set()
        self.asked: Message | None = None

    @property
    def length(self) -> int:
        return len(self.entries)

    def data_views(self) -> list[views.View]:
        legend = "color: key; 42 #3: record 3 of shop-42"
        log = views.Log("Partitions", self.entries, _entry_cell, first=0, legend=legend)
        return [log, views.Status("partition")]

    def on_produce(self, msg: Message) -> None:
        if (msg.key, msg.seq) not in self.known:
            self.known.add((msg.key, msg.seq))
            self.add(what="record", version=msg.version, key=msg.key, seq=msg.seq)

    def on_barrier(self, msg: Message) -> None:
        self.add(what="mark", version=msg.version, total=msg.total)

    def add(self, **entry: Any) -> None:
        self.entries.append(entry)
        self.give()

    def on_fetch(self, msg: Message) -> None:
        self.asked = msg
        self.give()

    def give(self) -> None:
        if self.asked is not None and self.asked.offset < self.length:
            entry = self.entries[self.asked.offset]
            self.reply(self.asked, "entry", offset=self.asked.offset, **entry)
            self.asked = None


class Topic(Node):
    """The controller: it adds partitions, and keeps sending the metadata to the producer."""

    grows = True
    shows = ("version",)

    def on_start(self) -> None:
        self.version = 1
        for at, version in GROWS.items() if self.grows else ():
            self.set_timer("grow", at, version=version)

    def data_views(self) -> views.Status:
        return views.Status("controller")

    def on_timer_grow(self, version: int) -> None:
        self.version = version
        self.on_timer_tell()

    def on_timer_tell(self) -> None:
        self.send("p", "metadata", version=self.version, partitions=LOGS[self.version])
        self.set_timer("tell", 40)


def cluster(classes: Classes, seed: int, over: float, grows: bool = True) -> Scenario:
    """Return a run with six keys, one of them hot, in which the topic grows twice."""
    until = int(max(over, max(GROWS))) + 150 if grows else 150
    random = Random(f"{seed}/keys")
    keys = [shop_key(random, places) for places in PLACES] + [HOT, HOT]
    count = dict.fromkeys(keys, 0)
    writes = []
    for turn, at in enumerate(range(40, until, EVERY)):
        if turn % len(keys) == 0:
            random.shuffle(keys)
        key = keys[turn % len(keys)]
        count[key] += 1
        writes.append(Op("write", key, count[key], "p", at))
    nodes = {
        "app": App(operations=tuple(writes), timeout=5000.0),
        "p": classes["Producer"](),
        "c": classes["Consumer"](),
        "ctl": Topic(grows=grows),
        "db": Database(),
    } | {f"t{log}": Log() for log in range(max(LOGS.values()))}
    return Scenario("a topic that grows", nodes, until + WITHIN + 20, Network(2.0))


def odd_keys(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a short run with keys of every length up to 12, some of them not ASCII."""
    random = Random(f"{seed}/odd keys")
    keys = ["".join(random.choices("abcxyz-é店", k=length)) for length in range(1, 13)]
    keys.append(f"{HOT}-2")  # not the hot key
    writes = [Op("write", key, 1, "p", 10 + EVERY * turn) for turn, key in enumerate(keys)]
    made = cluster(classes, seed, over, grows=False)
    return replace(made, nodes={**made.nodes, "app": App(operations=tuple(writes), timeout=5000.0)})


def shop_key(random: Random, places: tuple[int, ...]) -> str:
    """Return a key that hashes to these partitions in versions 1, 2 and 3."""
    while True:
        key = f"shop-{random.randrange(10_000)}"
        if _places_of(key) == places:
            return key


@cache
def _places_of(key: str) -> tuple[int, ...]:
    return tuple(java(key, logs) for logs in LOGS.values())


class Takes(Node):
    """A consumer that holds back records until it has read their barriers. It never crashes."""

    def on_start(self) -> None:
        self.offsets = [0] * max(LOGS.values())
        self.next: dict[int, Message] = {}
        self.marks: dict[int, set[int]] = {}
        self.totals: dict[int, int] = {}
        for log in range(len(self.offsets)):
            self.send(f"t{log}", "fetch", offset=0)

    def data_views(self) -> list[views.View]:
        offsets = [
            views.Position("Partitions", f"t{log}", "consumer offset", offset)
            for log, offset in enumerate(self.offsets)
        ]
        return [*offsets, views.Status("consumer")]

    def on_entry(self, msg: Message) -> None:
        log = int(msg.src[1:])
        if msg.offset == self.offsets[log]:
            self.next[log] = msg
            while any(self.take(log) for log in [*self.next]):
                pass

    def take(self, log: int) -> bool:
        entry = self.next[log]
        if entry.what == "mark":
            self.marks.setdefault(entry.version, set()).add(log)
            self.totals[entry.version] = entry.total
        elif self.may_process(entry.version):
            self.send("db", "apply", key=entry.key, seq=entry.seq)
        else:
            return False
        del self.next[log]
        self.offsets[log] += 1
        self.send(f"t{log}", "fetch", offset=self.offsets[log])
        return True

    def may_process(self, version: int) -> bool:
        reached = len(self.marks.get(version, ()))
        return version == 1 or reached == self.totals.get(version, -1)
