"""The workers and clients of lab 17, and the coordinator that stands in for the learner's."""

from __future__ import annotations

from random import Random

from dsviz.concepts.exactly_once.lab import _invariants as invariants
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

LOGS, WORKERS = ("o1", "o2"), ("p1", "p2")
EVERY, WITHIN = 60, 450  # ms: between results; to commit one


class Worker(Node):
    """Runs one transaction at a time, which writes the same result to both partitions."""

    __label__ = "worker"

    def on_start(self) -> None:
        self.asked: list[Message] = []
        self.begin()

    def begin(self) -> None:
        self.epoch, self.written = 0, set[str]()

    def on_write(self, msg: Message) -> None:
        self.asked.append(msg)
        if len(self.asked) == 1:
            self.on_timer_again()

    def on_timer_again(self) -> None:
        """Do the next step, or the same once more while nobody has answered."""
        if not self.asked:
            return
        missing = [log for log in LOGS if log not in self.written]
        if not self.epoch:
            self.send("ctl", "begin")
        elif missing:
            self.broadcast(missing, "write", epoch=self.epoch, value=self.asked[0].value)
        else:
            self.send("ctl", "end_txn", epoch=self.epoch)
        self.set_timer("again", 15)

    def on_begun(self, msg: Message) -> None:
        if self.asked and not self.epoch:
            self.epoch = msg.epoch
            self.on_timer_again()

    def on_written(self, msg: Message) -> None:
        if msg.epoch == self.epoch and msg.src not in self.written:
            self.written.add(msg.src)
            if len(self.written) == len(LOGS):
                self.on_timer_again()

    def on_ended(self, msg: Message) -> None:
        if self.asked and msg.epoch == self.epoch:
            self.reply(self.asked.pop(0), "ok")
            self.begin()
            self.on_timer_again()

    def on_fenced(self, msg: Message) -> None:
        """Start over after a random delay, or the two workers would fence each other forever."""
        if self.asked and msg.epoch == self.epoch:
            self.begin()
            self.set_timer("again", 15 + 60 * self.random.random())


class Decides(Node):
    """A coordinator for the first steps, which keeps resending every marker."""

    __label__ = "coordinator"
    role = invariants.STAND_IN

    def on_start(self) -> None:
        self.epoch, self.outcome = 0, dict[int, bool]()
        self.on_timer_tell()

    def on_timer_tell(self) -> None:
        for epoch, commit in self.outcome.items():
            self.broadcast(LOGS, "marker", epoch=epoch, commit=commit)
        self.set_timer("tell", 40)

    def on_begin(self, msg: Message) -> None:
        if self.epoch:
            self.decide(self.epoch, False)
        self.epoch += 1
        self.reply(msg, "begun", epoch=self.epoch)

    def on_end_txn(self, msg: Message) -> None:
        self.decide(msg.epoch, True)
        self.reply(msg, "ended" if self.outcome[msg.epoch] else "fenced", epoch=msg.epoch)

    def decide(self, epoch: int, commit: bool) -> None:
        if epoch not in self.outcome:
            self.outcome[epoch] = commit
            self.broadcast(LOGS, "marker", epoch=epoch, commit=commit)

    def on_marked(self, msg: Message) -> None:
        """Ignore the confirmation."""


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two workers take turns; o1 is read now and then, and in the end both logs are."""
    until = int(over) + WITHIN
    words = iter(Random(f"{seed}/values").sample(range(1000, 10_000), until // EVERY + 1))
    times = range(30, until, EVERY)
    writes = [
        Op("write", "t", f"w{next(words)}", WORKERS[turn % 2], at) for turn, at in enumerate(times)
    ]
    looks = [(log, at) for at in range(100, until, 100) for log in LOGS]
    looks += [("o1", at) for at in range(250, min(until, 330), 10)]
    looks = sorted(looks, key=lambda one: one[1]) + [(log, until + 60) for log in LOGS]
    reads = [Op("read" if log == "o1" else "audit", "t", to=log, at=at) for log, at in looks]
    nodes: dict[str, Node] = {
        "app": OpenLoop(operations=tuple(writes), timeout=600.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=60.0),
        "p1": Worker(),
        "p2": Worker(),
        "ctl": classes["Coordinator"](),
        "o1": classes["Partition"](),
        "o2": classes["Partition"](),
    }
    return Scenario("two logs", nodes, until + 100, Network(2.0))
