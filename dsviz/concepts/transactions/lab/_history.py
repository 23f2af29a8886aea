"""The transactions of a run, put together from the clients' requests and the store's replies."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from math import inf
from typing import Any

from dsviz.sim.faults import Crash, PowerLoss
from dsviz.trace import Event, Trace, per_trace


@dataclass
class Read:
    """A read that returned `rows`. `own` holds its transaction's earlier writes in the range."""

    prefix: str
    rows: Any
    own: dict[str, Any]
    reply: Event

    @property
    def at(self) -> float:
        """When the store sent the rows, in ms."""
        return sent(self.reply)


@dataclass
class Attempt:
    """A transaction as its client saw it. Replies count once they are sent, even if they are lost.

    `began` and `asked` are the times at which its first statement and its commit reached the store.
    `answers` are the replies to its commits, and the refusal of any other statement.
    """

    name: str
    began: float
    asked: float = inf
    first_read: float = inf  # when another transaction first got one of its writes
    reads: list[Read] = field(default_factory=list)
    writes: dict[str, Any] = field(default_factory=dict)
    answers: list[Event] = field(default_factory=list)

    def first(self, kind: str) -> Event | None:
        """Return the first answer of this kind, ``ok`` or ``fail``."""
        return next((answer for answer in self.answers if answer.data.kind == kind), None)

    @property
    def acknowledged(self) -> float:
        """When the store first said that it had committed, in ms."""
        return sent(ok) if (ok := self.first("ok")) else inf

    def wrote(self, key: str, value: Any) -> bool:
        """Tell whether this is the last value that it wrote to the key."""
        return key in self.writes and self.writes[key] == value


def sent(message: Event) -> float:
    """Return when a message was sent, in ms."""
    return message.time if message.sent_at is None else message.sent_at


@per_trace
def exchanges(trace: Trace) -> list[tuple[Event, Event | None]]:
    """Return each request that reached the store, in order, with its reply if it got one."""
    events = trace.select(("deliver", "drop", "flight"))
    replies = {e.data.re: e for e in reversed(events) if e.data.kind in ("ok", "fail")}
    requests = (e for e in events if e.what == "deliver" and e.node == "db" and e.peer != "db")
    return [(request, replies.get(request.data.id)) for request in requests]


def crashes(trace: Trace, since: float, until: float) -> bool:
    """Tell whether the store crashed or lost power between these times."""
    faults = trace.select("fault")
    return any(isinstance(e.data, Crash | PowerLoss) and since <= e.time <= until for e in faults)


@per_trace
def attempts(trace: Trace) -> list[Attempt]:
    """Return all transactions: first those whose commit reached the store, in that order."""
    found: dict[str, Attempt] = {}
    order: dict[str, int] = {}
    for event, reply in exchanges(trace):
        request = event.data
        txn = found.setdefault(request.txn, Attempt(request.txn, event.time))
        if request.kind == "write":
            txn.writes[request.key] = request.value
        elif request.kind == "commit":
            txn.asked = min(txn.asked, event.time)
            order.setdefault(txn.name, len(order))
        if reply and (request.kind == "commit" or reply.data.kind == "fail"):
            txn.answers.append(reply)
        elif reply and request.kind == "read":
            own = within(txn.writes, request.key)
            txn.reads.append(Read(request.key, getattr(reply.data, "rows", None), own, reply))
    history = sorted(found.values(), key=lambda txn: order.get(txn.name, inf))
    _note_first_reads(history)
    return history


def _note_first_reads(history: list[Attempt]) -> None:
    writers: dict[str, list[Attempt]] = {}
    for txn in history:
        for key in txn.writes:
            writers.setdefault(key, []).append(txn)
    for reader in history:
        for read in (one for one in reader.reads if isinstance(one.rows, Mapping)):
            for key, value in read.rows.items():
                for txn in writers.get(key, ()):
                    if txn.writes[key] == value and txn is not reader:
                        txn.first_read = min(txn.first_read, read.at)


def committed(history: list[Attempt]) -> list[Attempt]:
    """Return the committed transactions. One whose commit got no reply counts if it was read."""
    return [
        txn
        for txn in history
        if txn.first("ok") or (txn.asked < inf and not txn.answers and txn.first_read < inf)
    ]


def within(rows: Mapping[str, Any], prefix: str) -> dict[str, Any]:
    """Return the rows whose keys begin with the prefix."""
    return {key: value for key, value in rows.items() if key.startswith(prefix)}
