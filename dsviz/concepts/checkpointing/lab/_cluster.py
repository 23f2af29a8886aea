"""The logs that the operator of lab 02 reads, and the nodes that rely on its checkpoints."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cache
from random import Random

from dsviz import views
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

Entry = tuple[float, str, int]  # when it was written (ms), key, value
#: Returns the entries of a log, given its name and the seed.
Contents = Callable[[str, int], tuple[Entry, ...]]

BARRIER, PERIOD = "barrier", 100  # ms between two barriers
SYNC, SETTLED = 10.0, 300  # ms that a disk takes; ms to recover
LATER = {"a": 0, "b": 35}  # ms by which a log has its barriers later
LENGTH = 1200  # ms
#: The message that announces a barrier to each node.
RECIPIENTS = {"sink": "barrier", "coord": "saved"}


@cache
def log(name: str, seed: int) -> tuple[Entry, ...]:
    """Return what a log gets: a record each 7 ms, all different, and barriers among them."""
    draw = Random(f"{seed}/{name}")
    records = [(7.0 * i, f"{name}{draw.randrange(3)}", draw.randrange(1, 10_000))
               for i in range(LENGTH // 7)]  # fmt: skip
    return _with_barriers(name, records)


def short_logs(times: Mapping[str, tuple[int, ...]]) -> Contents:
    """Return logs that fit in a picture, with records at these times after each barrier of a."""

    def contents(name: str, seed: int) -> tuple[Entry, ...]:
        key, values = {"a": ("cat", (5, 2, 7, 4, 1)), "b": ("dog", (3, 6, 8))}[name]
        written = [start + ms for start in range(0, LENGTH, PERIOD) for ms in times[name]]
        return _with_barriers(
            name, [(float(ms), key, values[i % len(values)]) for i, ms in enumerate(written)]
        )

    return contents


def _with_barriers(name: str, records: list[Entry]) -> tuple[Entry, ...]:
    barriers = [(PERIOD * n + LATER[name] + 0.5, BARRIER, n) for n in range(1, LENGTH // PERIOD)]
    return tuple(sorted([*records, *barriers]))


def _cell(entry: Entry) -> views.Entry:
    _, key, value = entry
    return views.Entry(f"B{value}", BARRIER) if key == BARRIER else views.Entry(f"{key} {value}")


class Log(Node):
    """Can be read from any offset."""

    __label__ = "log"
    entries: tuple[Entry, ...] = ()

    def on_fetch(self, msg: Message) -> None:
        asked = self.entries[msg.offset : msg.offset + 10]
        found = tuple((key, value) for at, key, value in asked if at <= self.now)
        if found:
            self.reply(msg, "entries", offset=msg.offset, entries=found)

    def data_views(self) -> views.View:
        written = [entry for entry in self.entries if entry[0] <= self.now]
        return views.Log("Input logs", written, _cell, first=0, legend="B1 is barrier 1")


class Told(Node):
    """Receives announcements, and relies on them: the sink and the coordinator."""

    def on_start(self) -> None:
        self.announced: list[str] = []

    def on_barrier(self, msg: Message) -> None:
        self.announced.append(f"barrier {msg.n}")

    def on_saved(self, msg: Message) -> None:
        self.announced.append(f"saved {msg.n}")

    def data_views(self) -> views.View:
        return views.Log("Announced checkpoints", self.announced)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the operator between its two logs, the sink and the coordinator."""
    nodes: dict[str, Node] = {name: Log(entries=log(name, seed)) for name in LATER}
    nodes["op"] = classes["Operator"]()
    nodes["sink"] = views.with_label("sink", Told())
    nodes["coord"] = views.with_label("coordinator", Told())
    return Scenario("two logs", nodes, over + SETTLED + 50, Network(2.3), sync_ms=SYNC)
