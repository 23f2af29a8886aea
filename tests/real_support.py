"""Small nodes and helpers for the tests of real processes."""

import socket
import time

import valkey

from dsviz import Node, views
from dsviz.grading.kit import packed
from dsviz.grading.source import compiled, executed

CAPSTONE = "F-your-own-etcd"


class Store(Node):
    syncs = True
    shows = ("size",)

    def on_start(self):
        self.data = self.disk.read("data", default={})

    @property
    def size(self):
        return len(self.data)

    def on_write(self, msg):
        self.data[msg.key] = msg.value
        self.disk.write("data", self.data)
        if self.syncs:
            self.disk.sync()
        self.reply(msg, "ok")

    def on_read(self, msg):
        self.reply(msg, "ok", value=self.data.get(msg.key))

    def data_views(self):
        return [views.Table("Data", self.data), views.Log("Keys", list(self.data))]


def reference(slug):
    """Return the classes of a lab's solution."""
    return executed(compiled(packed.read(packed.place(slug))))


def client_of(cluster, **options):
    return valkey.Valkey("127.0.0.1", cluster.redis_port, socket_timeout=20, **options)


def connect(port):
    return socket.create_connection(("127.0.0.1", port), timeout=10)


def read_to_end(connection):
    """Return what arrives until the other side closes the connection."""
    data = b""
    try:
        while chunk := connection.recv(1 << 16):
            data += chunk
    except ConnectionResetError:
        pass
    return data


def eventually(condition, seconds=15):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition never became true"
        time.sleep(0.02)
    return result
