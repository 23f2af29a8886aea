"""The requests of a run of lab 21 and their responses, as each server saw them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from dsviz.check.timeline import Step, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.time_and_order.lab._cluster import SERVERS
from dsviz.trace import Trace, per_trace


@dataclass
class Request:
    """A read or a write. `earlier` are those that its server had answered `ok` when it arrived."""

    arrival: Step
    earlier: tuple[Request, ...]
    response: Step | None = None

    @property
    def server(self) -> str:
        return self.arrival.node

    @property
    def last(self) -> Step:
        """The response, or the arrival if there is none."""
        return self.response or self.arrival

    @property
    def after(self) -> Any:
        return self.arrival.field("after")

    @property
    def text(self) -> str | None:
        """The text of a write, or None for a read."""
        return self.arrival.field("text")

    @property
    def is_write(self) -> bool:
        return self.text is not None

    @property
    def timestamp(self) -> Any:
        return self.last.field("timestamp")

    @property
    def feed(self) -> Any:
        """The posts in the response, each as (timestamp, server, text)."""
        return self.last.field("feed") or ()

    @property
    def texts(self) -> list[str]:
        """The posts that the response shows or acknowledges."""
        return [self.text] if self.text is not None else [text for _, _, text in self.feed]

    def violates(self, name: str, how: str) -> Verdict:
        """Return the verdict that the response violates a property."""
        what = f"the post “{self.text}”" if self.is_write else "a read"
        said = f"at {self.last.time:,.0f} ms, server {self.server} answered {what} {how}"
        return self.last.violation(name, said)


@per_trace
def requests(trace: Trace) -> list[Request]:
    """Return every request that reached a server, in the order of arrival."""
    found: dict[int, Request] = {}
    done: dict[str, tuple[Request, ...]] = {}
    for step in timeline(trace):
        if step.receives("read", "write") and step.data.src not in SERVERS:
            found[step.data.id] = Request(step, done.get(step.node, ()))
        elif step.sends("ok", "fail") and step.data.re in found:
            request = found[step.data.re]
            request.response = step
            if step.sends("ok"):
                done[step.node] = (*done.get(step.node, ()), request)
    return list(found.values())


def successful(trace: Trace) -> Iterator[Request]:
    """Yield the requests that were answered `ok`."""
    return (request for request in requests(trace) if request.last.sends("ok"))
