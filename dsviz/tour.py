"""The first cluster, on the start page: a leader that copies its writes to a follower."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.verdict import Verdict
from dsviz.narration import Stop, answered, arrives, fault, holds, in_flight, sent
from dsviz.sim.faults import Crash
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Entry, Ownership, View


class Leader(Node):
    """Confirms a write immediately, and copies it to the follower 100 ms later."""

    role = "server"
    shows = ("x",)

    def on_start(self) -> None:
        self.x = self.disk.read("x", default=0)

    def on_write(self, msg: Message) -> None:
        self.save(msg.value)
        self.reply(msg, "ok")
        self.set_timer("replicate", 100)

    def on_timer_replicate(self) -> None:
        self.send("follower", "copy", value=self.x)

    def on_ack(self, msg: Message) -> None:
        pass  # the client has its response already

    def save(self, value: int) -> None:
        self.x = value
        self.disk.write("x", value)
        self.disk.sync()

    def data_views(self) -> View:  # what the player draws
        return _stored_value(self.name, self.x)


class Follower(Node):
    """Stores the leader's writes, and answers reads."""

    role = "server"
    shows = ("x",)

    def on_start(self) -> None:
        self.x = self.disk.read("x", default=0)

    def on_copy(self, msg: Message) -> None:
        self.x = msg.value
        self.disk.write("x", self.x)
        self.disk.sync()
        self.reply(msg, "ack")

    def on_read(self, msg: Message) -> None:
        self.reply(msg, "ok", value=self.x)

    def data_views(self) -> View:
        return _stored_value(self.name, self.x)


def _stored_value(server: str, x: int) -> View:
    return Ownership("The value on each server", {server: [Entry(f"x = {x}", x or None)]})


def read_sees_write(trace: Trace) -> Verdict:
    """Check that the client reads the value that it was told had been written."""
    name, history = "the read sees the write", trace.history()
    if len(history) < 2 or any(op.status != "ok" for op in history):
        return Verdict(name, "undecided", "The write or the read got no response.")
    write, read = history
    if read.result == write.value:
        return Verdict(name, "ok", f"The client wrote x = {write.value} and read it back.")
    sentence = f"The write of x = {write.value} was confirmed, but the read returned {read.result}."
    return Verdict(name, "violated", sentence, read.return_ms, operations=(write.id, read.id))


def cluster(leader: Node | None = None) -> Scenario:
    """Return a client that writes x = 1 to the leader and later reads x from the follower."""
    work = (Op("write", "x", 1, "leader", at=50), Op("read", "x", to="follower", at=300))
    nodes = {
        "client": Client(operations=work, timeout=200),
        "leader": leader or Leader(),
        "follower": Follower(),
    }
    made = Scenario("A leader and a follower", nodes, 400, Network(15), checks=(read_sees_write,))
    return replace(made, _labels={"views": {"The value on each server": "disk"}})


_LEADER_CONFIRMS = sent("ok", src="leader")
_FOLLOWER_HAS_IT = holds("follower", "x = 1")
_READ_SEES_IT = answered("client", "read", result=1)

#: The narration of the first player.
STOPS = (
    Stop(
        answered("client", "write"),
        "Confirmed",
        "The leader has confirmed the write of x = 1, but the follower still has 0.",
        delay=19,
        highlight=["client", "leader", "follower", ("leader", "x = 1"), ("follower", "x = 0")],
        unless=[_FOLLOWER_HAS_IT],
    ),
    Stop(
        in_flight("copy", value=1),
        "Copy",
        "The leader now sends the new value to the follower.",
        highlight=["leader", "follower", "copy"],
    ),
    Stop(
        _READ_SEES_IT,
        "Read",
        "The client has read x from the follower, and got the value that it wrote.",
        delay=5,
        highlight=["client", "follower", ("follower", "x = 1")],
    ),
)
#: The narration of the second player, whose leader waits for the follower.
SAFE_STOPS = (
    Stop(
        in_flight("copy", value=1),
        "Copy first",
        "The leader sends x = 1 to the follower, and has not confirmed the write yet.",
        highlight=["leader", "follower", "copy"],
        unless=[_LEADER_CONFIRMS],
    ),
    Stop(
        in_flight("ack", src="follower"),
        "Acknowledgment",
        "The follower has stored x = 1, and tells the leader.",
        highlight=["leader", "follower", "ack", ("follower", "x = 1")],
    ),
    Stop(
        in_flight("ok", src="leader"),
        "Confirmed",
        "Both servers have x = 1, and only now does the leader confirm the write.",
        highlight=["client", "leader", "ok", ("leader", "x = 1"), ("follower", "x = 1")],
        given=[arrives("ack", dst="leader")],
    ),
    Stop(
        _READ_SEES_IT,
        "Read",
        "The leader has crashed, but the client still reads x = 1 from the follower.",
        delay=5,
        highlight=["client", "leader", "follower", ("follower", "x = 1")],
        given=[fault(Crash)],
    ),
)
