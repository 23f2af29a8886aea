"""The node that plays every host, and what it saw in a run."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from dsviz.sim.node import Node
from dsviz.trace import Message, Trace, per_trace

#: A page's title and its links.
Page = tuple[str, tuple[str, ...]]


class Web(Node):
    """`web`: serves the pages, and ignores a resent call, because its links never fail."""

    role = "web"
    shows = ("fetches", "latest")
    pages: Mapping[str, Page] = {}

    def on_start(self) -> None:
        self._calls: set[tuple[str, Any, str]] = set()
        self.fetches, self.latest = 0, ""

    def on_fetch(self, msg: Message) -> None:
        url, call = msg.body.get("url"), msg.body.get("call")
        if not isinstance(url, str) or url not in self.pages:
            said = f"web cannot fetch url={url!r}, which is neither a seed nor a link"
            self.reply(msg, "ok", error=said, call=call)
        elif _identity(msg) not in self._calls:
            self._calls.add(_identity(msg))
            self.fetches, self.latest = self.fetches + 1, url
            self.reply(msg, "ok", value=self.pages[url], call=call)


class Fetch(NamedTuple):
    """A fetch, with the time and the event of its arrival."""

    url: str
    server: str
    at: float
    event: int

    def __str__(self) -> str:
        return f"{self.server} fetched {self.url} at {self.at:,g} ms"


def _identity(msg: Message) -> tuple[str, Any, str]:
    return msg.src, msg.body.get("call", msg.id), str(msg.body.get("url"))


def host_of(url: str) -> str:
    """Return the part of a URL before its slash."""
    return url.partition("/")[0]


def fetches(trace: Trace) -> list[Fetch]:
    """Return the fetches of a run in order, without resent calls."""
    found: dict[object, Fetch] = {}
    for event in trace.select("deliver", "web", "fetch"):
        server, _, url = identity = _identity(event.data)
        found.setdefault(identity, Fetch(url, server, event.time, event.seq))
    return list(found.values())


@per_trace
def served(trace: Trace) -> dict[str, Page]:
    """Return the pages that reached a server."""
    messages = [event.data for event in trace.select("deliver")]
    urls = {msg.id: msg.body.get("url") for msg in messages if msg.dst == "web"}
    return {urls[msg.re]: msg.value for msg in messages if msg.src == "web" and "value" in msg.body}
