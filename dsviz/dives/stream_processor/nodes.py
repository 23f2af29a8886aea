"""A job that counts how often each card is used, and says it once.

Put together from the lessons: a checkpoint has the counts *and* the positions that they stand for
(02); two workers share the cards (14); what they write belongs to a transaction (17), and that
their checkpoint is complete decides it; who was replaced has an old epoch, and is not heard (03).
"""

from __future__ import annotations

from collections import Counter
from typing import Any, ClassVar, NamedTuple

from dsviz.dives.stream_processor._output import Marker, Output, Result, Transaction
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.trace import Message
from dsviz.views import Entry, Log, Queue, View

SOURCES, WORKERS = ("s1", "s2"), ("w1", "w2", "w3")
CARDS = 50


class Count(NamedTuple):
    """The result for a payment: how often its card was used by then."""

    source: str
    offset: int
    card: int
    uses: int
    payment: int  # the message with which it came


class Source(Node):
    """A log of payments. It is read from the position that the job names, and dealt out by card.

    Between two payments it puts a barrier where the job wants a checkpoint.
    """

    __label__ = "source"
    role = "broker"
    again = 1.0  # ms between two payments that are read again

    shows = ("end", "position")

    def on_start(self) -> None:
        self.payments: list[tuple[int, int]] = []  # (message, card)
        self.epoch = self.position = 0

    @property
    def end(self) -> int:
        """How many payments it has."""
        return len(self.payments)

    def on_pay(self, msg: Message) -> None:
        self.payments.append((msg.id, msg.card))
        if self.position == self.end - 1:
            self.on_timer_next()

    def on_replay(self, msg: Message) -> None:
        """A new epoch begins: go back to where its checkpoint was."""
        if msg.epoch > self.epoch:
            self.epoch, self.workers, self.barrier = msg.epoch, msg.workers, 0
            self.position = msg.positions.get(self.name, 0)
            self.dealt = dict.fromkeys(self.workers, 0)
            self.on_timer_next()

    def on_timer_next(self) -> None:
        if self.epoch and self.position < self.end:
            payment, card = self.payments[self.position]
            what = {"offset": self.position, "card": card, "payment": payment}
            self.deal(self.workers[card % 2], "payment", **what)
            self.position += 1
            self.set_timer("next", self.again)

    def on_checkpoint(self, msg: Message) -> None:
        if msg.epoch == self.epoch and msg.number > self.barrier:
            self.barrier = msg.number
            self.reply(msg, "position", epoch=msg.epoch, number=msg.number, offset=self.position)
            for worker in self.workers:
                self.deal(worker, "barrier", checkpoint=msg.number)

    def deal(self, worker: str, kind: str, **what: Any) -> None:
        """Send it with its place in the row, so that nothing overtakes or is missed."""
        self.dealt[worker] += 1
        self.send(worker, kind, epoch=self.epoch, place=self.dealt[worker], **what)

    def data_views(self) -> list[View]:
        log = Log(
            "Input partitions",
            self.payments,
            lambda payment: Entry(f"c{payment[1]}"),
            first=0,
            solid=self.position,
            legend="c7: a payment with card 7; dashed: not read yet",
        )
        return [log]


class Worker(Node):
    """Counts the payments of half of the cards, and writes each count down."""

    __label__ = "worker"
    role = "worker"
    waits = True  # at a barrier, until it is there in all sources
    transactions = True  # what it writes is seen when its checkpoint is complete
    asks = True  # whether all of its results have arrived, before it says that it has saved

    shows = ("counted", "state")

    def on_start(self) -> None:
        self.epoch, self.part, self.state = 0, 0, "spare"
        self.counts: dict[int, int] = {}
        self.rows: dict[tuple[int, str], dict[int, Message]] = {}  # what came, by epoch and source
        self.send("ctl", "hello")
        self.set_timer("beat", 50)

    @property
    def counted(self) -> int:
        """How many payments are in its counts."""
        return sum(self.counts.values())

    def on_timer_beat(self) -> None:
        self.send("ctl", "beat", epoch=self.epoch)
        self.set_timer("beat", 50)

    def on_begin(self, msg: Message) -> None:
        """The job gives it a part of the cards, with the counts of a checkpoint."""
        if msg.epoch > self.epoch:
            self.epoch, self.part, self.state = msg.epoch, msg.part, "works"
            self.counts = dict(msg.counts)
            self.checkpoint: int = msg.checkpoint + 1  # the one that is written next
            self.done = dict.fromkeys(SOURCES, 0)  # places in the rows
            self.saved: dict[int, dict[int, int]] = {}  # counts by checkpoint, not yet sent
            self.missing: Counter[int] = Counter()  # by checkpoint, results without an answer
            self.reached = dict.fromkeys(SOURCES, 0)  # the barrier that it has come to
            self.work()

    def on_replaced(self, msg: Message) -> None:
        """Somebody else has its part."""
        if msg.epoch == self.epoch:
            self.epoch, self.state = 0, "spare"

    def on_payment(self, msg: Message) -> None:
        self.rows.setdefault((msg.epoch, msg.src), {})[msg.place] = msg
        self.work()

    on_barrier = on_payment

    def work(self) -> None:
        """Take what is next in each row."""
        for source in SOURCES if self.epoch else ():
            row = self.rows.get((self.epoch, source), {})
            while not self.waits or self.reached[source] < self.checkpoint:
                msg = row.pop(self.done[source] + 1, None)
                if msg is None:
                    break
                self.done[source] += 1
                if msg.kind == "payment":
                    self.count(msg)
                else:
                    self.reached[source] = msg.checkpoint
                    self.save_when_all_are_there()

    def count(self, msg: Message) -> None:
        self.counts[msg.card] = self.counts.get(msg.card, 0) + 1
        made = Count(msg.src, msg.offset, msg.card, self.counts[msg.card], msg.payment)
        transaction = (f"part {self.part}", self.epoch, self.checkpoint)
        result = Result(self.name, self.epoch, made, transaction if self.transactions else None)
        self.missing[self.checkpoint] += self.asks
        what = {"epoch": self.epoch, "checkpoint": self.checkpoint}
        self.send("out", "produce", value=result, acks=0, **what)

    def on_written(self, msg: Message) -> None:
        """A result has arrived."""
        if msg.epoch == self.epoch:
            self.missing[msg.checkpoint] -= self.asks
            self.tell()

    def save_when_all_are_there(self) -> None:
        if min(self.reached.values()) >= self.checkpoint:
            self.saved[self.checkpoint] = dict(self.counts)
            self.checkpoint += 1
            self.tell()
            self.work()

    def tell(self) -> None:
        """Send the job what was saved, once all results that belong to it have arrived."""
        for number in [one for one in self.saved if not self.missing[one]]:
            what = {"part": self.part, "counts": self.saved.pop(number)}
            self.send("ctl", "saved", epoch=self.epoch, number=number, **what)

    def data_views(self) -> list[View]:
        rows = (self.rows.get((self.epoch, source), {}) for source in SOURCES)
        waiting = [msg for row in rows for msg in row.values() if msg.kind == "payment"]
        return [Queue("Buffered payments", [f"c{msg.card}" for msg in waiting])]


def _output_cell(stored: tuple[int, Any]) -> Entry:
    _, one = stored
    checkpoint = one.transaction[2] if one.transaction else None
    if type(one) is Marker:
        return Entry("✓" if one.committed else "✗", checkpoint)
    return Entry(f"c{one.record.card}", checkpoint)


class Results(Output):
    """The log of results. A transaction that stays open too long is given up: readers wait."""

    role = "output"
    limit = 5000.0

    shows: ClassVar[Any] = ("end", "stable")

    def on_start(self) -> None:
        super().on_start()
        # It has no other replica, so it leads even if the coordinator's answer never comes.
        self.leader, self.epoch, self.isr = self.name, 1, (self.name,)
        written = dict.fromkeys(one.transaction for _, one in self.records)
        decided = self.outcomes
        self.open: list[Transaction] = [one for one in written if one and one not in decided]
        for transaction in self.open:  # from before a restart
            self.set_timer("limit", self.limit, transaction=transaction)

    def on_produce(self, msg: Message) -> None:
        transaction = msg.value.transaction
        if transaction and transaction not in self.open:
            if transaction in self.outcomes or transaction[1] < self.fences.get(transaction[0], 0):
                return  # from a worker that has been replaced
            self.open.append(transaction)
            self.set_timer("limit", self.limit, transaction=transaction)
        super().on_produce(msg)
        self.reply(msg, "written", epoch=msg.epoch, checkpoint=msg.checkpoint)

    def on_timer_limit(self, transaction: Transaction) -> None:
        self.end_transaction(transaction, False)

    def on_decided(self, msg: Message) -> None:
        given_up = [one for one, committed in self.outcomes.items() if not committed]
        lost = tuple(one for one in msg.committed if one in given_up)
        for transaction in msg.committed:
            self.end_transaction(transaction, True)
        for transaction in [*self.open]:
            if transaction[1] < msg.epoch:
                self.end_transaction(transaction, False)
        self.fences = dict.fromkeys(("part 0", "part 1"), msg.epoch)
        self.reply(msg, "noted", committed=msg.committed, lost=lost)

    def end_transaction(self, transaction: Transaction, committed: bool) -> None:
        if transaction in self.open:
            self.open.remove(transaction)
            self.append([(self.epoch, Marker(transaction, committed))])
            self.advance()

    def on_read(self, msg: Message) -> None:
        """Answer with what is committed from an offset on, and with where to read on."""
        decided, end = self.outcomes, self.stable
        results = [one for _, one in self.records[msg.offset : end] if type(one) is Result]
        seen = [one for one in results if not one.transaction or decided[one.transaction]]
        if end > msg.offset:
            counts = tuple(one.record for one in seen)
            self.reply(msg, "results", offset=msg.offset, end=end, counts=counts)

    def data_views(self) -> list[View]:
        legend = "dashed: not readable yet; ✓ commit; ✗ abort"
        solid = self.stable
        return [Log("Output", self.records, _output_cell, first=0, solid=solid, legend=legend)]


class Bank(OpenLoop):
    """Has payments written down, and wants to know of each how often the card was used by then."""

    __label__ = "client"

    timeout = 4000.0
    looks = 50.0  # ms between two looks at the results

    def on_start(self) -> None:
        self.offset = 0
        self.set_timer("look", self.looks)
        super().on_start()

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"card": op.value}

    def on_timer_look(self) -> None:
        self.send("out", "read", offset=self.offset)
        self.set_timer("look", self.looks)

    def on_results(self, msg: Message) -> None:
        if msg.offset == self.offset:  # else these are known already
            self.offset = msg.end
            for one in msg.counts:
                self.answer("ok", one.uses, one.payment)
