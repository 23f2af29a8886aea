"""The clients of the capstone's store."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import inf
from typing import Any

from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.sim.node import Client, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.trace._message import Message

RETRY_MS, PAUSE_MS = 40, 15  # after no response, and after a redirect that names no leader


class Session(Client):
    """Sends one request at a time, follows redirects, and retries until it gets a response.

    It skips the `operations` that are left at `until` ms, and finishes with those in `last`.
    """

    timeout = 10_000.0
    until: float = inf
    last: tuple[Op, ...] = ()
    seq_step: int = 1

    def on_start(self) -> None:
        self.server, self.seq = SERVERS[0], 0
        self._retries: list[int] = []
        self._last = iter(self.last)
        super().on_start()

    def next_operation(self) -> Op | None:
        op = (super().next_operation() if self.now < self.until else None) or next(self._last, None)
        return replace(op, to=op.to or self.server) if op else None

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"client": self.name, "seq": self.seq}

    def on_timer_begin(self) -> None:
        self.seq += self.seq_step
        self._retries = []
        super().on_timer_begin()
        self.set_timer("retry", RETRY_MS)

    def on_timer_retry(self) -> None:
        self._retry(SERVERS[(SERVERS.index(self.server) + 1) % len(SERVERS)])

    def on_not_leader(self, msg: Message) -> None:
        if msg.re == [self.request, *self._retries][-1]:
            leader = getattr(msg, "leader", None)
            if leader in SERVERS and leader != msg.src:
                self._retry(leader)
            else:
                self.set_timer("retry", PAUSE_MS)

    def on_ok(self, msg: Message) -> None:
        if msg.re in (self.request, *self._retries):
            self.server = msg.src
            self.cancel_timer("retry")
            self.answer("ok", getattr(msg, "value", None))

    def _retry(self, server: str) -> None:
        if op := self.pending:
            self.server = server
            self._retries.append(self._post(server, op.f, self.request_fields(op), None))
            self.set_timer("retry", RETRY_MS)


class Impatient(Session):
    """Sends its gets and its retries to all servers, so that a deposed leader has them too.

    It also stands in for a bad network: it misses some responses, and repeats earlier requests.
    """

    misses = 0.15  # the share of the responses

    def on_start(self) -> None:
        self._sent: list[tuple[str, dict[str, Any]]] = []
        super().on_start()

    def on_timer_begin(self) -> None:
        self._repeat_an_old_request()
        super().on_timer_begin()
        if op := self.pending:
            self._sent.append((op.f, self.request_fields(op)))
            self._ask([server for server in SERVERS if server != op.to and op.f == "get"])

    def on_timer_retry(self) -> None:
        self._repeat_an_old_request()
        self._ask(SERVERS)

    def on_not_leader(self, msg: Message) -> None:
        pass

    def on_ok(self, msg: Message) -> None:
        if self.random.random() >= self.misses:
            super().on_ok(msg)
        elif msg.re in (self.request, *self._retries):
            self.set_timer("retry", 5)

    def _ask(self, servers: Sequence[str]) -> None:
        self._retries += (self._post(server, *self._sent[-1], None) for server in servers)
        self.set_timer("retry", 25)

    def _repeat_an_old_request(self) -> None:
        if self._sent and self.random.random() < 2 * self.misses:
            kind, fields = self.random.choice(self._sent[-2:])
            self.send(self.server, kind, **fields)


class Echoing(Impatient):
    """Its first requests reach every server once more at `echo_at`, as very late duplicates."""

    echo_at = 0.0

    def on_start(self) -> None:
        super().on_start()
        self.set_timer("echo", self.echo_at)

    def on_timer_echo(self) -> None:
        for kind, fields in self._sent[:3]:
            self.broadcast(SERVERS, kind, **fields)


class Crowd(OpenLoop):
    """Stands for many clients: it has a session for each key, and never retries."""

    __label__ = "many clients"

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"client": f"app-{op.key}", "seq": 1}

    def on_not_leader(self, msg: Message) -> None:
        self.answer("info", None, msg.re)
