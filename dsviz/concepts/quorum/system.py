"""Generated from course/04-quorum.ipynb by `make notebooks`. Do not edit."""

from dataclasses import dataclass
from dataclasses import field
from dsviz.concepts.quorum import pictures
from dsviz.sim.node import Node


class Replica(Node):
    def on_start(self):
        self.disk.sync()  # a crash may have interrupted the last sync
        self.version, self.value = self.disk.read("x", default=(0, None))

    def on_store(self, msg):
        if msg.version > self.version:  # a late message must not overwrite a newer value
            self.version, self.value = msg.version, msg.value
            self.disk.write("x", (self.version, self.value))
            self.disk.sync()
        self.reply(msg, "stored", op=msg.op)

    def on_fetch(self, msg):
        self.reply(msg, "value", op=msg.op, version=self.version, value=self.value)

    def data_views(self):  # what the player draws
        return pictures.replica(self.version)


@dataclass
class Operation:
    request: object  # the client's message
    version: int = 0
    value: object = None
    write_set: list = field(default_factory=list)
    read_set: dict = field(default_factory=dict)  # the version in each replica's reply


class Coordinator(Node):
    replicas = ("r1", "r2", "r3")
    R, W = 2, 2

    def on_start(self):
        self.operations = {}  # by request id, so that a late reply counts for no other request

    def on_write(self, msg):
        version = self.disk.read("counter", default=0) + 1
        self.disk.write("counter", version)
        self.disk.sync()
        self.operations[msg.id] = Operation(msg, version, msg.value)
        self.store(self.operations[msg.id])

    def store(self, op):
        self.broadcast(self.replicas, "store", op=op.request.id, version=op.version, value=op.value)

    def on_stored(self, msg):  # a replica has stored the write
        op = self.operations.get(msg.op)
        if op and len(op.write_set) < self.W and msg.src not in op.write_set:
            op.write_set.append(msg.src)
            if len(op.write_set) == self.W:
                self.answer(op)

    def on_read(self, msg):
        self.operations[msg.id] = Operation(msg)
        self.broadcast(self.replicas, "fetch", op=msg.id)

    def on_value(self, msg):  # a replica has replied to the read
        op = self.operations.get(msg.op)
        if op and len(op.read_set) < self.R:
            op.read_set[msg.src] = msg.version
            if msg.version > op.version:  # the highest version wins
                op.version, op.value = msg.version, msg.value
            if len(op.read_set) == self.R:
                self.finish_read(op)

    def finish_read(self, op):
        self.answer(op)

    def answer(self, op):
        self.reply(op.request, "ok", value=op.value)

    def data_views(self):
        return pictures.quorums(self, self.operations.values())


class RepairingCoordinator(Coordinator):
    def finish_read(self, op):
        self.store(op)  # on_stored answers the client when W replicas have acknowledged
