"""The clients of lesson 03, and the plumbing of its shared storage."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.failover import pictures
from dsviz.sim.node import Node
from dsviz.sim.open_loop import OpenLoop
from dsviz.trace import Message
from dsviz.views import Status, View


class App(OpenLoop):
    """Asks whom it believes to lead, and asks again for all that waits when that changes."""

    __label__ = "client"

    cached = 0.0  # ms until it hears of another leader: the TTL of a name, at worst

    def on_start(self) -> None:
        self.leader = "a"
        super().on_start()

    def on_timer_begin(self) -> None:
        if self._current is not None:
            self._current = replace(self._current, to=self.leader)
        super().on_timer_begin()

    def on_leader(self, msg: Message) -> None:
        self.set_timer("learn", self.cached, leader=msg.src)

    def on_timer_learn(self, leader: str) -> None:
        self.leader = leader
        self.ask_again(leader)

    def on_moved(self, msg: Message) -> None:
        self.leader = msg.to
        self.ask_again(msg.to, msg.re)


class LockClient(Node):
    """Asks the lock service for a lease until it has one, and shows how much of it is left."""

    __label__ = "worker"
    role = "worker"
    shows = ("doing",)

    start = 0.0  # ms
    lease_until: float | None = None

    def on_start(self) -> None:
        self.doing = "waits"
        self.set_timer("ask", self.start)

    def on_timer_ask(self) -> None:
        if self.lease_until is None:
            self.send("lock", "acquire", sent=self.now)
            self.set_timer("ask", 20.0)

    def on_written(self, msg: Message) -> None:
        self.doing = "is done"

    def on_fenced(self, msg: Message) -> None:
        self.doing = "was too late"

    def data_views(self) -> Status:
        return Status("worker", lease_until=self.lease_until)


class BaseStorage(Node):
    """Keeps and shows the writes that a subclass accepts."""

    writes: tuple[tuple[str, int], ...] = ()

    def store(self, msg: Message) -> None:
        """Keep a write's token and its content, or its sender if it has no content."""
        self.writes = (*self.writes, (getattr(msg, "content", msg.src), msg.token))

    def data_views(self) -> list[View]:
        return pictures.storage(self.writes)
