"""The database of deep dive A, which can fence the consumers of an old generation."""

from __future__ import annotations

from dsviz.sim.node import Node
from dsviz.trace import Message


class Sink(Node):
    """Where effects go. With `fenced`, it refuses those of a generation older than it has seen."""

    __label__ = "database"

    fenced = False
    shows = ("applied", "refused")

    def on_start(self) -> None:
        self.applied = self.refused = 0
        self.newest: dict[str, int] = self.disk.read("newest", default={})  # partition: generation

    def on_effect(self, msg: Message) -> None:
        known = self.newest.get(msg.partition, 0)
        if self.fenced and msg.generation < known:
            self.refused += 1
            return
        if self.fenced and msg.generation > known:
            self.newest[msg.partition] = msg.generation
            self.disk.write("newest", self.newest)
            self.disk.sync()  # a fence in memory falls when its node restarts
        self.applied += 1
