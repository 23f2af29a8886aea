"""Runs of a quorum store, for the tests of the core.

`inversion` has nodes of its own, because many tests quote its messages, times and shown values,
and should not fail when a lesson is rewritten. The long runs come from lesson 04.
"""

from dataclasses import dataclass, field, replace

from dsviz.check.invariants import NeverDecreases, fresh_reads
from dsviz.check.linearizability import linearizable
from dsviz.concepts.quorum import demos, system
from dsviz.sim.faults import Crash, Cut
from dsviz.sim.latency import WARS
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import with_label

REPLICAS = ("r1", "r2", "r3")
UNWRITTEN = ((0, ""), None)  # a version and its value
CHECKS = (
    linearizable,
    fresh_reads,
    NeverDecreases("versions never go back", kind="value", field="version"),
)


class Replica(Node):
    __label__ = "replica"
    shows = ("holds",)

    def on_start(self):
        self.data = self.disk.read("data", default={})

    @property
    def holds(self):
        return {key: value for key, (_, value) in self.data.items()}

    def on_store(self, msg):
        if msg.version > self.data.get(msg.key, UNWRITTEN)[0]:
            self.data[msg.key] = (msg.version, msg.value)
            self.disk.write("data", self.data)
            self.disk.sync()
        self.reply(msg, "stored", op=msg.op, key=msg.key)

    def on_fetch(self, msg):
        version, value = self.data.get(msg.key, UNWRITTEN)
        self.reply(msg, "value", op=msg.op, key=msg.key, version=version, value=value)


@dataclass
class Round:
    request: Message
    awaits: str
    newest: tuple = UNWRITTEN
    replied: set = field(default_factory=set)


class Coordinator(Node):
    """Waits for two replicas."""

    __label__ = "coordinator"
    shows = ("waiting",)
    replicas = REPLICAS
    in_turn = False  # ask only the next two replicas, so that a test knows who answers
    repair = "off"  # or "async" or "write-back": after or before a read is answered

    def on_start(self):
        self.rounds, self.order = {}, list(self.replicas)

    @property
    def waiting(self):
        return ", ".join(f"{r.request.src}: {len(r.replied)} of 2" for r in self.rounds.values())

    def on_write(self, msg):
        counter = self.disk.read("counter", default=0) + 1
        self.disk.write("counter", counter)
        self.disk.sync()
        self.store(msg, (counter, self.name), msg.value)

    def on_read(self, msg):
        self.rounds[msg.id] = Round(msg, "value")
        self.ask(msg, "fetch")

    def on_value(self, msg):
        if not (done := self.completed_by(msg)):
            return
        version, value = done.newest
        if self.repair == "write-back":
            self.store(done.request, version, value)
            return
        self.reply(done.request, "ok", value=value)
        if self.repair == "async":
            self.ask(done.request, "store", version=version, value=value)

    def on_stored(self, msg):
        if done := self.completed_by(msg):
            result = {"value": done.newest[1]} if done.request.kind == "read" else {}
            self.reply(done.request, "ok", **result)

    def store(self, request, version, value):
        self.rounds[request.id] = Round(request, "stored", (version, value))
        self.ask(request, "store", version=version, value=value)

    def ask(self, request, kind, **fields):
        asked = self.order[:2] if self.in_turn else self.replicas
        self.order.append(self.order.pop(0))
        self.broadcast(asked, kind, op=request.id, key=request.key, **fields)

    def completed_by(self, msg):
        """Count a reply, and return its round if that now has a quorum."""
        pending = self.rounds.get(msg.op)
        if pending is None or pending.awaits != msg.kind:
            return None
        pending.replied.add(msg.src)
        if msg.kind == "value" and msg.version > pending.newest[0]:
            pending.newest = (msg.version, msg.value)
        return self.rounds.pop(msg.op) if len(pending.replied) == 2 else None


def _client(label, *operations):
    return with_label(label, Client(operations=operations))


def inversion(repair="off", network="exact"):
    """Return a write that reaches only r1. A then reads from r1 and r2, and B from r2 and r3.

    On any other network than ``exact``, the reads race and the seed decides who answers.
    """
    exact = network == "exact"
    nodes = {
        "C": _client("writer", Op("write", "x", "v1", "k1", 0), Op("write", "x", "v2", "k1", 100)),
        "A": _client("reader", Op("read", "x", to="k2", at=200)),
        "B": _client("reader", Op("read", "x", to="k2", at=300 if exact else 203)),
        "k1": Coordinator(),
        "k2": Coordinator(repair=repair, in_turn=exact),
    } | dict.fromkeys(REPLICAS, Replica())
    faults = (Cut("k1", "r2", at=90), Cut("k1", "r3", at=90), Crash("k1", at=130))
    links = Network("lan", by_kind=demos.wars(network)) if network in WARS else Network(network)
    return Scenario("one writer, two readers", nodes, 500, links, faults, CHECKS)


def sloppy_quorum(sloppy=True):
    """Return nine seconds of writes and reads, during six of which k1 reaches only r3."""
    if sloppy:
        return demos.Store(system.Replica).long_partition(SloppyCoordinator())
    return replace(demos.Store(Replica).long_partition(Coordinator()), name="strict quorum")


def staleness(trials, N=3, R=1, W=1):
    """Return a client that writes and at once reads, on random latencies."""
    replicas = tuple(f"r{n}" for n in range(1, N + 1))
    return demos.Store(system.Replica).trials(
        system.Coordinator(replicas=replicas, R=R, W=W), trials
    )


class SloppyCoordinator(system.Coordinator):
    """Sends hints to other nodes for the replicas that stay silent."""

    fallbacks = ("h1", "h2")

    def store(self, op):
        super().store(op)
        self.set_timer("fallback", 25, request_id=op.request.id)

    def on_timer_fallback(self, request_id):
        op = self.operations[request_id]
        if len(op.write_set) < self.W:
            silent = [replica for replica in self.replicas if replica not in op.write_set]
            for replica, node in zip(silent, self.fallbacks, strict=False):
                self.send(
                    node, "hint", target=replica, op=request_id, version=op.version, value=op.value
                )
