"""The cluster of lab 08: a controller and two clients around the learner's three servers."""

from __future__ import annotations

from dataclasses import replace

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

SERVERS = ("a", "b", "c")
EVERY, SILENT, SETTLED = 25, 70.0, 320  # ms: between writes; until a leader is given up; to recover


class App(OpenLoop):
    """Sends each request once, to the leader that the controller announced last."""

    def on_start(self) -> None:
        self.leader, self.epoch = SERVERS[0], 0
        self.send("ctl", "hello")
        super().on_start()

    def on_lead(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.leader, self.epoch = msg.leader, msg.epoch

    def on_timer_begin(self) -> None:
        if self._current is not None:
            self._current = replace(self._current, to=self.leader)
        super().on_timer_begin()


class Inspector(App):
    """Reads from the leader, and asks each server for its own log."""

    shows = ()  # type: ignore[assignment]

    def on_timer_begin(self) -> None:
        if self._current is not None and self._current.f == "read":
            super().on_timer_begin()
        else:
            OpenLoop.on_timer_begin(self)


class Chooses(Node):
    """The controller. It promotes the most up-to-date of at least two servers that respond."""

    role = "controller"
    shows = ("leader", "epoch")

    def on_start(self) -> None:
        self.leader, self.epoch = SERVERS[0], 1
        self.logs: dict[str, tuple[int, int]] = {}
        self.clients: list[str] = []
        self.choosing = False
        self.heard = self.now
        self.on_timer_look()

    def on_hello(self, msg: Message) -> None:
        self.clients.append(msg.src)

    def on_heartbeat(self, msg: Message) -> None:
        if msg.src == self.leader and not self.choosing:
            self.heard = self.now

    def on_timer_look(self) -> None:
        if self.now - self.heard > SILENT:
            self.choosing, self.logs = True, {}
            self.epoch += 1
            self.broadcast(SERVERS, "get_log_end", epoch=self.epoch)
            self.set_timer("choose", 15)
        elif not self.choosing:
            self.tell()
        self.set_timer("look", 25)

    def on_log_end(self, msg: Message) -> None:
        if msg.epoch == self.epoch:
            self.logs[msg.src] = (msg.last_epoch, msg.lsn)

    def on_timer_choose(self) -> None:
        if len(self.logs) >= 2:
            self.leader = max(self.logs, key=lambda name: (self.logs[name], name))
            self.choosing, self.heard = False, self.now
            self.tell()

    def tell(self) -> None:
        self.broadcast((*SERVERS, *self.clients), "lead", leader=self.leader, epoch=self.epoch)


class Scripted(Chooses):
    """Holds elections at fixed times, each among the two servers that it reaches then."""

    elections: tuple[tuple[float, str], ...] = ()  # (ms, the names of two servers)

    def on_start(self) -> None:
        super().on_start()
        for turn, (at, _) in enumerate(self.elections):
            self.set_timer("elect", at, turn=turn)

    def on_timer_look(self) -> None:
        if not self.choosing:
            self.tell()
        self.set_timer("look", 25)

    def on_timer_elect(self, turn: int) -> None:
        self.choosing, self.logs = True, {}
        self.epoch += 1
        self.broadcast(tuple(self.elections[turn][1]), "get_log_end", epoch=self.epoch)
        self.set_timer("choose", 15)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with a steady stream of writes, and one read at the end."""
    until = int(over) + SETTLED + 50
    writes = [Op("write", "log", f"w{i}", "a", at) for i, at in enumerate(range(50, until, EVERY))]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(writes), timeout=400.0),
        "reader": App(operations=(Op("read", "log", to="a", at=until + 70),), timeout=60.0),
        "ctl": Chooses(),
    }
    nodes |= dict.fromkeys(SERVERS, classes["Replica"]())
    return Scenario("three servers", nodes, until + 140, Network(2.0))


def reelected(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with few writes in which a, c, a, c and a lead in turn (Raft's Figure 8)."""
    times = {"w": 50, "x1": 105, "x2": 110, "x3": 115, "y": 160, "v": 440}
    writes = tuple(Op("write", "log", value, "a", at) for value, at in times.items())
    nodes: dict[str, Node] = {
        "app": App(operations=writes, timeout=600.0),
        "reader": App(operations=(Op("read", "log", to="a", at=600),), timeout=60.0),
        "ctl": Scripted(elections=((130, "bc"), (180, "ab"), (300, "bc"), (400, "ab"))),
    }
    nodes |= dict.fromkeys(SERVERS, classes["Replica"]())
    return Scenario("five epochs", nodes, 620, Network(2.0))


def inspected(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same with a reader that also asks each server for its log at the end."""
    made = reelected(classes, seed, over)
    asked = (Op("get_log", server, to=server, at=601) for server in SERVERS)
    reader = Inspector(operations=(Op("read", "log", to="a", at=600), *asked), timeout=60.0)
    return replace(made, nodes={**made.nodes, "reader": reader})
