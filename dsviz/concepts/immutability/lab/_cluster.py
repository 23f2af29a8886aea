"""The nodes that surround the learner's store and writers in lab 01, and the scenarios."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NamedTuple

from dsviz.check.timeline import field
from dsviz.concepts.immutability.lab._invariants import KEEP, LEASE
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import Table

SETTLED = 300.0
BEFORE_UNDO, SPREAD = (
    240.0,
    20,
)  # ms: when the situations with an editor begin, and by how much that varies


class Reads(Client):
    """Reads the list, and releases its lease."""

    __label__ = "reader"
    role = "reader"

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {**super().request_fields(op), "version": 0}

    def on_page(self, msg: Message) -> None:
        self.send(msg.src, "done", version=msg.version)
        self.answer("ok", msg.items)


class Returns(Node):
    """Reads the list, and asks for the same version again `later` ms afterwards."""

    __label__ = "reader"
    role = "reader"
    at = 60.0
    later = 0.0
    gives_back = False  # at once, or never

    def on_start(self) -> None:
        self.version = 0
        self.set_timer("begin", self.at)

    def on_timer_begin(self) -> None:
        self.send("store", "read", version=0)

    def on_page(self, msg: Message) -> None:
        if not self.version:
            self.version = msg.version
            self.set_timer("again", self.later)
            if self.gives_back:
                self.send("store", "done", version=msg.version)

    def on_timer_again(self) -> None:
        self.send("store", "read", version=self.version)

    def on_gone(self, msg: Message) -> None:
        pass


RETURNING = {
    "slow": Returns(at=60.0, later=LEASE - 30),
    "soon": Returns(at=140.0, later=KEEP - 30, gives_back=True),
    "late": Returns(at=100.0, later=KEEP + 160, gives_back=True),
    "dead": Returns(at=180.0, later=LEASE + 160),
}


class Browses(Node):
    """Reads new and old versions, and releases its pins, at random."""

    role = "reader"

    def on_start(self) -> None:
        self.known: list[int] = []
        self.on_timer_act()

    def on_timer_act(self) -> None:
        kind = self.random.choice(("read", "read", "again", "done"))
        if kind == "read" or not self.known:
            self.send("store", "read", version=0)
        else:
            version = self.random.choice(self.known[-3:])
            self.send("store", "done" if kind == "done" else "read", version=version)
        self.set_timer("act", self.random.randrange(15, 75))

    def on_page(self, msg: Message) -> None:
        if msg.version not in self.known:
            self.known.append(msg.version)

    def on_gone(self, msg: Message) -> None:
        pass


class Audits(Node):
    """Publishes now and then, and keeps asking for old versions, on which it has no lease."""

    role = "editor"

    def on_start(self) -> None:
        self.versions = [1]
        self.replaced: dict[int, float] = {}
        self.set_timer("publish", 50)
        self.set_timer("audit", 30)

    def on_timer_publish(self) -> None:
        self.send("store", "publish", version=self.versions[-1], items=(f"at {self.now:.0f}",))
        self.set_timer("publish", self.random.choice((30, 70, 140, 260)))

    def on_published(self, msg: Message) -> None:
        self.replaced[self.versions[-1]] = self.now
        self.versions.append(msg.version)

    def on_timer_audit(self) -> None:
        for version, since in self.replaced.items():
            if KEEP - 40 < self.now - since < LEASE + 90:
                self.send("store", "read", version=version)
        self.set_timer("audit", 23)

    def on_page(self, msg: Message) -> None:
        pass

    on_gone = on_outdated = on_page


class Undoes(Node):
    """Adds something to the list, and takes it away again at once."""

    role = "editor"
    at = 151.0

    def on_start(self) -> None:
        self.set_timer("begin", self.at)

    def on_timer_begin(self) -> None:
        self.send("store", "read", version=0)

    def on_page(self, msg: Message) -> None:
        self.before = msg.items
        self.send("store", "publish", version=msg.version, items=(*msg.items, "oops"))

    def on_published(self, msg: Message) -> None:
        if self.before is not None:
            self.send("store", "publish", version=msg.version, items=self.before)
            self.before = None

    def on_outdated(self, msg: Message) -> None:
        self.send("store", "read", version=0)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """A store, two writers with a client each, and readers that ask again."""
    until = int(over + SETTLED) + 60
    every = 37 + seed % 5

    def appends(name: str, to: str, first: int) -> Node:
        times = range(20 + first, until, every)
        return Client(
            operations=tuple(
                Op("write", "list", f"{name}{i}", to, at) for i, at in enumerate(times)
            ),
            timeout=200.0,
        )

    reads = tuple(
        Op("read", "list", to="store", at=at) for at in (*range(50, until, 90), until + 60)
    )
    nodes: dict[str, Node] = {
        "ann": appends("a", "w1", 0),
        "bob": appends("b", "w2", 1),
        "w1": classes["Writer"](),
        "w2": classes["Writer"](),
        "reader": Reads(operations=reads),
        "store": classes["Store"](),
    }
    nodes |= RETURNING
    return Scenario("a list of versions", nodes, until + 120, Network(2.0))


def undone(classes: Classes, seed: int, over: float) -> Scenario:
    """The same with somebody who changes the list and changes it back."""
    made = cluster(classes, seed, over)
    editor = Undoes(at=BEFORE_UNDO + seed % SPREAD + 1)
    return replace(made, nodes={**made.nodes, "editor": editor})


def browsing(readers: int, classes: Classes, seed: int, over: float) -> Scenario:
    """Return a store whose readers hold several versions, and read some of them more than once."""
    nodes: dict[str, Node] = {f"reader{i + 1}": Browses() for i in range(readers)}
    nodes |= {"auditor": Audits(), "store": classes["Store"]()}
    return Scenario("readers with leases", nodes, 2500, Network(2.0))


class Appends(Node):
    """Stands in for the learner's writer in a check of the store alone."""

    def on_start(self) -> None:
        self.asked: Message | None = None

    def on_write(self, msg: Message) -> None:
        self.asked = msg
        self.send("store", "read", version=0)

    def on_page(self, msg: Message) -> None:
        if self.asked is not None and self.asked.value not in msg.items:
            self.send("store", "publish", version=msg.version, items=(*msg.items, self.asked.value))
        elif self.asked is not None:
            self.on_published(msg)

    def on_published(self, msg: Message) -> None:
        if self.asked is not None:
            self.reply(self.asked, "ok")
            self.asked = None

    def on_outdated(self, msg: Message) -> None:
        self.send("store", "read", version=0)


class Send(NamedTuple):
    """A message that a scripted node sends to the store `at` ms."""

    at: float
    kind: str
    version: int
    items: tuple[str, ...] = ()


class ScriptedWriter(Node):
    """Sends the messages of its `script`, whatever the store replies."""

    __label__ = "writer"
    role = "writer"
    script: tuple[Send, ...] = ()

    def on_start(self) -> None:
        for number, one in enumerate(self.script):
            self.set_timer("send", one.at, number=number)

    def on_timer_send(self, number: int) -> None:
        one = self.script[number]
        if one.kind == "publish":
            self.send("store", one.kind, version=one.version, items=one.items)
        else:
            self.send("store", one.kind, version=one.version)

    def on_published(self, msg: Message) -> None:
        pass

    on_outdated = on_page = on_gone = on_published


class ScriptedReader(ScriptedWriter):
    """Also shows the replies that it has received."""

    __label__ = "reader"
    role = "reader"

    def on_start(self) -> None:
        self.replies: dict[str, tuple[Any, str]] = {}
        super().on_start()

    def on_page(self, msg: Message) -> None:
        items = field(msg, "items", tuple | list) or ("empty",)
        self.replies[f"{self.now:.0f} ms"] = field(msg, "version"), " ".join(map(str, items))

    def on_gone(self, msg: Message) -> None:
        self.replies[f"{self.now:.0f} ms"] = "", "gone"

    def data_views(self) -> Table:
        return Table("Replies", self.replies, ("at", "version", "items"))


def scripted(
    scripts: dict[str, tuple[Send, ...]], classes: Classes, seed: int, over: float
) -> Scenario:
    """Return the store with scripted nodes. A name that starts with w is a writer's."""
    nodes: dict[str, Node] = {
        name: (ScriptedWriter if name.startswith("w") else ScriptedReader)(script=script)
        for name, script in scripts.items()
    }
    end = max(one.at for script in scripts.values() for one in script) + 10
    return Scenario("a shopping list", {**nodes, "store": classes["Store"]()}, end, Network(2.0))


def shopping(
    writes: dict[str, dict[str, float]], end: float, classes: Classes, seed: int, over: float
) -> Scenario:
    """Return a short run in which ann and bob add items at given times, and r1 reads at `end`."""
    nodes: dict[str, Node] = {}
    for (name, items), writer in zip(writes.items(), ("w1", "w2"), strict=False):
        operations = tuple(Op("write", "list", item, writer, at) for item, at in items.items())
        nodes |= {name: Client(operations=operations, timeout=200.0), writer: classes["Writer"]()}
    reader = Reads(operations=(Op("read", "list", to="store", at=end),))
    nodes |= {"r1": reader, "store": classes["Store"]()}
    return Scenario("a shopping list", nodes, end + 10, Network(2.0))
