"""Leader–follower replication: one log, copied by its followers, and what "done" may mean.

A server writes an entry, has it flushed to its disk, and applies it, in this order: only then do
readers see it. A client of the leader is answered when `waits_for` followers have done one of these
three, the `promise`.
"""

from __future__ import annotations

from typing import Any

from dsviz.sim.disk import DiskError
from dsviz.sim.node import Node
from dsviz.sim.recovery import write_again
from dsviz.trace import Message


class Server(Node):
    """Holds the log. With `followers` it leads; else it copies what its leader sends."""

    followers: tuple[str, ...] = ()
    waits_for = 0  # followers; 0: nobody (asynchronous)
    promise = "flushed"  # or "written", or "applied"
    lag = 0.0  # ms until a new entry is passed on
    apply_ms = 0.5  # for each entry
    stall = (0.0, 0.0)  # from when until when nothing is applied, because of a long query

    shows = ("written", "flushed", "applied")

    def on_start(self) -> None:
        write_again(self.disk, "log")
        stored = self.disk.read("log", default=[])
        # A power loss may keep an entry and lose the one before it, so each has its position.
        whole = next((i for i, (at, _) in enumerate(stored) if at != i), len(stored))
        if whole < len(stored):
            self.disk.truncate("log", whole)
            self.disk.sync()
        self.entries: list[Any] = [entry for _, entry in stored[:whole]]
        self.flushed = self.applied = self.told = self.written
        self.syncing = False
        self.applying = False
        self.leader = ""
        self.heard = dict.fromkeys(self.followers, 0)  # how far each follower is, by its word
        self.parked: list[tuple[int, Message]] = []  # who waits for an entry to be safe
        self.unsent: list[int] = []  # entries to pass on as soon as they are flushed here
        self.readers: list[Message] = []  # who waits for an entry to be applied

    @property
    def written(self) -> int:
        """How many entries the log has."""
        return len(self.entries)

    # Leading

    def on_timer_pass_on(self, start: int) -> None:
        self.unsent.append(start)
        self.pass_on()

    def pass_on(self) -> None:
        """Send what is due and flushed: no follower may have what a power loss takes from here."""
        while self.unsent and self.unsent[0] < self.flushed:
            start = self.unsent.pop(0)
            entries = self.entries[start : start + 1]
            self.broadcast(self.followers, "append", start=start, entries=entries)

    def on_done(self, msg: Message) -> None:
        """A follower says how far it is."""
        self.heard[msg.src] = max(self.heard[msg.src], msg.upto)
        self.answer()

    def on_behind(self, msg: Message) -> None:
        """A follower lacks what came before."""
        entries = self.entries[msg.upto : self.flushed]
        self.reply(msg, "append", start=msg.upto, entries=entries)

    def answer(self) -> None:
        """Answer those whose entry is as safe as was promised."""
        ranking = sorted(self.heard.values(), reverse=True)
        upto = min([self.flushed, *ranking[self.waits_for - 1 : self.waits_for]])
        while self.parked and self.parked[0][0] <= upto:
            position, msg = self.parked.pop(0)
            self.reply(msg, "ok", position=position)

    # Following

    def on_append(self, msg: Message) -> None:
        self.leader = msg.src
        if msg.start > self.written:
            self.send(msg.src, "behind", upto=self.written)
        else:
            self.keep(msg.entries[self.written - msg.start :])

    def tell(self) -> None:
        """Say how far this follower is, by what it was told to promise."""
        upto = getattr(self, self.promise)
        if self.leader and upto > self.told:
            self.told = upto
            self.send(self.leader, "done", upto=upto)

    # Both: write, flush, apply

    def keep(self, entries: list[Any]) -> None:
        for entry in entries:
            self.disk.append("log", (self.written, entry))
            self.entries.append(entry)
        self.progress()

    def progress(self) -> None:
        if self.flushed < self.written and not self.syncing:
            self.syncing = True
            self.upto = self.written
            self.disk.sync(then="flushed")
        if self.applied < self.flushed and not self.applying:
            self.applying = True
            begin, end = self.stall
            waits = end - self.now if begin <= self.now < end else 0.0
            self.set_timer("apply", waits + self.apply_ms)
        self.tell()

    def on_disk_flushed(self, result: Any) -> None:
        """One sync covers all that was written when it began."""
        if isinstance(result, DiskError):
            raise result  # nobody knows what is on the disk: stop, as in lesson 18
        self.syncing, self.flushed = False, self.upto
        self.pass_on()
        self.answer()
        self.progress()

    def on_timer_apply(self) -> None:
        self.applying = False
        self.applied += 1
        waiting, self.readers = self.readers, []
        for msg in waiting:
            self.on_read(msg)
        self.progress()

    # Readers

    def on_read(self, msg: Message) -> None:
        """Answer, or wait in `readers` for the entry that the client names."""
        raise NotImplementedError
