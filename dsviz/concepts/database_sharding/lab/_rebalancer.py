"""Database sharding: the node that moves a bucket of keys from one shard to another."""

from __future__ import annotations

from dsviz.concepts.database_sharding.cluster import BATCH, BaseRebalancer
from dsviz.trace import Message


class Mover(BaseRebalancer):
    """Brings the bucket to where the map wants it. It keeps nothing in its own memory, so whoever
    starts it again, or starts two, does no harm."""

    role = "mover"

    fenced = True
    asks = True  # False: it is told once what to do, and keeps that in its memory

    shows = ("moving",)

    def on_timer_look(self) -> None:
        if self.asks or self.moving:
            self.send("map", "ask")
        self.set_timer("look", 20 if self.moving else 250)

    def on_copied(self, msg: Message) -> None:
        """The next owner has all but `left` entries."""
        if msg.left == 0 and (msg.frozen or not self.fenced):
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)
        elif msg.left < BATCH and self.fenced:
            self.send(msg.src, "freeze", to=msg.to, epoch=msg.epoch)
