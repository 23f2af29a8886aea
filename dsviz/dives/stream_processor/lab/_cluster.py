"""The nodes around the learner's workers and coordinator in lab D, and their scenarios."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from random import Random
from typing import Any

from dsviz.errors import DsvizError
from dsviz.grading.lab import Classes
from dsviz.sim.latency import Constant
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import Table, View

SOURCES, WORKERS = ("s1", "s2"), ("w1", "w2")
CARDS = {"c1": "w1", "c2": "w2", "c3": "w1", "c4": "w2"}  # which worker counts which card
LIMIT = 250  # the transaction timeout, in ms
WITHIN = 400  # ms from the last fault until every payment is counted
PAYMENTS_END = 2000  # ms

Payment = tuple[float, str, str]  # when it came (ms), its name, the card
Written = tuple[float, Sequence[tuple[str, str, int]]]  # when (ms), and the results


@cache
def payments(source: str, seed: int, until: int = PAYMENTS_END) -> tuple[Payment, ...]:
    """Return what comes to a source: a payment each 8 ms."""
    draw, cards, first = Random(f"{seed}/{source}"), [*CARDS], SOURCES.index(source)
    return tuple(
        (4.0 * i + 1, f"p{i}", draw.choice(cards)) for i in range(first + 2, until // 4, 2)
    )


class Source(Node):
    """Reads its log from a position on, and sends each worker the payments of its cards."""

    __label__ = "source"
    role = "producer"
    shows = ("epoch", "offset")
    seed = 0

    def on_start(self) -> None:
        self.epoch, self.position = 0, 0
        self.entries = payments(self.name, self.seed)

    @property
    def offset(self) -> int:
        return self.position

    def on_restore(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.epoch, self.position = msg.epoch, msg.state or 0
            self.barrier, self.place = 0, 0  # the newest barrier; how many messages were sent
            self.on_timer_read()

    def on_timer_read(self) -> None:
        self.pass_on()
        self.set_timer("read", 10)

    def on_trigger(self, msg: Message) -> None:
        if msg.epoch == self.epoch and msg.n > self.barrier:
            self.barrier = msg.n
            self.pass_on(msg.n)
            self.reply(msg, "snapshot", epoch=self.epoch, n=msg.n, state=self.position, tx=None)

    def pass_on(self, barrier: int | None = None) -> None:
        """Send what has come since, and behind it perhaps a barrier."""
        since, now = self.position, self.now
        while self.entries[self.position][0] <= now:
            self.position += 1
        new = self.entries[since : self.position]
        if new or barrier:
            for worker in WORKERS:
                mine = [(name, card) for _, name, card in new if CARDS[card] == worker]
                body = {"place": self.place, "payments": mine, "barrier": barrier}
                self.send(worker, "payments", epoch=self.epoch, **body)
            self.place += 1


class Output(Node):
    """Keeps results by transaction; readers see those that are committed."""

    __label__ = "output topic"
    role = "output"
    shows = ("visible",)

    def on_start(self) -> None:
        self.written: dict[str, Written] = dict(self.disk.read("written", default={}))
        self.committed: list[str] = list(self.disk.read("committed", default=[]))

    @property
    def visible(self) -> int:
        return sum(len(self.written[tx][1]) for tx in self.committed)

    def save(self, file: str, what: Any) -> None:
        self.disk.write(file, what)
        self.disk.sync(file)

    def on_write(self, msg: Message) -> None:
        if msg.tx not in self.written:
            self.written[msg.tx] = self.now, [self.checked(msg, line) for line in msg.results]
            self.save("written", self.written)
        self.reply(msg, "written", tx=msg.tx)

    def checked(self, msg: Message, line: Any) -> tuple[str, str, int]:
        """Return a result if it is one: readers rely on that."""
        match line:
            case (str(payment), str(card), int(number)):
                return payment, card, number
        raise DsvizError(f"{msg.src} wrote {line!r}: a result is like ('p17', 'c1', 5)")

    def on_commit(self, msg: Message) -> None:
        since, _ = self.written.get(msg.tx, (-LIMIT, []))
        if msg.tx not in self.committed and self.now >= since + LIMIT:
            self.reply(msg, "lost", tx=msg.tx)
            return
        if msg.tx not in self.committed:
            self.committed.append(msg.tx)
            self.save("committed", self.committed)
        self.reply(msg, "committed", tx=msg.tx)

    def on_read(self, msg: Message) -> None:
        self.reply(msg, "ok", value=[line for tx in self.committed for line in self.written[tx][1]])

    def data_views(self) -> list[View]:
        rows = {}
        skipped = [tx for tx in list(self.written)[:-4] if tx not in self.committed]
        for tx in (*skipped[-2:], *list(self.written)[-4:]):
            since, results = self.written[tx]
            status = "open" if self.now < since + LIMIT else "aborted"
            span = "–".join(line[0] for line in (*results[:1], *results[1:][-1:]))
            rows[tx] = span, "committed" if tx in self.committed else status
        return [Table("Latest and uncommitted transactions", rows, ("id", "payments", "status"))]


class Duty(Node):
    """Is told of results that are missing for good."""

    __label__ = "engineer"
    role = "reader"

    def on_missing(self, msg: Message) -> None:
        """Somebody will have to look."""


class Steady(Node):
    """The coordinator for the workers' steps. It never fails, so it never reads what it saves."""

    __label__ = "coordinator"
    role = "coordinator"
    shows = ("epoch", "completed")

    def on_start(self) -> None:
        self.epoch, self.complete, self.open = 0, 0, list[str]()
        self.states: dict[str, Any] = {}
        self.restore()
        self.on_timer_tick()

    @property
    def completed(self) -> int:
        return self.complete

    def restore(self) -> None:
        self.epoch, self.since, self.came = self.epoch + 1, self.now, dict[str, Message]()
        for name in (*SOURCES, *WORKERS):
            self.send(name, "restore", epoch=self.epoch, state=self.states.get(name))

    def on_timer_tick(self) -> None:
        if self.now >= self.since + 100:
            self.restore()
        elif self.now >= self.since + 40:
            self.broadcast(SOURCES, "trigger", epoch=self.epoch, n=self.complete + 1)
        for tx in self.open:
            self.send("out", "commit", tx=tx)
        self.set_timer("tick", 10)

    def on_snapshot(self, msg: Message) -> None:
        if (msg.epoch, msg.n) == (self.epoch, self.complete + 1):
            self.came[msg.src] = msg
        if len(self.came) == 4:
            self.complete, self.since = self.complete + 1, self.now
            self.states = {name: part.state for name, part in self.came.items()}
            self.open += [part.tx for part in self.came.values() if part.tx]
            self.came = {}
            self.disk.write("state", (self.epoch, self.complete, self.states, self.open))
            self.disk.sync("state")

    def on_committed(self, msg: Message) -> None:
        self.open = [tx for tx in self.open if tx != msg.tx]

    def on_lost(self, msg: Message) -> None:
        if msg.tx in self.open:
            self.open.remove(msg.tx)
            self.send("oncall", "missing", tx=msg.tx)


class TriggerOnly(Node):
    """The coordinator for the first step. It triggers checkpoints without waiting for them."""

    __label__ = "coordinator"
    role = "coordinator"

    def on_start(self) -> None:
        self.broadcast((*SOURCES, *WORKERS), "restore", epoch=1, state=None)
        self.set_timer("trigger", 40, n=1)

    def on_timer_trigger(self, n: int) -> None:
        self.broadcast(SOURCES, "trigger", epoch=1, n=n)
        self.set_timer("trigger", 60, n=n + 1)

    def on_snapshot(self, msg: Message) -> None:
        """Ignore it."""


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two sources, two workers, the output log and its reader."""
    until = int(over) + WITHIN
    looks = tuple(Op("read", "out", to="out", at=at) for at in (*range(100, until, 50), until))
    nodes: dict[str, Node] = {name: Source(seed=seed) for name in SOURCES}
    nodes |= dict.fromkeys(WORKERS, classes["Worker"]())
    nodes |= {"ctl": classes["Coordinator"](), "out": Output(), "oncall": Duty()}
    nodes["reader"] = OpenLoop(operations=looks, timeout=60.0)
    network = Network(2.0, by_kind={"written": Constant(12.0)})  # the log has replicas of its own
    return Scenario("a stream processor", nodes, until + 20, network)
