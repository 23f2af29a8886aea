"""The goal of the exercise: a database whose results never go backward."""

from __future__ import annotations

from dsviz.check._goals import extra_test, require, run, showing
from dsviz.concepts.consumer_groups import cluster
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

#: Writer, partition, offset, and a generation that says nothing about which write is newer.
_WRITES = (
    ("c2", "P1", 10, 2),
    ("c2", "P1", 20, 2),
    ("c1", "P0", 5, 2),
    ("c1", "P1", 35, 3),
    ("c2", "P1", 30, 2),
    ("c2", "P1", 30, 9),
    ("c1", "P1", 45, 1),
    ("c1", "P1", 44, 1),
    ("c1", "P1", 46, 1),
    ("c2", "P0", 100, 1),
    ("c2", "P1", 50, 4),
)
_EVERY_MS = 20


class _Biller(Node):
    """Sends its own of the `_WRITES`, each at its turn."""

    def on_start(self) -> None:
        for turn, write in enumerate(_WRITES):
            if write[0] == self.name:
                self.set_timer("write", _EVERY_MS * turn, turn=turn)

    def on_timer_write(self, turn: int) -> None:
        _, partition, offset, generation = _WRITES[turn]
        self.send("db", "write", partition=partition, offset=offset, generation=generation)

    def on_rejected(self, msg: Message) -> None:
        """Ignore it, as the lesson's consumers do."""


def goal(database: type[cluster.Database]) -> str:
    """After each write, the database holds the partition's furthest result."""
    nodes = {"c1": _Biller(), "c2": _Biller(), "db": showing(database, "rows")()}
    writes = Scenario("Writes", nodes, _EVERY_MS * len(_WRITES), Network(5))
    with extra_test("two billers write with unreliable generations"):
        _require_furthest_results(run(writes))
    return "A result never goes backward, whatever the generation says, and new ones are stored."


def _require_furthest_results(trace: Trace) -> None:
    furthest: dict[str, tuple[int, str]] = {}
    for turn, (writer, partition, offset, generation) in enumerate(_WRITES):
        rows = [rows for at, rows in trace.shown("db", "rows") if at < _EVERY_MS * (turn + 1)][-1]
        held = rows.get(partition, [None])[0]
        before, owner = furthest.get(partition, (0, writer))
        write = (
            f"Biller {writer[1]} writes offset {offset} of {partition} in generation {generation}"
        )
        if offset < before:
            newer = f"biller {owner[1]}'s newer result, for offset {before}"
            require(held == before, f"{write}, and that overwrites {newer}.")
        else:
            require(held == offset, f"{write}. That is the newest result, but it is not stored.")
            furthest[partition] = offset, writer
