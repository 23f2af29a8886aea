"""Offset management: the database that takes a consumer's results."""

from __future__ import annotations

from collections import Counter
from typing import Any, ClassVar

from dsviz.sim.node import Node
from dsviz.trace import Message


class Database(Node):
    """Where effects go. With `once` it recognises a record that comes again."""

    __label__ = "database"

    once = False
    shows: ClassVar[Any] = ("records", "twice")

    def on_start(self) -> None:
        self.seen: Counter[int] = Counter(self.disk.read("seen", default={}))

    @property
    def records(self) -> int:
        """How many different records had an effect."""
        return len(self.seen)

    @property
    def twice(self) -> int:
        """How many effects there were too many."""
        return self.seen.total() - len(self.seen)

    def on_effect(self, msg: Message) -> None:
        if not (self.once and msg.offset in self.seen):
            self.seen[msg.offset] += 1
