"""Idempotence: the database that books payments, and the payment provider."""

from __future__ import annotations

from typing import Any, NamedTuple

from dsviz.sim.disk import DiskError
from dsviz.sim.node import Node
from dsviz.trace import Message


class Row(NamedTuple):
    """What is remembered of a key."""

    amount: Any
    receipt: str
    at: float


class Change(NamedTuple):
    """What is on the disk of something done: a row, or that there was a booking."""

    key: str = ""
    row: Row | None = None


class Database(Node):
    """Books payments and remembers keys. Each message is a transaction: all of it, or nothing.

    What it changes is on its disk before it answers, so a crash takes nothing back.
    """

    __label__ = "database"

    keeps = float("inf")  # ms for which a key is remembered

    shows = ("booked", "keys")

    def on_start(self) -> None:
        changes = self.disk.read("changes", default=[])
        self.committed = self.written = len(changes)
        self.booked = changes.count(Change())
        self.rows: dict[str, Row] = {}  # by key, the oldest first
        for key, row in changes:
            if row is not None:
                self.remember(key, row)

    @property
    def keys(self) -> int:
        """How many keys are remembered."""
        return len(self.rows)

    def on_book(self, msg: Message) -> None:
        self.done(msg, self.book(), books=msg.key)

    def on_note_and_book(self, msg: Message) -> None:
        if self.is_new(msg):
            receipt = self.book()
            self.note(msg, receipt)
            self.done(msg, receipt, books=msg.key)

    def is_new(self, msg: Message) -> bool:
        """Whether there is still something to do for this key. If not, give the old answer."""
        while self.rows and self.now >= next(iter(self.rows.values())).at + self.keeps:
            del self.rows[next(iter(self.rows))]
        row = self.rows.get(msg.key)
        if row is None:
            return True
        more = {"request": msg.request, "amount": row.amount}
        self.reply(msg, "known", value=row.receipt, **more)
        return False

    def book(self) -> str:
        self.booked += 1
        self.keep(Change())
        return f"{self.name}-{self.booked}"

    def note(self, msg: Message, receipt: str) -> None:
        row = Row(msg.value, receipt, self.now)
        self.remember(msg.key, row)
        self.keep(Change(msg.key, row))

    def keep(self, change: Change) -> None:
        self.written = self.disk.append("changes", change) + 1

    def commit(self) -> None:
        """Sync. If that fails, take the transaction back and stop: it is on no disk."""
        try:
            self.disk.sync()
        except DiskError:
            self.disk.truncate("changes", self.committed)
            raise
        self.committed = self.written

    def remember(self, key: str, row: Row) -> None:
        self.rows.pop(key, None)  # the newest stands last
        self.rows[key] = row

    def done(self, msg: Message, receipt: str, books: str | None = None) -> None:
        if self.disk.unsynced:
            self.commit()
        self.reply(msg, "done", value=receipt, request=msg.request, step=msg.step, books=books)


class Psp(Database):
    """The company that charges cards. It has a database too, in its own hands."""

    __label__ = "provider"
    role = "psp"

    on_charge = Database.on_book
    on_charge_once = Database.on_note_and_book
