"""A key-value store that counts, in three regions: its keys are divided among shards, and each
shard is a Raft group of five.

Put together from the lessons: a table says which shard has a key (20); the replicas of a shard
elect a leader and agree on a log (11); a leader answers reads alone as long as its lease runs
(03); each `add` carries a name, which the log remembers, so it counts once (05).
"""

from __future__ import annotations

from copy import copy
from dataclasses import replace
from random import Random
from types import MappingProxyType
from typing import Any, NamedTuple, cast

from dsviz.dives.sharded_store._raft.log import Entry
from dsviz.dives.sharded_store._raft.nodes import RaftNode
from dsviz.dives.sharded_store.placement import Shards, shard_of
from dsviz.sim.disk import Disk
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.trace import Message
from dsviz.views import Status, Table, View


class Request(NamedTuple):
    """A request under its own name, whichever message brings it."""

    src: str
    seq: int
    kind: str
    key: str
    value: Any
    msg: Message

    @property
    def id(self) -> int:
        """The number of that message."""
        return self.msg.id


class Folder:
    """The files of one shard on the disk of a server."""

    def __init__(self, disk: Disk, shard: str) -> None:
        self._disk, self._shard = disk, shard

    def __getattr__(self, name: str) -> Any:
        act = getattr(self._disk, name)
        if name in ("sync", "unsynced"):  # one sync covers the files of all shards
            return act
        return lambda file, *more, **options: act(f"{self._shard} {file}", *more, **options)

    def rename(self, old: str, new: str) -> None:
        """Put a file in the place of another one."""
        self._disk.rename(f"{self._shard} {old}", f"{self._shard} {new}")


class Replica(RaftNode):
    """One of five replicas of a shard: a server of lesson 11 that shares its machine."""

    election_timeout = 600.0
    randomness = 600.0
    heartbeat = 100.0
    prevote = sticky = check_quorum = True
    batch = 32
    reads = "lease"  # or "read index"; "local": as long as it believes that it leads; "any copy"
    lease = 500.0  # ms from when a heartbeat was sent; nobody else is elected within 600 ms
    names = "log"  # where the names of requests are kept: in the log, or in the leader's "memory"
    hasty = False  # True: what is asked for again is written into the log again

    server: Server
    shard = ""
    members: tuple[str, ...] = ()
    waits = False

    @property
    def peers(self) -> tuple[str, ...]:
        """The other replicas of the shard."""
        return tuple(one for one in self.members if one != self.name)

    @property
    def now(self) -> float:
        """The server's clock."""
        return self.server.now

    @property
    def random(self) -> Random:
        """The server's dice."""
        return self.server.random

    # What it does through its server

    def begin(self, server: Server, shard: str, members: tuple[str, ...]) -> None:
        """Start on a server."""
        self.server, self.shard, self.members = server, shard, members
        self.name, self.disk = server.name, Folder(server.disk, shard)  # type: ignore[assignment]
        self.eager = self.name == members[0]
        self.waits = self.disk.read("vote") is not None
        self.sent: dict[int, float] = {}  # when each round of heartbeats began
        self.on_start()

    def send(self, dst: str, kind: str, /, **body: Any) -> None:
        self.server.send(dst, kind, shard=self.shard, **body)

    def reply(self, msg: Any, kind: str, /, **body: Any) -> None:
        first = msg.msg if isinstance(msg, Request) else msg
        self.server.reply(first, kind, shard=self.shard, **body)

    def set_timer(self, name: str, ms: float, /, **data: Any) -> None:
        self.server.set_timer(name, ms, shard=self.shard, **data)

    def cancel_timer(self, name: str, /, **data: Any) -> None:
        self.server.cancel_timer(name, shard=self.shard, **data)

    def show_tail(self) -> None:
        """The log of one shard of several is nothing to look at."""

    # Leading with a lease

    def on_timer_silence(self) -> None:
        self.waits = False
        super().on_timer_silence()

    def on_request_vote(self, msg: Message) -> None:
        """Right after a restart it does not know whose lease is running, so it does not vote."""
        if not self.waits:
            super().on_request_vote(msg)

    def lead(self) -> None:
        self.sent.clear()
        self.asked.clear()
        super().lead()

    def send_round(self) -> None:
        self.sent[self.round + 1] = self.now
        super().send_round()

    def holds_lease(self) -> bool:
        """Tell whether a majority still keeps others from leading, by its own clock."""
        confirmed = self.sent.get(self.agreed(self.round, self.heard), float("-inf"))
        return self.commit >= self.first and self.now < confirmed + self.lease

    def on_read(self, msg: Any) -> None:
        leased = self.reads == "lease" and self.state == "leader" and self.holds_lease()
        if leased or self.reads == "any copy":
            self.answer_client(msg, self.data.get(msg.key))
        else:
            super().on_read(msg)

    # Counting

    def on_add(self, msg: Message) -> None:
        """Add one to a key. The request goes by its own name, so that it is known everywhere."""
        request = cast(Message, Request(msg.value, 1, "add", msg.key, 1, msg))
        if self.state == "leader" and (msg.value, 1) in self.asked and not self.hasty:
            self.asked[msg.value, 1] = request  # it is in the log already, and waits
        else:
            self.on_write(request)

    def apply(self, entry: Entry) -> Any:
        if entry.f == "add":
            entry = entry._replace(f="write", value=self.data.get(entry.key, 0) + entry.value)
        result = super().apply(entry)
        if self.names == "memory" and self.state != "leader":
            self.sessions.pop(entry.session, None)
        return result


class Server(Node):
    """A machine with replicas of several shards. When it is gone, all of them are."""

    __label__ = "server"
    role = "server"
    shards: Shards = MappingProxyType({})
    replica = Replica()

    shows = ("leads",)

    def on_start(self) -> None:
        self.replicas: dict[str, Replica] = {}
        for shard, members in self.shards.items():
            if self.name in members:
                self.replicas[shard] = copy(self.replica)
                self.replicas[shard].begin(self, shard, members)

    @property
    def leads(self) -> str:
        """Which shards it leads."""
        return " ".join(shard for shard, one in self.replicas.items() if one.state == "leader")

    @property
    def _in_flight(self) -> int:
        """The replicas' limit on unacknowledged entries, for the console's settings."""
        return self.replica.batch

    def data_views(self) -> list[View]:
        """Show each replica's counter, and mark a server that leads any shard."""
        cells = [self._cell(shard) for shard in self.shards]
        table = Table("Counter in each replica", {cells[0]: tuple(cells[1:])}, tuple(self.shards))
        if self.leads:
            return [table, Status(standing="leader")]
        campaigns = any("candidate" in one.state for one in self.replicas.values())
        return [table, Status(standing="candidate" if campaigns else "")]

    def _cell(self, shard: str) -> str:
        replica = self.replicas.get(shard)
        if replica is None:
            return "–"
        return f"{sum(replica.data.values())}{' leader' if replica.state == 'leader' else ''}"

    def pass_on(self, msg: Message) -> None:
        """Give a message to the replica that it is for."""
        getattr(self.replicas[msg.shard], f"on_{msg.kind}")(msg)

    on_add = on_read = pass_on
    on_request_vote = on_vote = on_append = on_appended = on_install = pass_on

    def on_timer_silence(self, shard: str) -> None:
        self.replicas[shard].on_timer_silence()

    def on_timer_election(self, shard: str) -> None:
        self.replicas[shard].on_timer_election()

    def on_timer_beat(self, shard: str) -> None:
        self.replicas[shard].on_timer_beat()


class App(OpenLoop):
    """What the users of a region use. It knows which shard has a key, and asks whom it believes to
    lead there; if nobody answers, the next one."""

    __label__ = "client"
    role = "client"
    again = 250.0  # ms to wait for an answer
    timeout = 1e9  # it never gives up, because a failover can take more than a second
    shards: Shards = MappingProxyType({})
    nearest = False  # True: it reads at the nearest replica, whoever leads

    def on_start(self) -> None:
        self.leaders = {shard: members[0] for shard, members in self.shards.items()}
        self.heard: dict[str, float] = {}  # when somebody answered there
        self.tried: dict[int, str] = {}  # whom it asked last for a request
        super().on_start()

    def leader_for(self, op: Op) -> str:
        """Return whom to ask."""
        shard = shard_of(op.key, len(self.shards))
        if self.nearest and op.f == "read":
            return next(one for one in self.shards[shard] if one[0] == self.name[-1])
        return self.leaders[shard]

    def next_operation(self) -> Op | None:
        op = super().next_operation()
        return op and replace(op, to=self.leader_for(op))

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"shard": shard_of(op.key, len(self.shards))}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        for request, op in self.waiting.items():
            if request not in self.tried:  # several may begin at once
                self.tried[request] = op.to
                self.set_timer("again", self.again, request=request)

    def on_timer_again(self, request: int) -> None:
        """Ask somebody else, unless others have just had an answer there, or have moved on."""
        op = self.waiting.get(request)
        if op is not None:
            shard = shard_of(op.key, len(self.shards))
            members, believed = self.shards[shard], self.leaders[shard]
            silent = self.now - self.heard.get(shard, 0.0) >= self.again
            if silent and believed == self.tried[request]:
                following = members.index(believed) + 1
                self.leaders[shard] = members[following % len(members)]
            self.ask(request, op)

    def ask(self, request: int, op: Op) -> None:
        """Ask again, under the same name."""
        self.tried[request] = self.leader_for(op)
        self.ask_again(self.tried[request], request)
        self.set_timer("again", self.again, request=request)

    def on_ok(self, msg: Message) -> None:
        """Whoever answers leads, unless any copy may."""
        if not self.nearest:
            self.leaders[msg.shard], self.heard[msg.shard] = msg.src, self.now
        super().on_ok(msg)

    def on_redirect(self, msg: Message) -> None:
        """Somebody else leads."""
        request = self._first.get(msg.re or 0, msg.re)
        op = self.waiting.get(request or 0)
        if request is not None and op is not None and msg.leader:
            self.leaders[msg.shard] = msg.leader
            self.ask(request, op)
