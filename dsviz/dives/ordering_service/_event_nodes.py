"""The base classes of the shop: a command handler, and readers that follow the event store."""

from __future__ import annotations

from dsviz.concepts.event_sourcing.checks import Event
from dsviz.sim.node import Node
from dsviz.trace import Message


class Handler(Node):
    """Decides commands."""

    __label__ = "handler"

    expects = True  # it names the version on which it decided
    think = 5.0  # ms that a decision takes
    tries = 5  # then it gives up

    shows = ("conflicts",)

    def on_start(self) -> None:
        self.requests: dict[int, Message] = {}  # that wait for the store
        self.tried: dict[int, int] = {}
        self.conflicts = 0

    def on_command(self, msg: Message) -> None:
        self.requests[msg.id], self.tried[msg.id] = msg, 0
        self.load(msg.id)

    def load(self, request: int) -> None:
        stream = self.requests[request].key
        self.send("store", "load", stream=stream, since=0, request=request)

    def append(self, request: int, version: int, events: list[Event]) -> None:
        what = {"stream": self.requests[request].key, "events": events}
        expected = version if self.expects else None
        self.send("store", "append", request=request, expected=expected, **what)

    def on_appended(self, msg: Message) -> None:
        if msg.request in self.requests:
            self.reply(self.requests.pop(msg.request), "ok")

    def on_conflict(self, msg: Message) -> None:
        """Something has happened meanwhile: load it, and decide again."""
        if msg.request not in self.requests:
            return
        self.conflicts += 1
        self.tried[msg.request] += 1
        if self.tried[msg.request] < self.tries:
            self.load(msg.request)
        else:
            self.reply(self.requests.pop(msg.request), "fail", reason="too many conflicts")


class Reader(Node):
    """Reads all events, in their order."""

    __label__ = "subscriber"
    role = "reader"

    position: int

    def subscribe(self) -> None:
        self.send("store", "subscribe", since=self.position)

    def on_event(self, msg: Message) -> None:
        if msg.position == self.position + 1:
            self.position += 1
            self.take(msg.event)
        elif msg.position > self.position:
            self.subscribe()  # one is missing

    def take(self, event: Event) -> None:
        """Do what this reader does with an event."""


class Mailer(Reader):
    """Tells customers of their deposits. It keeps on its disk how far it is."""

    __label__ = "mailer"

    shows = ("position",)

    def on_start(self) -> None:
        self.position = self.disk.read("position", default=0)
        self.subscribe()

    def take(self, event: Event) -> None:
        self.send("post", "mail", event=self.position)
        self.disk.write("position", self.position)
        self.disk.sync()
