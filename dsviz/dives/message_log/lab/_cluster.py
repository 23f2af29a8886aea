"""The controller and the clients of lab A, and the functions that build its runs."""

from __future__ import annotations

from collections.abc import Iterable
from random import Random
from typing import Any

from dsviz.concepts.producer_acks import pictures
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import View

BROKERS: tuple[str, ...] = ("b1", "b2", "b3")
MIN, SILENT = 2, 70  # min.insync.replicas; ms without a heartbeat after which a broker is fenced
EVERY, WITHIN = 30, 300  # ms: between a producer's records, and until one is acknowledged
END = 60  # ms from the last record to the final reads


class Controller(Node):
    """Chooses the leader and the ISR. It never fails here.

    Each decision begins a new epoch. A broker that leaves an ISR which then has fewer than `MIN`
    members may still be elected, because nothing is committed while the ISR is that small.
    """

    role = "controller"
    shows = ("epoch",)

    def on_start(self) -> None:
        self.epoch, self.isr, self.may_lead = 1, BROKERS, BROKERS
        self.lives = dict.fromkeys(BROKERS, 1)
        self.heard = dict.fromkeys(BROKERS, self.now)
        self.refused_at = float("inf")  # of the last proposal in this epoch that had no effect
        self.on_timer_look()

    def on_heartbeat(self, msg: Message) -> None:
        self.heard[msg.src] = self.now
        if msg.incarnation > self.lives[msg.src]:
            self.lives[msg.src] = msg.incarnation
            self.distrust(msg.src)

    def distrust(self, broker: str) -> None:
        """A restarted broker may have lost records, so it leads only if no other one can."""
        others = tuple(one for one in self.may_lead if one != broker)
        self.may_lead = others or self.may_lead
        self.decide(one for one in self.isr if one in others)

    def on_alter_isr(self, msg: Message) -> None:
        if msg.epoch == self.epoch:
            isr = tuple(one for one in msg.isr if self.is_alive(one))
            if isr != self.isr:
                self.may_lead = (*self.may_lead, *(one for one in isr if one not in self.may_lead))
                self.decide(isr)
            elif isr != msg.isr:
                self.refused_at = self.now

    def on_timer_look(self) -> None:
        alive = [one for one in self.isr if self.is_alive(one)]
        # A leader waits for each broker that it has proposed, until the epoch ends.
        withdrawn = self.now - self.refused_at > 30
        if not alive or len(alive) < len(self.isr) or withdrawn:
            self.decide(alive)
        else:
            self.tell()
        self.set_timer("look", 30)

    def is_alive(self, broker: str) -> bool:
        return self.now - self.heard[broker] < SILENT

    def decide(self, isr: Iterable[str]) -> None:
        """Begin an epoch with this ISR. If it is empty, elect a broker with a complete log."""
        safe = [broker for broker in self.may_lead if self.is_alive(broker)]
        self.isr = tuple(isr) or tuple(safe[:1])
        if len(self.isr) >= MIN:
            self.may_lead = self.isr
        self.epoch, self.refused_at = self.epoch + 1, float("inf")
        self.tell()

    def tell(self) -> None:
        self.broadcast(BROKERS, "role", epoch=self.epoch, isr=self.isr, incarnations=self.lives)

    def data_views(self) -> list[View]:
        return pictures.controller(self.isr[0] if self.isr else "", self.isr)


class Producer(OpenLoop):
    """Numbers its records, and sends each to all brokers until one acknowledges it."""

    __label__ = "producer"
    refusal_is_final = True

    def on_start(self) -> None:
        self.numbers: dict[str, int] = {}
        self.set_timer("again", 40)
        super().on_start()

    def request_fields(self, op: Op) -> dict[str, Any]:
        number = self.numbers.setdefault(op.value, len(self.numbers) + 1)
        return {"sequence": number, "value": op.value}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        for other in BROKERS[1:]:
            self.ask_again(other, max(self.waiting))

    def on_timer_again(self) -> None:
        for broker in BROKERS:
            self.ask_again(broker)
        self.set_timer("again", 40)


class Reader(OpenLoop):
    """Reads the whole committed log from a broker."""

    __label__ = "consumer"


def cluster(kind: str, classes: Classes, seed: int, over: float) -> Scenario:
    """Return three brokers of the class `kind`, two producers, and a reader of every broker."""
    until = int(over) + WITHIN
    words = iter(Random(f"{seed}/values").sample(range(1000, 10_000), until // EVERY * 2 + 2))
    nodes: dict[str, Node] = {}
    for name, first in (("p1", 40), ("p2", 53)):
        times = range(first, until, EVERY)
        writes = [Op("produce", "log", f"r{next(words)}", "b1", at) for at in times]
        nodes[name] = Producer(operations=tuple(writes), timeout=900.0)
    reads = [
        Op("read", broker, to=broker, at=at)
        for at in (*range(110, until, 50), until + END)
        for broker in BROKERS
    ]
    nodes["reader"] = Reader(operations=tuple(reads), timeout=60.0)
    nodes |= {"ctl": Controller()} | dict.fromkeys(BROKERS, classes[kind]())
    return Scenario("a log on three brokers", nodes, until + END + 20, Network(2.0))


def few_records(
    classes: Classes,
    duration: float,
    p1: Iterable[float],
    p2: Iterable[float] = (),
    reads: Iterable[float] = (),
    reads_again: bool = False,
) -> Scenario:
    """Return a run whose logs fit into the picture. p1's first record is called p1-1.

    The producers send at the given times. Every broker is read at `reads`, and at the end.
    `reads_again` adds reads after rule 5's deadline, which happen only if a grade extends the run.
    """
    nodes: dict[str, Node] = {}
    for name, times in (("p1", p1), ("p2", p2)):
        sends = [Op("produce", "log", f"{name}-{n}", "b1", at) for n, at in enumerate(times, 1)]
        if sends:
            nodes[name] = Producer(operations=tuple(sends), timeout=900.0)
    later = [duration + WITHIN + END] if reads_again else []
    asks = [Op("read", b, to=b, at=at) for at in (*reads, duration - 10, *later) for b in BROKERS]
    nodes["reader"] = Reader(operations=tuple(asks), timeout=60.0)
    nodes |= {"ctl": Controller()} | dict.fromkeys(BROKERS, classes["KafkaBroker"]())
    return Scenario("a log on three brokers", nodes, duration, Network(2.0))
