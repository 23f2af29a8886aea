"""Producer acknowledgments: one topic partition on several brokers, and who has to have a record.

As in Apache Kafka with KRaft: followers fetch from the leader, a controller keeps the list of those
that are in sync (ISR), and acks=all waits for all *on that list*. So what an acknowledgment is
worth is decided by the rules for leaving the list, for joining it again, and for leading: `lag_max`
and `min_insync` of `Broker`, `unclean` and `eligible` of `Controller`.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dsviz.sim.latency import Latency
from dsviz.sim.node import Node
from dsviz.trace import Message
from dsviz.views import Status, View

BROKERS = ("b1", "b2", "b3")

Record = tuple[int, Any]  # (epoch of the leader that took it, value)


class Broker(Node):
    """Holds the log. It leads, or follows who leads: the controller says which, and since when."""

    __label__ = "broker"

    min_insync = 1  # min.insync.replicas: with fewer in sync, acks=all is refused
    lag: float | Latency = 20.0  # ms until a follower asks for a new record
    window = 50  # records that a follower is sent before it has to ask again
    lag_max = 1000.0  # ms that a follower may be behind before it has to leave the list
    beat = 100.0  # ms between two signs of life
    flush_every = 1000.0  # ms between two syncs of the disk; Kafka's default is never
    idempotent = True  # a record that is there already is not written again

    shows = ("end", "high", "in_sync")

    def data_views(self) -> list[View]:
        return [Status(standing="leader" if self.leader == self.name else "")]

    def on_start(self) -> None:
        self.records: list[Record] = [tuple(r) for r in self.disk.read("log", default=[])]
        self.offsets = {value: offset for offset, (_, value) in enumerate(self.records)}
        self.leader, self.epoch, self.version = "", 0, 0
        self.isr: tuple[str, ...] = ()
        self.proposed: tuple[str, ...] = ()  # until the controller has answered, both lists count
        self.high = 0  # the high watermark: readers see what is below it
        self.parked: list[tuple[int, Message]] = []  # acks=all, and who waits for them
        self.send("ctl", "alive", first=True)
        self.set_timer("beat", self.beat)
        self.set_timer("flush", self.flush_every)

    @property
    def end(self) -> int:
        """The offset behind the last record (Kafka: log end offset)."""
        return len(self.records)

    @property
    def in_sync(self) -> str:
        """Who is on the leader's list."""
        return " ".join(self.isr) if self.leader == self.name else ""

    def on_timer_beat(self) -> None:
        self.send("ctl", "alive", first=False)
        self.set_timer("beat", self.beat)
        if self.leader == self.name:
            self.put_out_who_is_behind()
        elif self.leader:
            self.fetch(anew=True)

    def on_timer_flush(self) -> None:
        self.disk.sync(then="flushed")
        self.set_timer("flush", self.flush_every)

    def on_disk_flushed(self, result: Any) -> None:
        """Nobody waits for the disk: what makes a record safe is that others have it."""

    def on_role(self, msg: Message) -> None:
        """The controller says who leads and who is in sync."""
        if (msg.epoch, msg.version) <= (self.epoch, self.version):
            return
        begins = msg.epoch > self.epoch
        self.leader, self.epoch, self.version = msg.leader, msg.epoch, msg.version
        self.isr, self.proposed = msg.isr, ()
        if self.leader != self.name:
            self.parked = []
            self.fetch(anew=True)
            return
        if begins:
            self.ends = dict.fromkeys((self.name, *self.peers), 0)  # how far each follower is
            self.due = dict.fromkeys(self.peers, self.end)  # and how far it could be
            self.marks = [(self.now, self.end)]  # how far the log was, and when
        self.advance()

    # Leading

    def on_produce(self, msg: Message) -> None:
        if self.leader != self.name:
            self.reply(msg, "fail", reason="not leader")
        elif msg.acks == "all" and len(self.isr) < self.min_insync:
            self.reply(msg, "fail", reason="not enough in-sync replicas")
        else:
            offset = self.offsets.get(msg.value) if self.idempotent else None
            if offset is None:
                offset = self.end
                self.append([(self.epoch, msg.value)])
                for follower in self.peers:
                    self.set_timer("pass_on", self.delay(), follower=follower, offset=offset)
            if msg.acks == "all":
                self.parked.append((offset, msg))
                self.advance()
            elif msg.acks == 1:
                self.reply(msg, "ok")

    def delay(self) -> float:
        if isinstance(self.lag, Latency):
            return self.lag.draw(self.random.random())
        return self.lag

    def on_timer_pass_on(self, follower: str, offset: int) -> None:
        if self.leader == self.name:
            self.due[follower] = max(self.due[follower], offset + 1)
            if offset < self.ends[follower] + self.window:
                self.pass_on(follower, offset, offset + 1)

    def on_fetch(self, msg: Message) -> None:
        """A follower that asks for an offset has all that precedes it."""
        if self.leader != self.name or msg.epoch != self.epoch:
            return
        shared = sum(epoch <= msg.last for epoch, _ in self.records) if msg.anew else msg.offset
        if shared < msg.offset:
            self.reply(msg, "cut", epoch=self.epoch, offset=shared)
            return
        self.ends[msg.src] = msg.offset
        if msg.anew and msg.offset < self.due[msg.src]:
            self.pass_on(msg.src, msg.offset, self.due[msg.src])
        if msg.src not in self.isr and msg.offset >= max(self.high, self.marks[0][1]):
            self.propose((*self.isr, msg.src))
        self.advance()

    def pass_on(self, follower: str, offset: int, end: int) -> None:
        what = {"offset": offset, "records": tuple(self.records[offset:end])}
        self.send(follower, "records", epoch=self.epoch, high=self.high, **what)

    def advance(self) -> None:
        """Raise the high watermark to what all in sync have, and acknowledge what is below it.

        With too few in sync it stays, and whoever waits goes on waiting.
        """
        if len(self.isr) < self.min_insync:
            return
        members = {*self.isr, *self.proposed} - {self.name}
        safe = min([self.end, *(self.ends[member] for member in members)])
        self.high = max(self.high, safe)
        while self.parked and self.parked[0][0] < self.high:
            self.reply(self.parked.pop(0)[1], "ok")

    def put_out_who_is_behind(self) -> None:
        """Propose a list without those that lack what was there `lag_max` ms ago."""
        self.marks.append((self.now, self.end))
        while len(self.marks) > 1 and self.marks[1][0] <= self.now - self.lag_max:
            self.marks.pop(0)
        since, end = self.marks[0]
        if since <= self.now - self.lag_max:
            kept = [one for one in self.isr if one == self.name or self.ends[one] >= end]
            if len(kept) < len(self.isr):
                self.propose(kept)

    def propose(self, isr: Iterable[str]) -> None:
        if not self.proposed:
            self.proposed = tuple(isr)
            self.send("ctl", "alter_isr", epoch=self.epoch, version=self.version, isr=self.proposed)

    # Following

    def fetch(self, anew: bool) -> None:
        last = self.records[-1][0] if self.records else 0
        self.send(self.leader, "fetch", epoch=self.epoch, offset=self.end, last=last, anew=anew)

    def on_records(self, msg: Message) -> None:
        have = self.end - msg.offset
        if msg.epoch == self.epoch and have >= 0:
            self.append(msg.records[have:])
            self.high = min(msg.high, self.end)
            self.fetch(anew=False)

    def on_cut(self, msg: Message) -> None:
        """What the leader does not have goes, whoever was told that it is safe."""
        if msg.epoch == self.epoch and msg.offset < self.end:
            for _, value in self.records[msg.offset :]:
                self.offsets.pop(value, None)
            del self.records[msg.offset :]
            self.disk.truncate("log", msg.offset)
            self.fetch(anew=True)

    # Both

    def on_read(self, msg: Message) -> None:
        """Answer with all that readers may see."""
        if self.leader != self.name:
            self.reply(msg, "fail", reason="not leader")
        else:
            seen = tuple(value for _, value in self.records[: self.high])
            self.reply(msg, "ok", key=msg.key, value=seen)

    def append(self, records: Iterable[Record]) -> None:
        for record in records:
            self.offsets[record[1]] = self.end
            self.records.append((record[0], record[1]))
            self.disk.append("log", record)


class Controller(Node):
    """Knows who is alive, who is in sync and who leads. It never fails here."""

    __label__ = "controller"

    brokers: tuple[str, ...] = BROKERS
    clients: tuple[str, ...] = ("p", "c")  # who is told when another broker leads
    session = 2000.0  # ms of silence after which a broker counts as dead
    min_insync = 1
    unclean = False  # True: if nobody in sync is left, anybody may lead
    eligible = False  # True: who left a list that became too short may lead (KIP-966)

    shows = ("leader", "epoch")

    def on_start(self) -> None:
        self.leader, self.epoch, self.version = "", 0, 0
        self.isr: tuple[str, ...] = self.brokers
        self.elr: tuple[str, ...] = ()  # not in sync, and yet with every acknowledged record
        self.alive: list[str] = []
        self.seen: set[str] = set()

    def on_alive(self, msg: Message) -> None:
        self.set_timer("session", self.session, broker=msg.src)
        came_back = msg.first and msg.src in self.seen
        self.seen.add(msg.src)
        if came_back:
            self.distrust(msg.src)
        if came_back or msg.src not in self.alive:
            self.alive = sorted({*self.alive, msg.src})
            if self.leader in ("", msg.src):
                self.elect()
                self.tell()
            else:
                self.tell((msg.src,))

    def distrust(self, broker: str) -> None:
        """It may have lost what its disk did not have: others go first, if there are any."""
        self.elr = tuple(one for one in self.elr if one != broker)
        others = tuple(one for one in self.isr if one != broker)
        if others or self.elr:
            self.isr = others

    def on_timer_session(self, broker: str) -> None:
        self.alive.remove(broker)
        self.change(one for one in self.isr if one != broker)
        if self.leader == broker:
            self.elect()
        self.tell()

    def on_alter_isr(self, msg: Message) -> None:
        if (msg.epoch, msg.version) == (self.epoch, self.version):
            self.change(one for one in msg.isr if one in self.alive)
        self.tell()

    def change(self, isr: Iterable[str]) -> None:
        """Keep the new list. The last one on it stays: it alone may know everything."""
        new = tuple(isr) or self.isr
        if len(new) >= self.min_insync:
            self.elr = ()
        elif self.eligible:
            self.elr = tuple(sorted({*self.elr, *self.isr} - {*new}))
        self.isr, self.version = new, self.version + 1

    def elect(self) -> None:
        """Who leads: one in sync, else one with all that was acknowledged, else perhaps anybody."""
        wanted = [*self.isr, *self.elr, *(self.alive if self.unclean else ())]
        self.leader = next((broker for broker in wanted if broker in self.alive), "")
        if self.leader:
            self.epoch += 1
            if self.leader not in self.isr:
                self.change((self.leader,))

    def tell(self, whom: Iterable[str] = ()) -> None:
        """Tell these, or everybody, who leads and who is in sync."""
        if self.leader:
            who = {"leader": self.leader, "epoch": self.epoch, "version": self.version}
            self.broadcast(whom or (*self.alive, *self.clients), "role", isr=self.isr, **who)
