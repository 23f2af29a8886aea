"""The monitors and clients of lab B, and the cluster that they form with the servers.

Server a has the shortest election timeout and c the longest, so a situation knows which is elected.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import Status, View

SERVERS, MONITORS = ("a", "b", "c"), ("m1", "m2", "m3")
LEASE = 100  # ms, as the notebook gives it
EVERY, WITHIN = 30, 400  # ms: between writes; until a new primary has stored one


class Monitor(Node):
    """Grants the lease to one primary at a time, and reports when it has expired."""

    role = "monitor"
    shows = ("holder",)

    def on_start(self) -> None:
        self.epoch, self.hears, self.until = 0, "", self.now
        self.on_timer_look()

    @property
    def holder(self) -> str:
        """The server that it last granted the lease to."""
        return self.hears

    def data_views(self) -> list[View]:
        return [Status("monitor", lease_until=self.until if self.hears else None)]

    def on_heartbeat(self, msg: Message) -> None:
        if self.epoch > msg.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
        elif msg.src == self.hears or self.now >= self.until:
            self.epoch, self.hears, self.until = msg.epoch, msg.src, self.now + LEASE
            self.reply(msg, "granted", epoch=msg.epoch, sent=msg.sent)

    def on_timer_look(self) -> None:
        if self.now >= self.until:
            self.broadcast(SERVERS, "expired", epoch=self.epoch)
        self.set_timer("look", 20)


class App(OpenLoop):
    """Sends each request to every server, retries it, and remembers the LSN of its writes."""

    refusal_is_final = True

    def on_start(self) -> None:
        self.position = 0
        super().on_start()
        self.set_timer("again", 60)

    def request_fields(self, op: Op) -> dict[str, Any]:
        if op.f == "write":
            return {"value": op.value}
        return {"lsn": self.position if op.key == "own" else None}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        newest = max(self.waiting)
        for other in SERVERS:
            if other != self.waiting[newest].to:
                self.ask_again(other, newest)

    def on_timer_again(self) -> None:
        for server in SERVERS:
            self.ask_again(server)
        self.set_timer("again", 60)

    def on_ok(self, msg: Message) -> None:
        self.position = max(self.position, getattr(msg, "lsn", 0))
        super().on_ok(msg)


def cluster(kind: str, classes: Classes, seed: int, over: float) -> Scenario:
    """Return three servers of a kind, the monitors, an app that reads its own writes, a reader,
    and a cash machine that knows only a."""
    until = int(over) + WITHIN
    first = 60 + seed % 7
    times = range(first, until, EVERY)
    writes = [Op("write", "log", f"w{i}", "a", at) for i, at in enumerate(times)]
    own = [Op("read", "own", to="c", at=at + 16) for at in times[::2]]
    new = [Op("read", "new", to="a", at=at) for at in (*range(115, until, 50), until + 30)]
    atm = [Op("write", "log", f"t{at}", "a", at) for at in range(first + 15, int(over), 20)]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(sorted([*writes, *own], key=lambda op: op.at)), timeout=900.0),
        "reader": App(operations=tuple(new), timeout=900.0),
        "atm": OpenLoop(operations=tuple(atm), timeout=900.0),
    }
    return _database(classes[kind](), nodes, until + 110)


def few_writes(
    classes: Classes,
    duration: float,
    app: Sequence[float] = (),
    atm: Sequence[float] = (),
    own: Sequence[float] = (),
    reads: Sequence[float] = (),
) -> Scenario:
    """Return a run whose WALs fit into the picture.

    `app` and `atm` are the times of those clients' writes. The app reads its writes at the times
    `own`. The reader reads at the times `reads`, and once more just before the end.
    """

    def writes(prefix: str, times: Sequence[float]) -> list[Op]:
        return [Op("write", "log", f"{prefix}{n}", "a", at) for n, at in enumerate(times, 1)]

    of_app = [*writes("w", app), *(Op("read", "own", to="c", at=at) for at in own)]
    latest = [Op("read", "new", to="a", at=at) for at in (*reads, duration - 30)]
    clients: dict[str, Node] = {
        "app": App(operations=tuple(sorted(of_app, key=lambda op: op.at)), timeout=900.0),
        "reader": App(operations=tuple(latest), timeout=900.0),
    }
    if atm:
        clients["atm"] = OpenLoop(operations=tuple(writes("t", atm)), timeout=900.0)
    return _database(classes["Database"](), clients, duration)


def _database(server: Node, clients: dict[str, Node], duration: float) -> Scenario:
    nodes = clients | dict.fromkeys(SERVERS, server) | dict.fromkeys(MONITORS, Monitor())
    return Scenario("a database of three", nodes, duration, Network(2.0))
