"""The application and the broker on either side of the producer in lab 13."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from dsviz import views
from dsviz.concepts.producer_batching.lab import _invariants as invariants
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

WIRE, BUSY = 8, 100  # ms from client to broker; how long the load goes on after the last fault
GAPS = (0, 1, 3, 9, 14, 27)  # ms between two calls of send()


class App(OpenLoop):
    """Calls send() and flush(), and records the outcomes."""

    def on_returned(self, msg: Message) -> None:
        """send() has returned."""

    def on_unknown(self, msg: Message) -> None:
        self.answer("info", None, msg.re)


class Replica(Node):
    """Sends heartbeats, without which the broker refuses every batch."""

    __label__ = "replica"

    def on_start(self) -> None:
        self.on_timer_beat()

    def on_timer_beat(self) -> None:
        self.send("b", "alive")
        self.set_timer("beat", 10)


class Broker(Node):
    """Takes the batches of each client in the order of their numbers, each once."""

    __label__ = "broker"
    shows = ("end",)

    def on_start(self) -> None:
        self.records: list[str] = []
        self.due: dict[str, int] = {}
        self.heard = self.now

    @property
    def end(self) -> int:
        return len(self.records)

    def on_alive(self, msg: Message) -> None:
        self.heard = self.now

    def on_produce(self, msg: Message) -> None:
        due = self.due.get(msg.producer, 0)
        if self.now - self.heard > 25 or msg.seq > due:
            self.reply(msg, "error", producer=msg.producer, seq=msg.seq)
            return
        if msg.seq == due:
            self.records += msg.values
            self.due[msg.producer] = due + 1
        self.reply(msg, "ack", producer=msg.producer, seq=msg.seq)

    def on_read(self, msg: Message) -> None:
        self.reply(msg, "ok", value=self.records)

    def data_views(self) -> views.View:
        return views.Log("The broker's log", self.records, first=0)


def without_flush(classes: Classes, seed: int, over: float) -> Scenario:
    """An application, its client and a broker; all is read at the end."""
    return cluster(classes, seed, over, flush=False)


def cluster(classes: Classes, seed: int, over: float, flush: bool = True) -> Scenario:
    """The same, with calls of flush(). After a quiet time, a few more records test the recovery."""
    random, work = Random(f"{seed}/pace"), []
    recovered = int(over) + 1 + invariants.RECOVERY
    until = recovered + 50
    words = iter(random.sample(range(1000, 10_000), until))
    for at, end, flushes in ((50, int(over) + BUSY, (1, 4)), (recovered, until, (1,))):
        while at < end:
            work.append(Op("write", "t", f"w{next(words)}", "p", at))
            at += random.choice(GAPS)
        work += [Op("flush", "t", to="p", at=end + later) for later in flushes if flush]
    nodes = {
        "app": App(operations=tuple(work), timeout=1e6),
        "reader": OpenLoop(operations=(Op("read", "t", to="b", at=until + 90),)),
        "p": classes["Producer"](),
        "b": Broker(),
        "r": Replica(),
    }
    near = {("app", "p"): 0.0, ("p", "app"): 0.0}
    return Scenario("a producer and its broker", nodes, until + 120, Network(WIRE, by_link=near))


def steady_traffic(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run whose calls never let up, so that the producer has to catch up with them."""
    return few_records(classes, seed, over, range(10, int(over) + invariants.RECOVERY + 50, 5))


def few_records(
    classes: Classes,
    seed: int,
    over: float,
    times: Sequence[int],
    flushes: Sequence[int] = (),
    wait: float = 50,
) -> Scenario:
    """Return a small run, with calls of send() and flush() at these times.

    It goes on for at least `wait` ms after the last fault.
    """
    made, end = cluster(classes, seed, over), max(over + wait, times[-1]) + 70
    calls = [Op("write", "t", f"w{n}", "p", at) for n, at in enumerate(times, 1)]
    calls += [Op("flush", "t", to="p", at=at) for at in flushes]
    clients = {
        "app": App(operations=tuple(calls), timeout=1e6),
        "reader": OpenLoop(operations=(Op("read", "t", to="b", at=end),)),
    }
    return replace(made, nodes={**made.nodes, **clients}, duration=end + 20)
