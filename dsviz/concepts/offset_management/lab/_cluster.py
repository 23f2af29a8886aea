"""The log, the database and the workload around the consumers of lab 15."""

from __future__ import annotations

from dataclasses import replace
from random import Random
from typing import Any, ClassVar

from dsviz import views
from dsviz.concepts.offset_management.lab._database import Database
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace, per_trace

EVERY, SLOW = 8, 70  # ms: between two records; what one of them takes now and then
WINDOW = 10  # so far above the lowest unfinished record nobody may begin another
SILENT, FORGETS = 45, 100  # ms until the log gives up a consumer, and the offset of all
NEW_LOG = "a new log"  # the name of the scenario whose offsets start at 0
SHORT_LOG = "a short log"  # the name of the scenarios that have these (offset, ms) records:
FEW = ((10, 5), (11, SLOW), *((offset, 6) for offset in (12, 14, 15, 16, 18, 19, 21, 22, 23, 24)))
WITHIN = 400  # ms in which a record is done, and committed


class Log(Node):
    """Keeps records and the group's offset, and assigns the partition to one consumer."""

    role = "log"
    records: ClassVar[Any] = ()  # (offset, ms that it takes); one comes each `EVERY` ms
    moves: ClassVar[Any] = ()  # when another consumer is to have the log
    shows = ("committed", "owner")

    def on_start(self) -> None:
        first = (1, "", self.records[0][0])
        self.epoch, self.owner, self.committed = self.disk.read("group", default=first)
        self.heard: dict[str, float] = {}
        self.lives: dict[str, float] = {}  # when each consumer was started
        self.ended: set[tuple[str, int]] = set()  # who has handed over which epoch
        self.moving = False
        for at in self.moves:
            if at > self.now:
                self.set_timer("move", at - self.now, at=at)

    def on_timer_move(self, at: int) -> None:
        self.moving = True

    def keep(self, **changed: Any) -> None:
        vars(self).update(changed)
        self.disk.write("group", (self.epoch, self.owner, self.committed))

    def lend(self, owner: str) -> None:
        self.moving = False
        self.keep(owner=owner, epoch=self.epoch + 1)

    def on_poll(self, msg: Message) -> None:
        """Answer a poll, which is also the consumer's heartbeat."""
        if self.now - max(self.heard.values(), default=self.now) > FORGETS:
            self.keep(committed=None)
        self.heard[msg.src] = self.now
        gone = self.now - self.heard.setdefault(self.owner, self.now) > SILENT
        anew = self.lives.get(msg.src) != msg.started and self.owner in ("", msg.src)
        self.lives[msg.src] = msg.started
        if gone or anew:
            self.lend(msg.src)
        there = self.records[: int(self.now / EVERY) + 1]
        if msg.src != self.owner:
            if msg.epoch and (msg.src, msg.epoch) not in self.ended:
                self.reply(msg, "revoke", epoch=msg.epoch)
        elif msg.epoch != self.epoch:
            where = {"offset": self.committed, "first": there[0][0], "end": there[-1][0] + 1}
            self.reply(msg, "assigned", epoch=self.epoch, started=msg.started, **where)
        elif self.moving:
            self.reply(msg, "revoke", epoch=self.epoch)
        else:
            found = [record for record in there if record[0] >= msg.offset][:WINDOW]
            if found:
                self.reply(msg, "records", offset=msg.offset, records=found, next=found[-1][0] + 1)

    def on_commit(self, msg: Message) -> None:
        if msg.epoch == self.epoch and msg.src == self.owner:
            self.keep(committed=msg.offset)

    def on_released(self, msg: Message) -> None:
        self.ended.add((msg.src, msg.epoch))
        if msg.epoch == self.epoch and msg.src == self.owner and self.moving:
            self.keep(committed=msg.offset)
            others = {name: at for name, at in self.heard.items() if name not in ("", msg.src)}
            self.lend(max(others, key=lambda name: others[name], default=msg.src))

    def data_views(self) -> views.View:
        offsets = [offset for offset, _ in self.records[: int(self.now / EVERY) + 1]]
        pending = [offset for offset in offsets if offset >= (self.committed or 0)]
        return views.Queue("Records after the committed offset", pending)


class Shop(Database):
    """Processes a record for a worker, which takes as long as the record says."""

    def on_work(self, msg: Message) -> None:
        self.set_timer("done", msg.ms, offset=msg.offset, epoch=msg.epoch, to=msg.src)

    def on_timer_done(self, offset: int, epoch: int, to: str) -> None:
        self.seen[offset] += 1
        self.send(to, "done", offset=offset, epoch=epoch)


class Duty(Node):
    """The on-call engineer, who is alerted when an offset is missing."""

    role = "on duty"

    def on_reset(self, msg: Message) -> None:
        self.log(f"{msg.src} begins at {msg.offset}")


def written(seed: int, until: float, from_zero: bool = False) -> list[tuple[int, int]]:
    """Return (offset, ms that it takes) of each record that has come by then. There are gaps."""
    draw = Random(f"{seed}/records")
    offset, found = 0 if from_zero else draw.randrange(100, 900), []
    for place in range(int(until / EVERY) + 1):
        found.append((offset, SLOW if place % 24 == 5 else draw.randrange(4, 9)))
        offset += draw.choice((1, 1, 1, 2, 4))
    return found


def cluster(
    kind: str, names: tuple[str, ...], classes: Classes, seed: int, over: float
) -> Scenario:
    """Consumers of one log. If there are two, they hand it over."""
    until = int(over) + 150
    moves = (60, int(over) + 30) if len(names) > 1 else ()
    nodes: dict[str, Node] = {
        "log": Log(records=written(seed, until), moves=moves),
        **{name: classes[kind]() for name in names},
        "db": Shop(),
        "oncall": Duty(),
    }
    return Scenario("a log and its consumers", nodes, until + WITHIN, Network(2.0))


def back_and_forth(classes: Classes, seed: int, over: float) -> Scenario:
    """Return two consumers that hand the log over early, so that late messages meet a new epoch."""
    made = cluster("Consumer", ("c1", "c2"), classes, seed, over)
    log = Log(records=vars(made.nodes["log"])["records"], moves=(60, 140))
    return replace(made, nodes={**made.nodes, "log": log})


def new_log(classes: Classes, seed: int, over: float) -> Scenario:
    """Return one consumer of a log whose first offset is 0."""
    made = cluster("Consumer", ("c1",), classes, seed, over)
    log = Log(records=written(seed, over + 150, from_zero=True))
    return replace(made, name=NEW_LOG, nodes={**made.nodes, "log": log})


@per_trace
def records_of(trace: Trace) -> list[tuple[int, int]]:
    """Return the records of this run's log, and some that never came."""
    if trace.name == SHORT_LOG:
        return [*FEW, (99, 0)]
    return written(trace.seed, trace.duration, trace.name == NEW_LOG)
