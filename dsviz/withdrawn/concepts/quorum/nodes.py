"""Quorum: N replicas, R of them asked for a read, W of them awaited for a write.

The store is Dynamo-like (DeCandia et al. 2007): any coordinator serves any request, versions are
pairs (counter, coordinator), the higher one wins. What makes it weaker or stronger is an option
of `Coordinator`: R and W, whom it contacts, what it repairs, and whether stand-ins may take the
place of replicas that do not answer.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.check.invariants import Agree, NeverDecreases, fresh_reads
from dsviz.check.linearizability import linearizable
from dsviz.check.verdict import Verdict
from dsviz.sim.node import Node
from dsviz.trace import Message, Trace

Version = tuple[int, str]  # (counter, coordinator): unique, and compared in this order
NEVER: Version = (0, "")


class Replica(Node):
    """Keeps the newest version of each key it was sent, and has it on disk before it says so."""

    __label__ = "replica"

    shows = ("holds",)

    def on_start(self) -> None:
        self.versions: dict[str, Version] = {}
        self.holds: dict[str, Any] = {}
        for key in self.disk.read("keys", default=[]):
            version, self.holds[key] = self.disk.read(key)
            self.versions[key] = tuple(version)

    def on_store(self, msg: Message) -> None:
        if msg.version > self.versions.get(msg.key, NEVER):
            self.keep(msg.key, msg.version, msg.value)
        self.reply(msg, "stored", op=msg.op, key=msg.key)

    def on_fetch(self, msg: Message) -> None:
        version = self.versions.get(msg.key, NEVER)
        value = self.holds.get(msg.key)
        self.reply(msg, "value", op=msg.op, key=msg.key, version=version, value=value)

    def keep(self, key: str, version: Version, value: Any) -> None:
        """Make a version durable."""
        if key not in self.versions:
            self.disk.append("keys", key)
        self.versions[key], self.holds[key] = version, value
        self.disk.write(key, (version, value))
        self.disk.sync()


class StandIn(Replica):
    """Takes writes for a replica that does not answer, and hands them over later (a hint)."""

    __label__ = "stand-in"
    role = "stand-in"
    shows = ("hints",)
    handoff_every = 500.0  # ms

    def on_start(self) -> None:
        super().on_start()
        self.hints: dict[str, str] = {}  # "target/key" -> value, for the pictures
        self.waiting: dict[tuple[str, str], tuple[Version, Any]] = {}
        self.set_timer("handoff", self.handoff_every)

    def on_hint(self, msg: Message) -> None:
        known = self.waiting.get((msg.target, msg.key), (NEVER, None))
        if msg.version > known[0]:
            self.waiting[msg.target, msg.key] = (msg.version, msg.value)
            self.hints[f"{msg.target}/{msg.key}"] = msg.value
            self.disk.write(f"hint {msg.target}/{msg.key}", (msg.version, msg.value))
            self.disk.sync()
        self.reply(msg, "stored", op=msg.op, key=msg.key)

    def on_timer_handoff(self) -> None:
        for (target, key), (version, value) in self.waiting.items():
            self.send(target, "store", op=0, key=key, version=version, value=value)
        self.set_timer("handoff", self.handoff_every)

    def on_stored(self, msg: Message) -> None:
        self.waiting.pop((msg.src, msg.key), None)
        self.hints.pop(f"{msg.src}/{msg.key}", None)


class Coordinator(Node):
    """Serves `read` and `write` requests of clients by asking replicas."""

    __label__ = "coordinator"

    replicas: tuple[str, ...] = ("r1", "r2", "r3")
    R = 2  # replies a read waits for
    W = 2  # acknowledgments a write waits for
    contact = "all"  # or "in turn" or "at random": ask exactly R or W replicas
    repair = "off"  # or "async", or "write-back": store the newest at W before answering a read
    stand_ins: tuple[str, ...] = ()  # not empty: a sloppy quorum with hinted hand-off
    patience = 60.0  # ms to wait for the own replicas before asking stand-ins

    shows = ("waiting",)

    def on_start(self) -> None:
        self.counter = self.disk.read("counter", default=0)
        self.turn = 0
        self.pending: dict[int, Request] = {}  # by the id of the client's request

    @property
    def waiting(self) -> str:
        """How far the requests are, for the pictures: ``C: 1 of 2``."""
        return ", ".join(f"{r.msg.src}: {r.progress}" for r in self.pending.values())

    def on_write(self, msg: Message) -> None:
        # Its own next number: enough while one coordinator takes all writes. Several would have to
        # ask replicas for the newest version first, as in lab 04, or an older write may win.
        self.counter += 1
        self.disk.write("counter", self.counter)  # a version is never used twice
        self.disk.sync()
        self.store(Request(msg, self.W, (self.counter, self.name), msg.value))

    def on_read(self, msg: Message) -> None:
        self.pending[msg.id] = Request(msg, self.R)
        self.broadcast(self.choose(self.R), "fetch", op=msg.id, key=msg.key)

    def on_value(self, msg: Message) -> None:
        request = self.pending.get(msg.op)
        if request is None or request.storing:
            return  # late: this read has its R replies
        request.replies[msg.src] = msg.version
        if msg.version > request.version:
            request.version, request.value = msg.version, msg.value
        if len(request.replies) >= request.needs:
            self.finish_read(request)

    def on_stored(self, msg: Message) -> None:
        request = self.pending.get(msg.op)
        if request is None or not request.storing:
            return
        request.replies[msg.src] = request.version
        if len(request.replies) >= request.needs:
            self.answer(request)

    def on_timer_patience(self, op: int) -> None:
        request = self.pending.get(op)
        if request is None:
            return
        silent = [replica for replica in self.replicas if replica not in request.replies]
        for target, stand_in in zip(silent, self.stand_ins, strict=False):
            self.send(stand_in, "hint", target=target, **request.stored_fields())

    def store(self, request: Request) -> None:
        """Ask the replicas to store the request's version, and wait for W of them."""
        request.storing, request.needs, request.replies = True, self.W, {}
        self.pending[request.op] = request
        self.broadcast(self.choose(self.W), "store", **request.stored_fields())
        if self.stand_ins:
            self.set_timer("patience", self.patience, op=request.op)

    def finish_read(self, request: Request) -> None:
        """Answer a read that has its R replies, after or before repairing what was stale."""
        self.counter = max(self.counter, request.version[0])
        if self.repair == "write-back" and request.version != NEVER:
            self.store(request)
            return
        stale = [name for name, seen in request.replies.items() if seen < request.version]
        self.answer(request)
        if self.repair == "async":
            self.broadcast(stale, "store", **request.stored_fields())

    def answer(self, request: Request) -> None:
        """Tell the client; forget the request, so that late replies count for nothing."""
        del self.pending[request.op]
        self.cancel_timer("patience", op=request.op)
        if request.msg.kind == "read":
            self.reply(request.msg, "ok", value=request.value)
        else:
            self.reply(request.msg, "ok")

    def choose(self, count: int) -> Sequence[str]:
        """Return whom to contact: all replicas, or `count` of them, in turn or drawn by lot."""
        if self.contact == "all":
            return self.replicas
        if self.contact == "at random":
            return self.random.sample(self.replicas, count)
        first, self.turn = self.turn, self.turn + 1
        return [self.replicas[(first + i) % len(self.replicas)] for i in range(count)]


class Request:
    """What a coordinator knows of one request of a client."""

    def __init__(
        self, msg: Message, needs: int, version: Version = NEVER, value: Any = None
    ) -> None:
        self.msg = msg
        self.op = msg.id
        self.needs = needs
        self.version = version
        self.value = value
        self.storing = False
        self.replies: dict[str, Version] = {}

    @property
    def progress(self) -> str:
        """How many of the replies that it needs have come."""
        return f"{len(self.replies)} of {self.needs}"

    def stored_fields(self) -> dict[str, Any]:
        """The fields of the message that stores this version."""
        key, version, value = self.msg.key, self.version, self.value
        return {"op": self.op, "key": key, "version": version, "value": value}


class _IfSent(NeverDecreases):
    """Stays ``ok`` for a lab's solution, whose messages have other kinds."""

    def __call__(self, trace: Trace) -> Verdict:
        verdict = super().__call__(trace)
        if verdict.status != "undecided":
            return verdict
        sentence = f"No node sent an older {self.field} after a newer one."
        return Verdict(self.name, "ok", sentence, _untested=verdict.sentence)


versions_never_go_back = _IfSent("versions never go back", kind="value", field="version")
replicas_agree = Agree("replicas agree at the end", role="replica", shown="holds")

CHECKS = (linearizable, fresh_reads, versions_never_go_back)


def replicas_named(count: int) -> tuple[str, ...]:
    """Return ``("r1", …, "r<count>")``."""
    return tuple(f"r{number}" for number in range(1, count + 1))
