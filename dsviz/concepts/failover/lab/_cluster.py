"""The clients of lab 03, and the clusters that its checks run."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

SERVERS, MONITORS = ("s1", "s2"), ("m1", "m2", "m3")
LEASE, SYNC = 150, 5  # ms: the notebook's lease, and the time allowed for a sync
SETTLED = 500  # ms: until there is a leader again


class App(OpenLoop):
    """Writes, and asks both servers again and again until one has done it."""

    def on_start(self) -> None:
        super().on_start()
        self.set_timer("again", 40)

    def on_timer_again(self) -> None:
        for server in SERVERS:
            self.ask_again(server)
        self.set_timer("again", 40)

    def on_fail(self, msg: Message) -> None:
        """Keep waiting, because the other server may be the leader."""


class Reader(OpenLoop):
    """Reads the log, which succeeds only at the leader."""


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two servers, a storage, three monitors; one client writes, and two read all the time."""
    until = int(over) + SETTLED + 50
    first = 40 + seed % 7
    writes = (  # the app does not know who leads, and tries one after the other
        Op("write", "t", f"w{at}", SERVERS[i % 2 - 1], at)
        for i, at in enumerate(range(first, until, 30))
    )

    def reads(server: str) -> Node:
        times = range(60 + 10 * (server == "s2"), until + 80, 25)
        return Reader(operations=tuple(Op("read", "t", to=server, at=at) for at in times))

    nodes: dict[str, Node] = {
        "app": App(operations=tuple(writes), timeout=400.0),
        "r1": reads("s1"),
        "r2": reads("s2"),
        "storage": classes["Storage"](),
    }
    nodes |= {name: classes["Server"]() for name in SERVERS}
    nodes |= {name: classes["Monitor"]() for name in MONITORS}
    return Scenario("two servers, one storage", nodes, until + 100, Network(2.0))


def small(
    writes: Sequence[float], reads: Sequence[float], classes: Classes, seed: int, over: float
) -> Scenario:
    """Return a run that is small enough to follow. Each read goes to s1, and 1 ms later to s2."""
    sent = tuple(Op("write", "log", f"w{n}", "s1", at) for n, at in enumerate(writes, 1))
    asked = tuple(
        Op("read", "log", to=server, at=at + ms)
        for at in reads
        for ms, server in enumerate(SERVERS)
    )
    nodes: dict[str, Node] = {"app": App(operations=sent, timeout=1000.0)} if sent else {}
    if asked:
        nodes["reader"] = Reader(operations=asked, timeout=1000.0)
    nodes |= dict.fromkeys(SERVERS, classes["Server"]())
    nodes["storage"] = classes["Storage"]()
    nodes |= dict.fromkeys(MONITORS, classes["Monitor"]())
    return Scenario("two servers, one storage", nodes, max((*writes, *reads)) + 50, Network(2.0))


#: What a stand-in sends: (ms, server, kind, epoch), and then the value if it is an append.
Script = tuple[tuple[Any, ...], ...]


class ScriptedServer(Node):
    """Stands in for a server in the steps of the storage and the monitor."""

    role = "server"
    script: Script = ()

    def on_start(self) -> None:
        for line, (at, server, *_) in enumerate(self.script):
            if server == self.name:
                self.set_timer("send", at, line=line)

    def on_timer_send(self, line: int) -> None:
        _, _, kind, epoch, *values = self.script[line]
        if kind == "request_vote":
            self.send("m1", kind, epoch=epoch, sent=self.now)
        elif kind == "append":
            self.send("storage", kind, epoch=epoch, value=values[0])
        else:
            self.send("storage", kind, epoch=epoch)

    def on_log(self, msg: Message) -> None:
        """Ignore the reply, which only the properties read."""

    on_fenced = on_vote = on_refused = on_log


def scripted(script: Script, classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run in which stand-ins send a script's messages to one monitor or the storage."""
    nodes: dict[str, Node] = {
        server: ScriptedServer(script=script) for server in sorted({line[1] for line in script})
    }
    if "Monitor" in classes:
        nodes["m1"] = classes["Monitor"]()
    else:
        nodes["storage"] = classes["Storage"]()
    return Scenario("scripted servers", nodes, max(script[-1][0], over) + 35, Network(2.0))
