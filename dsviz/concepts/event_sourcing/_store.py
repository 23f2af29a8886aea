"""An event store in memory, on which the lab and deep dive C build theirs."""

from __future__ import annotations

from dsviz.concepts.event_sourcing.checks import Event
from dsviz.sim.node import Node
from dsviz.trace import Message


class Store(Node):
    """Keeps events: a stream for each account, whose length is its version, and a log of all."""

    __label__ = "event store"

    shows = ("size",)

    def on_start(self) -> None:
        self.all: list[Event] = []
        self.streams: dict[str, list[Event]] = {}
        self.readers: dict[str, None] = {}  # in the order in which they came

    @property
    def size(self) -> int:
        """How many events there are."""
        return len(self.all)

    def add(self, stream: str, event: Event) -> None:
        self.streams.setdefault(stream, []).append(event)
        self.all.append(event)
        self.broadcast(self.readers, "event", position=len(self.all), event=event)

    def on_load(self, msg: Message) -> None:
        stream = self.streams.get(msg.stream, [])
        news = {"since": msg.since, "events": stream[msg.since :]}
        self.reply(msg, "loaded", request=msg.request, **news)

    def on_append(self, msg: Message) -> None:
        """Append, if nothing has happened since version `expected`. None: whatever happened."""
        version = len(self.streams.get(msg.stream, []))
        if msg.expected not in (None, version):
            self.reply(msg, "conflict", request=msg.request, version=version, events=msg.events)
            return
        for event in msg.events:
            self.add(msg.stream, event)
        self.reply(msg, "appended", request=msg.request, stream=msg.stream, events=msg.events)

    def on_subscribe(self, msg: Message) -> None:
        """Send all events after a position, and from now on each new one."""
        self.readers[msg.src] = None
        for position, event in enumerate(self.all[msg.since :], msg.since + 1):
            self.reply(msg, "event", position=position, event=event)
