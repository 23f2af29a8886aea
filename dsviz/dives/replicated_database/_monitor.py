"""Failover: the monitors that decide which database is the leader."""

from __future__ import annotations

from dsviz.sim.node import Node
from dsviz.trace import Message

DATABASES, MONITORS = ("a", "b"), ("m1", "m2", "m3")


class Monitor(Node):
    """A failure detector: it suspects a leader whose heartbeats stop. It also has a vote."""

    __label__ = "monitor"

    timeout = 2000.0  # ms without a heartbeat after which it suspects the leader
    late = 10.0  # ms that a heartbeat may take on its way
    again = 500.0  # ms after which it repeats its suspicion

    shows = ("epoch", "suspicious")

    def on_start(self) -> None:
        self.epoch = self.disk.read("epoch", default=1)
        self.listen()

    def listen(self) -> None:
        self.suspicious = False
        self.set_timer("silence", self.timeout + self.late)

    def on_beat(self, msg: Message) -> None:
        if msg.epoch < self.epoch:
            self.reply(msg, "outdated", epoch=self.epoch)
            return
        self.epoch = msg.epoch
        self.listen()
        self.reply(msg, "heard", sent=msg.sent)

    def on_timer_silence(self) -> None:
        self.suspicious = True
        self.broadcast(DATABASES, "silent", epoch=self.epoch)
        self.set_timer("silence", self.again)

    def on_ask(self, msg: Message) -> None:
        """Vote once in each epoch, and never against a leader that can be heard."""
        if self.suspicious and msg.epoch > self.epoch:
            self.epoch = msg.epoch
            self.disk.write("epoch", self.epoch)
            self.disk.sync()
            self.listen()
            self.reply(msg, "vote", epoch=msg.epoch, sent=msg.sent)
