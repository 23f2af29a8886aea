"""Topic partitioning: a topic, and the logs that are its partitions."""

from __future__ import annotations

from dsviz.dives.message_log._broker import Broker
from dsviz.sim.node import Node
from dsviz.trace import Message


class TopicPartition(Broker):
    """One log of a topic, with one consumer. It has no followers: lesson 12 is about those."""

    __label__ = "partition"
    role = "topic partition"
    beat = flush_every = 1e9

    @property
    def peers(self) -> tuple[str, ...]:
        return ()


class Topic(Node):
    """The controller: it lets each log lead itself."""

    __label__ = "controller"

    partitions = 6

    shows = ("partitions",)

    def on_alive(self, msg: Message) -> None:
        self.reply(msg, "role", leader=msg.src, epoch=1, version=1, isr=(msg.src,))
