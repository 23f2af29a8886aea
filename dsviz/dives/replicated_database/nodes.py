"""A replicated database: three servers with one log, and monitors that say when one is missing.

Put together from the lessons: the log, its disk and its promise are those of a `Server` (08, 18);
monitors suspect, vote and renew the lease (03); whoever wants to lead asks a quorum first (04) and
numbers its reign (11); clients ask again, and nothing is done twice (05).
"""

from __future__ import annotations

from bisect import insort
from typing import Any

from dsviz import views
from dsviz.concepts.failover.cluster import App
from dsviz.dives.replicated_database._monitor import Monitor
from dsviz.dives.replicated_database._server import Server
from dsviz.sim.node import Op
from dsviz.trace import Message
from dsviz.views import Log, Status, View

MEMBERS, MONITORS = ("a", "b", "c"), ("m1", "m2", "m3")


class Watch(Monitor):
    """A monitor of lesson 03 that tells all servers when it has not heard the leader."""

    timeout = 400.0
    again = 100.0
    members: tuple[str, ...] = MEMBERS

    def on_timer_silence(self) -> None:
        self.suspicious = True
        self.broadcast(self.members, "silent", epoch=self.epoch)
        self.set_timer("silence", self.again)


class Member(Server):
    """A server of lesson 08 that can take over, and that joins again after somebody else did."""

    __label__ = "database"

    members: tuple[str, ...] = MEMBERS
    monitors: tuple[str, ...] = MONITORS
    role = "server"
    clients: tuple[str, ...] = ()  # who is told when another server leads
    waits_for = 1  # a write is acknowledged when the leader and one follower have it on disk
    lag = 2.0
    beat = 100.0  # ms between two heartbeats
    lease = 300.0  # ms that it may lead after a majority of monitors has heard it
    asks = 2  # servers, itself included, whose logs it has to know before it stands
    once = True  # a write that is asked for again is not done again

    shows = ("state", "epoch", "applied")

    def on_start(self) -> None:
        super().on_start()
        self.entries = [tuple(entry) for entry in self.entries]
        first = self.disk.read("reign") is None
        self.epoch, self.leader = self.disk.read("reign", default=(1, self.members[0]))
        self.renewed = dict.fromkeys(self.monitors, self.now if first else -self.lease)
        self.joined = first  # its log is the beginning of the leader's
        self.begins = 1 + sum(entry[0] < self.epoch for entry in self.entries)  # its own reign
        self.asked, self.votes = 0, set[str]()
        self.suspecting: dict[str, float] = {}  # which monitors suspect the leader, since when
        self.logs: dict[str, tuple[int, int]] = {}  # how far the others say that they are
        self.rebuild()
        self.remember()
        if self.leader == self.name and not first:
            self.broadcast(self.clients, "leader", epoch=self.epoch)
        self.on_timer_beat()

    @property
    def followers(self) -> tuple[str, ...]:  # type: ignore[override]
        """All others."""
        return tuple(one for one in self.members if one != self.name)

    @property
    def majority(self) -> int:
        """How many monitors have to agree."""
        return len(self.monitors) // 2 + 1

    @property
    def state(self) -> str:
        """What it does now, as the player shows it."""
        if self.leader != self.name:
            return "follows" if self.joined else "joins"
        return "leads" if self.may_answer() else "lease over"

    def data_views(self) -> list[View]:
        wal = Log(
            "WAL",
            self.entries,
            lambda entry: views.Entry(entry[1] or "new", entry[0]),
            markers={"replayed": self.applied},
            solid=self.flushed,
            legend="small number: epoch; dashed: not flushed",
        )
        if not self.may_answer():
            return [wal, Status()]
        return [wal, Status(standing="leader", lease_until=self.lease_until())]

    def remember(self) -> None:
        """Keep on disk whom it follows, and in which epoch."""
        self.disk.write("reign", (self.epoch, self.leader))
        self.disk.sync()

    def rebuild(self) -> None:
        """Make the table anew from the entries that are applied."""
        self.table = {key: value for _, key, value in self.entries[: self.applied]}
        self.places = {entry[1:]: number for number, entry in enumerate(self.entries, 1)}

    # Leading

    def may_answer(self) -> bool:
        """Tell whether a majority of monitors still keeps others from leading (03)."""
        return self.leader == self.name and self.now < self.lease_until()

    def lease_until(self) -> float:
        """Return when the lease that a majority of monitors last renewed expires."""
        return sorted(self.renewed.values())[-self.majority] + self.lease

    def on_timer_beat(self) -> None:
        if self.leader == self.name:
            self.broadcast(self.monitors, "beat", epoch=self.epoch, sent=self.now)
        elif not self.joined:
            self.broadcast(self.followers, "join", epoch=self.epoch, ends=self.ends())
        self.set_timer("beat", self.beat)

    def on_heard(self, msg: Message) -> None:
        self.renewed[msg.src] = max(self.renewed[msg.src], msg.sent)
        self.answer()

    def on_outdated(self, msg: Message) -> None:
        """Somebody leads in a newer epoch: find out who, and join."""
        if msg.epoch > self.epoch and self.leader == self.name:
            self.leader, self.joined = "", False
            self.parked.clear()

    def on_write(self, msg: Message) -> None:
        if self.leader != self.name:
            if self.leader:
                self.reply(msg, "moved", to=self.leader)
            return
        place = self.places.get((msg.key, msg.value)) if self.once else None
        if place is None:  # else it was asked before, and is done once (05)
            place = self.written + 1
            self.add(msg.key, msg.value)
        insort(self.parked, (place, msg), key=lambda one: one[0])
        self.answer()

    def add(self, key: str, value: Any) -> None:
        """Put an entry of its own reign into the log, and pass it on."""
        start = self.written
        self.keep([(self.epoch, key, value)])
        self.set_timer("pass_on", self.lag, start=start)

    def answer(self) -> None:
        """Acknowledge what is on enough disks, if it still leads.

        Entries of an older reign count only together with one of its own (11, figure 8).
        """
        ranking = sorted(self.heard.values(), reverse=True)
        upto = min([self.flushed, *ranking[self.waits_for - 1 : self.waits_for]])
        if self.may_answer() and upto >= self.begins:
            super().answer()

    def on_join(self, msg: Message) -> None:
        """A server wants to follow: what both logs share stays, all else it gets from here."""
        if self.leader == self.name and msg.epoch <= self.epoch:
            mine = dict(self.ends())
            start = max((min(end, mine.get(epoch, 0)) for epoch, end in msg.ends), default=0)
            rest = self.entries[start:]
            self.reply(msg, "rewind", epoch=self.epoch, start=start, entries=rest)

    # Following

    def ends(self) -> tuple[tuple[int, int], ...]:
        """Return where the entries of each epoch end: PostgreSQL calls these timelines."""
        found = {entry[0]: number for number, entry in enumerate(self.entries, 1)}
        return tuple(found.items())

    def tell(self) -> None:
        if self.leader != self.name:
            super().tell()

    def on_append(self, msg: Message) -> None:
        if self.joined and msg.src == self.leader:
            super().on_append(msg)

    def on_leader(self, msg: Message) -> None:
        """Somebody leads in a newer epoch."""
        if msg.epoch > self.epoch:
            self.epoch, self.leader, self.joined = msg.epoch, msg.src, False
            self.parked.clear()
            self.remember()
            self.reply(msg, "join", epoch=self.epoch, ends=self.ends())

    def on_rewind(self, msg: Message) -> None:
        """Cut off what the leader does not have, and take the rest from it (08)."""
        if msg.epoch < self.epoch or self.joined:
            return
        self.epoch, self.leader, self.joined = msg.epoch, msg.src, True
        if msg.start < self.written:
            del self.entries[msg.start :]
            self.disk.truncate("log", msg.start)
        self.applied, self.told, self.applying = min(self.applied, msg.start), 0, False
        self.cancel_timer("apply")
        self.rebuild()
        self.remember()  # all that is left of the log is on disk now, too
        self.flushed = self.upto = self.written
        self.keep(msg.entries)

    # Taking over

    def on_silent(self, msg: Message) -> None:
        """Monitors suspect the leader. If enough do, ask the others how far they are."""
        if self.leader == self.name:
            return
        self.suspecting[msg.src] = self.now
        recent = [since for since in self.suspecting.values() if self.now - since < self.beat]
        if len(recent) >= self.majority:
            self.suspecting.clear()
            self.asked, self.votes = max(self.epoch, self.asked, msg.epoch) + 1, set()
            self.logs = {self.name: self.position}
            self.broadcast(self.followers, "how_far", epoch=self.asked)
            self.stand()

    @property
    def position(self) -> tuple[int, int]:
        """How good its log is: the epoch of the last entry on disk, and how many there are."""
        return (self.entries[self.flushed - 1][0] if self.flushed else 0, self.flushed)

    def on_how_far(self, msg: Message) -> None:
        """From now on it takes nothing from the old leader: what it says here has to stay true."""
        if not self.may_answer():
            self.joined = False
            if self.leader == self.name:
                self.leader = ""
                self.parked.clear()
            self.reply(msg, "so_far", epoch=msg.epoch, log=self.position)

    def on_so_far(self, msg: Message) -> None:
        if msg.epoch == self.asked and self.leader != self.name:
            self.logs[msg.src] = msg.log
            self.stand()

    def stand(self) -> None:
        """Ask for votes, if nothing that was acknowledged can be missing here (04)."""
        if len(self.logs) >= self.asks and self.position == max(self.logs.values()):
            self.broadcast(self.monitors, "ask", epoch=self.asked, sent=self.now)

    def on_vote(self, msg: Message) -> None:
        if self.leader == self.name or msg.epoch != self.asked:
            return
        self.renewed[msg.src] = msg.sent
        self.votes.add(msg.src)
        if len(self.votes) >= self.majority:
            self.epoch, self.leader, self.joined = self.asked, self.name, True
            self.remember()
            self.heard = dict.fromkeys(self.followers, 0)
            self.broadcast((*self.followers, *self.clients), "leader", epoch=self.epoch)
            self.begins = self.written + 1
            self.add("", self.epoch)

    # Tables and reads

    def keep(self, entries: list[Any]) -> None:
        for number, entry in enumerate(entries, self.written + 1):
            self.places[tuple(entry[1:])] = number
        super().keep([tuple(entry) for entry in entries])

    def on_timer_apply(self) -> None:
        _, key, value = self.entries[self.applied]
        self.table[key] = value
        super().on_timer_apply()

    def on_read(self, msg: Message) -> None:
        """Answer from the table; first wait for the position that the client names (10)."""
        if (msg.value or 0) > self.applied:
            self.readers.append(msg)
        else:
            self.reply(msg, "ok", value=self.table.get(msg.key))

    def on_audit(self, msg: Message) -> None:
        """Whoever leads says what the database holds."""
        if self.leader == self.name:
            self.reply(msg, "ok", value=tuple(entry[1:] for entry in self.entries))
        elif self.leader:
            self.reply(msg, "moved", to=self.leader)


class Teller(App):
    """Writes through whoever leads, and reads its own writes from one server."""

    __label__ = "client"

    token = False  # True: it names the position of its last write when it reads

    def on_start(self) -> None:
        self.position, self.epoch = 0, 1
        super().on_start()

    def on_leader(self, msg: Message) -> None:
        if msg.epoch >= self.epoch:
            self.epoch = msg.epoch
            super().on_leader(msg)

    def on_timer_begin(self) -> None:
        op, leader = self._current, self.leader
        if op is not None and op.f == "read":
            self.leader = op.to
        super().on_timer_begin()
        self.leader = leader

    def request_fields(self, op: Op) -> dict[str, Any]:
        wanted = self.position if op.f == "read" and self.token else op.value
        return {"key": op.key, "value": wanted}

    def on_ok(self, msg: Message) -> None:
        self.position = max(self.position, getattr(msg, "position", 0))
        super().on_ok(msg)
