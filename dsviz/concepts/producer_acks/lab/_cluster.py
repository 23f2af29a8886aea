"""The cluster of lab 12: the grader's own nodes around the learner's."""

from __future__ import annotations

from random import Random

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

BROKERS: tuple[str, ...] = ("b1", "b2", "b3")
EVERY, NOTICED = 30, 100  # ms: between records; until silence is noticed
RECOVERY, WITHIN = 400, 150  # ms: after the last fault; from then on, to store a record


class App(OpenLoop):
    """Hands records to the producer, and notes their outcomes."""

    def on_unknown(self, msg: Message) -> None:
        self.answer("info", None, msg.re)


class Reader(OpenLoop):
    """Reads the whole log from the leader."""

    refusal_is_final = True

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        for other in BROKERS[1:]:
            self.ask_again(other)


class Watch(Node):
    """Tells the controller, again and again, which brokers can be heard."""

    def on_start(self) -> None:
        self.heard = dict.fromkeys(BROKERS, self.now)
        self.set_timer("look", 50)

    def on_heartbeat(self, msg: Message) -> None:
        self.heard[msg.src] = self.now

    def on_timer_look(self) -> None:
        alive = tuple(broker for broker, at in self.heard.items() if self.now - at < NOTICED)
        self.send("ctl", "alive", brokers=alive)
        self.set_timer("look", 50)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """A producer, three brokers and a controller; all is read now and then, and at the end."""
    until = int(over) + RECOVERY + 2 * EVERY
    words = iter(Random(f"{seed}/values").sample(range(1000, 10_000), until // EVERY + 1))
    writes = [Op("write", "t", f"w{next(words)}", "p", at) for at in range(50, until, EVERY)]
    reads = [Op("read", "t", to="b1", at=at) for at in (*range(100, until, 100), until + WITHIN)]
    nodes = {
        "app": App(operations=tuple(writes), timeout=500.0),
        "reader": Reader(operations=tuple(reads), timeout=60.0),
        "p": classes["Producer"](),
        "ctl": classes["Controller"](),
        "watch": Watch(),
    } | dict.fromkeys(BROKERS, classes["Broker"]())
    return Scenario("three brokers", nodes, until + WITHIN + 10, Network(2.0))


class Agrees(Node):
    """A stand-in controller that accepts every current proposal, and removes dead brokers."""

    def on_start(self) -> None:
        self.epoch, self.isr = 1, BROKERS
        self.tell()

    def tell(self) -> None:
        self.broadcast(BROKERS, "role", epoch=self.epoch, isr=self.isr)

    def agree(self, isr: tuple[str, ...]) -> None:
        if isr != self.isr:
            self.epoch, self.isr = self.epoch + 1, isr
        self.tell()

    def on_alive(self, msg: Message) -> None:
        self.agree(tuple(broker for broker in self.isr if broker in msg.brokers))

    def on_alter_isr(self, msg: Message) -> None:
        if msg.epoch == self.epoch:
            self.agree(msg.isr)


class Sends(Node):
    """A stand-in producer that sends a record to all brokers until one has stored it."""

    def on_start(self) -> None:
        self.asked: dict[int, Message] = {}

    def on_role(self, msg: Message) -> None:
        pass

    def on_write(self, msg: Message) -> None:
        self.asked[msg.id] = msg
        self.on_timer_again(msg.id)

    def on_timer_again(self, seq: int) -> None:
        if seq in self.asked:
            self.broadcast(BROKERS, "produce", sequence=seq, value=self.asked[seq].value)
            self.set_timer("again", 50, seq=seq)

    def on_stored(self, msg: Message) -> None:
        if msg.sequence in self.asked:
            self.reply(self.asked.pop(msg.sequence), "ok")

    def on_refused(self, msg: Message) -> None:
        pass
