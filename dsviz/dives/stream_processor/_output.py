"""Exactly-once processing: an output log with the results and markers of transactions."""

from __future__ import annotations

from typing import Any, ClassVar, NamedTuple

from dsviz.dives.stream_processor._topic import TopicPartition
from dsviz.sim.recovery import write_again
from dsviz.trace import Message

Transaction = tuple[str, int, int]  # (transactional id, epoch, how many it had before)


class Result(NamedTuple):
    """What is written for a record of the input."""

    by: str
    number: int
    record: Any  # its offset, as a rule
    transaction: Transaction | None


class Marker(NamedTuple):
    """The coordinator's word on a transaction, in the log behind its results."""

    transaction: Transaction
    committed: bool


class Output(TopicPartition):
    """A log of results. What a reader sees of it depends on the reader."""

    __label__ = "output topic"

    shows: ClassVar[Any] = ("end", "stable")

    def on_start(self) -> None:
        write_again(self.disk, "log")
        super().on_start()
        self.fences: dict[str, int] = {}  # the newest epoch of each transactional id
        for _, one in self.records:
            if one.transaction:
                self.fence(one.transaction)

    def on_produce(self, msg: Message) -> None:
        if msg.value.transaction and not self.fence(msg.value.transaction):
            return  # from a processor that has been replaced
        if Marker(msg.value.transaction, False) in self.offsets:
            return  # its transaction was given up
        super().on_produce(msg)

    def fence(self, transaction: Transaction) -> bool:
        """Whether nobody newer has this transactional id. From now on nobody older has it."""
        name, epoch, _ = transaction
        self.fences[name] = max(epoch, self.fences.get(name, 0))
        return epoch == self.fences[name]

    @property
    def outcomes(self) -> dict[Transaction, bool]:
        """What became of each transaction that is decided."""
        return {one.transaction: one.committed for _, one in self.records if type(one) is Marker}

    @property
    def stable(self) -> int:
        """The last stable offset: the first result of a transaction that is open, else the end."""
        decided = self.outcomes
        for offset, (_, one) in enumerate(self.records):
            if type(one) is Result and one.transaction and one.transaction not in decided:
                return offset
        return self.end
