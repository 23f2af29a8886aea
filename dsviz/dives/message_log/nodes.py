"""A log that a city's orders go through: producers, three brokers, and a group that reads.

Put together from the lessons: brokers and their controller agree on who has a record (12, 08);
producers ask again, and a record is there once (05); consumers keep in one number what is done
(15), and a coordinator gives the log to one of them at a time (16). It is one topic partition: a
topic has many, each with a leader and a reader of its own (14).
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dsviz.concepts.idempotence.cluster import Payer
from dsviz.concepts.producer_acks import cluster as clients
from dsviz.dives.message_log import _broker as lesson_12
from dsviz.dives.message_log import _coordinator as lesson_16
from dsviz.dives.message_log._broker import Record
from dsviz.dives.message_log._member import Member
from dsviz.trace import Message
from dsviz.views import Entry, Log, Position, Status, Table, View

BROKERS = lesson_12.BROKERS
PRODUCERS, CONSUMERS = ("p1", "p2"), ("c1", "c2")
NEWEST = 1 << 30  # no epoch is higher: whoever has read nothing yet can't disagree
LOG = f"{lesson_16.TOPIC}-0"  # the topic partition


class Producer(clients.Producer, Payer):
    """Sends records to whoever leads (12), and sends them again until it is heard (05)."""

    role = "producer"
    again = 400.0

    @property
    def apis(self) -> tuple[str, ...]:  # type: ignore[override]
        """Whom it asks again."""
        return (self.leader,)

    def on_fail(self, msg: Message) -> None:
        """A refusal is not the last word: it asks again."""


class Broker(lesson_12.Broker):
    """A broker of lesson 12 whose disk takes time, and that consumers read from."""

    min_insync = 2
    lag = 5.0
    lag_max = 500.0
    beat = 200.0
    epochs = True  # a follower says of which epoch its last record is
    rebuilds = True  # who copies the log also learns which records are in it
    flushes = False  # True: nobody is told of a record before it is on the disk

    shows = ("epoch", "end")  # type: ignore[assignment]

    def data_views(self) -> list[View]:
        leads, high = self.leader == self.name, min(self.high, self.end)
        log = Log(
            "Logs",
            self.records,
            lambda record: Entry(record[1], record[0]),
            first=0,
            markers={"high watermark": high} if leads else {},
            legend="small number: epoch",
        )
        return [log, Status("leader", "leader") if leads else Status("follower")]

    def on_start(self) -> None:
        self.writes: list[Message] = []  # that wait until the disk takes them
        super().on_start()

    def on_role(self, msg: Message) -> None:
        # A controller that has restarted counts from 1 again, but an epoch has only one leader.
        if msg.epoch != self.epoch or msg.leader == self.leader:
            super().on_role(msg)

    def on_read(self, msg: Message) -> None:
        super().on_read(msg)
        held = [value for _, value in self.records[self.high :]]
        if held and self.leader == self.name:  # a check must not call them lost
            self.log(f"holds back {' '.join(held)}")

    def on_produce(self, msg: Message) -> None:
        self.write(msg)

    def on_records(self, msg: Message) -> None:
        self.write(msg)

    def write(self, msg: Message) -> None:
        """Wait until the disk takes something new; that says nothing of what is safe on it."""
        self.writes.append(msg)
        if len(self.writes) == 1:
            self.disk.sync("nothing", then="ready")

    def on_disk_ready(self, result: Any) -> None:
        waited, self.writes = self.writes, []
        for msg in waited:
            if msg.kind == "produce":
                super().on_produce(msg)
            else:
                super().on_records(msg)

    def append(self, records: Iterable[Record]) -> None:
        super().append(records)
        if not self.rebuilds and self.leader != self.name:
            self.offsets.clear()
        if self.flushes:
            self.disk.sync()

    def fetch(self, anew: bool) -> None:
        """Ask for more, and say which epoch the own log ends with, and where that begins."""
        last = self.records[-1][0] if self.epochs and self.records else self.epoch
        begins = sum(epoch < last for epoch, _ in self.records)
        what = {"offset": self.end, "last": last, "begins": begins, "anew": anew}
        self.send(self.leader, "fetch", epoch=self.epoch, **what)

    def on_fetch(self, msg: Message) -> None:
        """If nothing of that epoch is in this log, none of it may stay in the other (KIP-279)."""
        leads = self.leader == self.name and msg.epoch == self.epoch
        if leads and msg.anew and msg.begins < msg.offset and not self.knows(msg.last):
            self.reply(msg, "cut", epoch=self.epoch, offset=msg.begins)
        else:
            super().on_fetch(msg)

    def knows(self, epoch: int) -> bool:
        return any(one == epoch for one, _ in self.records)

    def on_poll(self, msg: Message) -> None:
        """A consumer asks for records from an offset on. It gets what readers may see."""
        if self.leader != self.name:
            return  # it will hear who leads
        shared = sum(epoch <= msg.last for epoch, _ in self.records) if self.epochs else self.end
        if shared < msg.offset:
            self.reply(msg, "cut", offset=shared, turn=msg.turn)
            return
        seen = self.records[msg.offset : min(self.high, msg.offset + msg.most)]
        found = ((LOG, msg.offset, len(seen)),) if seen else ()
        values = tuple(value for _, value in seen)
        last = seen[-1][0] if seen else msg.last
        self.reply(msg, "records", found=found, values=values, last=last, turn=msg.turn)


class Controller(lesson_12.Controller):
    """Knows who leads and who is in sync."""

    clients = (*PRODUCERS, *CONSUMERS, "audit")
    session = 1000.0
    eligible = True

    shows = ("leader", "in_sync")

    @property
    def in_sync(self) -> str:
        """Who is on the list."""
        return " ".join(self.isr)

    def data_views(self) -> list[View]:
        numbers = ", ".join(one.removeprefix("b") for one in self.isr)  # three names do not fit
        rows = {"leader": self.leader or "none", "ISR": numbers or "none"}
        return [Table("Partition state", rows, ("", "brokers"))]

    def on_who_leads(self, msg: Message) -> None:
        self.tell((msg.src,))


class Coordinator(lesson_16.Coordinator):
    """Gives the log to one consumer of the group, and keeps how far they are."""

    role = "controller"  # stands beside the other one
    partitions = 1
    session = 1000.0
    initial_delay = 50.0

    def data_views(self) -> list[View]:
        rows = {"generation": self.generation, "committed": self.offsets.get(LOG, 0)}
        return [Table("Consumer group", rows, ("", "value"))]


class Consumer(Member):
    """A member of lesson 16 that reads from whoever leads."""

    role = "consumer"
    work = 5.0
    fetch_every = 200.0
    heartbeat = 300.0
    session = 1000.0
    commit_every = 500.0
    finish = 50.0
    early = False  # True: it commits what it has fetched, and then does it

    shows = ("generation", "position")

    def on_start(self) -> None:
        self.leader, self.epoch = "b1", 0
        self.last = NEWEST  # epoch of the last record that it read
        self.send("ctl", "who_leads")
        super().on_start()

    @property
    def position(self) -> str:
        """Up to where it has done the log, if it has it."""
        return str(self.positions.get(LOG, ""))

    def data_views(self) -> list[View]:
        offset = self.positions.get(LOG)
        return [] if offset is None else [Position("Logs", self.leader, self.name, offset)]

    def on_role(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.leader, self.epoch = msg.leader, msg.epoch
            if self.fetching:
                self.poll()

    def on_assign(self, msg: Message) -> None:
        self.last = NEWEST  # the position comes from somebody else
        super().on_assign(msg)

    def poll(self) -> None:
        if not self.positions:
            return
        if self.now - self.heard > self.session:
            self.poll_later()  # it may have been replaced: the next heartbeat will tell
            return
        self.turn += 1
        self.fetching, self.fetched = True, self.now
        where = {"offset": self.positions[LOG], "last": self.last}
        self.send(self.leader, "poll", turn=self.turn, most=self.most, **where)

    def on_records(self, msg: Message) -> None:
        super().on_records(msg)
        if msg.turn == self.turn:
            self.last = msg.last
        if self.early and self.reached:
            self.positions |= self.reached
            self.commit()

    def on_cut(self, msg: Message) -> None:
        """The log has lost what it read last: go on where both agree, as a follower does."""
        if msg.turn == self.turn and self.positions:
            self.positions[LOG] = msg.offset
            self.poll()


class Auditor(clients.Reader):
    """Reads the whole log in the end."""

    __label__ = "auditor"
