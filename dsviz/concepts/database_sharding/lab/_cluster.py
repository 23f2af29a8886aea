"""The map, the routers and the workload around the nodes of lab 20."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.database_sharding.lab._rebalancer import Mover
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

ROUTERS = ("r1", "r2")
BEGIN, SPREAD = 150.0, 20  # ms: the first fault strikes in this range, depending on the seed
WITHIN, SOON = 200, 250  # ms: to store what is written; to bring the bucket where it is to be
AWAY = 260  # ms from the last fault until the bucket moves back: longer than a write may take
SHUTTLES = 380  # ms until which the bucket moves back and forth, in the runs where it does


class Map(Node):
    """The shard map: the bucket's owner, the epoch, and the shard that should own it."""

    routers: tuple[str, ...] = ROUTERS
    shows = ("owner", "wanted", "epoch")

    def on_start(self) -> None:
        self.owner = self.wanted = "s1"
        self.epoch = 1
        self.on_timer_tell()

    def on_timer_tell(self) -> None:
        self.broadcast((*self.routers, "s1", "s2"), "map", owner=self.owner, epoch=self.epoch)
        self.set_timer("tell", 60)

    def on_move(self, msg: Message) -> None:
        self.wanted = msg.value
        self.reply(msg, "ok")
        self.send("mv", "order")

    def on_ask(self, msg: Message) -> None:
        self.reply(msg, "map", owner=self.owner, epoch=self.epoch, wanted=self.wanted)

    def on_assign(self, msg: Message) -> None:
        if msg.epoch == self.epoch + 1:
            self.owner, self.epoch = msg.owner, msg.epoch
            self.on_timer_tell()


class Shuttle(Map):
    """A map that wants the bucket back soon after each move, so late messages meet new epochs."""

    rests, until = 12, SHUTTLES  # ms

    def on_assign(self, msg: Message) -> None:
        before = self.epoch
        super().on_assign(msg)
        if self.epoch > before:
            self.set_timer("turn", self.rests)

    def on_timer_turn(self) -> None:
        # A move is never called off, and the last one brings the bucket home.
        if self.owner == self.wanted and (self.now < self.until or self.owner == "s2"):
            self.wanted = "s1" if self.owner == "s2" else "s2"
            self.send("mv", "order")


class Router(Node):
    """Asks the owner, as far as it knows, every 30 ms until there is an answer."""

    shows = ("owner", "epoch")

    def on_start(self) -> None:
        self.owner, self.epoch = "s1", 1
        self.asked: dict[int, Message] = {}

    def on_write(self, msg: Message) -> None:
        self.asked[msg.id] = msg
        self.on_timer_again(msg.id)

    on_read = on_write

    def on_timer_again(self, request: int) -> None:
        msg = self.asked.get(request)
        if msg is not None:
            kind = "put" if msg.kind == "write" else "get"
            self.send(self.owner, kind, request=request, value=msg.value, epoch=self.epoch)
            self.set_timer("again", 30, request=request)

    def on_done(self, msg: Message) -> None:
        if msg.request in self.asked:
            self.cancel_timer("again", request=msg.request)
            self.reply(self.asked.pop(msg.request), "ok", value=getattr(msg, "value", None))

    def on_moved(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.on_map(msg)
            self.on_timer_again(msg.request)

    def on_map(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.owner, self.epoch = msg.owner, msg.epoch


class LessonMover(Mover):
    """The lesson's rebalancer, which stands in until the student has written one.

    It needs a name of its own, because the grader recognizes the student's classes by name.
    """


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two routers, two shards, and a bucket that moves 20 ms before the first fault, and back when
    the last one is over."""
    begins, back = BEGIN + seed % SPREAD - 20, over + AWAY
    until = int(back) + WITHIN
    write_at = range(int(begins) - 80, until - 50, 30)
    read_at = (*range(int(begins) - 25, until - 50, 50), until + 60)
    writes = [Op("write", "bucket", f"w{seed + i}", ROUTERS[i % 2], at)
              for i, at in enumerate(write_at)]  # fmt: skip
    reads = [Op("read", "bucket", to=ROUTERS[i % 2], at=at) for i, at in enumerate(read_at)]
    orders = [("s2", begins), ("s1", back)]
    nodes: dict[str, Node] = {
        "app": OpenLoop(operations=tuple(writes), timeout=400.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=90.0),
        "ops": OpenLoop(
            operations=tuple(Op("move", "bucket", who, "map", at) for who, at in orders)
        ),
        "r1": Router(),
        "r2": Router(),
        "map": Map(),
        "mv": classes["Rebalancer"](),
    }
    nodes |= dict.fromkeys(("s1", "s2"), classes["Shard"]())
    return Scenario("a bucket moves", nodes, until + 160, Network(2.0))


def shuttle(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same cluster with a bucket that moves back and forth."""
    scenario = cluster(classes, seed, max(over, SHUTTLES) - AWAY + 60)
    order = Op("move", "bucket", "s2", "map", BEGIN + seed % SPREAD - 20)
    nodes = {**scenario.nodes, "ops": OpenLoop(operations=(order,)), "map": Shuttle()}
    return replace(scenario, nodes=nodes)


def asked(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that places 1,000 keys on more and more shards."""
    counts = (2, 3, 4, 5, 10, 5)
    work = tuple(Op("where", "keys", n, "p", 50.0 + 60 * i) for i, n in enumerate(counts))
    nodes = {"c": Client(operations=work, timeout=40.0), "p": classes["Placement"]()}
    return Scenario("where keys belong", nodes, 450, Network(2.0))
