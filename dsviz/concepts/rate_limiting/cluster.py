"""The clients of lesson 24, and the base class of its backend."""

from __future__ import annotations

import re
from collections import Counter
from typing import Any

from dsviz.sim.latency import Constant
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.station import Station
from dsviz.trace import Message
from dsviz.views import Entry, Queue

WIRE_MS = 5.0  # from any node to any other
WORK_MS = 25.0  # for each request at the backend


class Caller(OpenLoop):
    """Sends requests on schedule, each with a deadline, and counts how they end."""

    __label__ = "client"
    shows = ("ok", "rejected", "timeouts")  # type: ignore[assignment]
    timeout = 500.0
    attempts = 1  # for each request; only a timeout causes another one
    refusal_is_final = True  # the requests change nothing

    def on_start(self) -> None:
        self.ok = self.rejected = self.timeouts = 0
        self.expired: Counter[int] = Counter()  # attempts, by request
        super().on_start()

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"key": op.key, "deadline": self.now + self.timeout}

    def on_timer_timeout(self, request: int) -> None:  # type: ignore[override]
        self.expired[request] += 1
        if self.expired[request] < self.attempts:
            self.ask_again(self.waiting[request].to, request)
            self.set_timer("timeout", self.timeout, request=request)
        else:
            super().on_timer_timeout(request)

    def operation_ended(self, op: Op, status: str, result: Any) -> None:
        self.ok += status == "ok"
        self.rejected += status == "fail"
        self.timeouts += status == "info"


class Worker(Station):
    """Serves the requests in `line` in order, and shows which of them will miss their deadline."""

    role = "backend"
    shows = ("queue",)
    work = Constant(WORK_MS)
    _draws_queue = True

    def enqueue(self, msg: Message) -> None:
        """Add a request to the queue. In this lesson, "take" is for tokens."""
        self.take(msg)

    def _begin(self) -> None:
        self.began = self.now
        super()._begin()

    def data_views(self) -> Queue | None:
        if not self._draws_queue:
            return None
        entries = [self._entry(place, msg) for place, msg in enumerate(self.line, 1)]
        return Queue("Backend queue", entries, capacity=getattr(self, "max_queue", None))

    def _entry(self, place: int, msg: Message) -> Entry:
        answered = self.began + place * WORK_MS + 2 * WIRE_MS
        is_named = not re.fullmatch(r"u\d+", msg.key)  # the text names no user of a crowd
        if answered > msg.deadline:
            late = f"{msg.key} late" if is_named else "late"
            return Entry(late, late)
        return Entry(msg.key if is_named else "in time")
