"""A cluster that stays up: its controls, its ports, and its end."""

import os
import pickle
import socket
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest
from real_support import Store, client_of, connect, eventually, read_to_end

from dsviz import DsvizError, Node
from dsviz.engines.guard import living
from dsviz.real import Cluster, _transport

pytestmark = pytest.mark.engine


@pytest.fixture(scope="module")
def cluster():
    with Cluster({"db": Store, "idle": Node}, redis=True, record=True) as started:
        yield started


def sockets(cluster, name, status):
    found = psutil.Process(cluster.status()[name].pid).net_connections("tcp")
    return [one for one in found if one.status == status]


def test_nodes_listen_only_on_this_machine(cluster):
    listening = [one for name in cluster.status() for one in sockets(cluster, name, "LISTEN")]
    assert [one.laddr.ip for one in listening] == ["127.0.0.1"] * 4


def test_the_controls_act_on_real_processes_and_connections(cluster):
    client_of(cluster).set("x", 1)
    process = psutil.Process(cluster.status()["db"].pid)
    cluster.pause("db", 60)
    eventually(lambda: process.status() == psutil.STATUS_STOPPED)
    cluster.heal()
    assert sockets(cluster, "db", "ESTABLISHED")
    cluster.partition("db")
    eventually(lambda: not sockets(cluster, "db", "ESTABLISHED"))
    cluster.heal()
    cluster.kill("db")
    assert not process.is_running()
    assert "db     killed" in repr(cluster)
    if sys.platform == "linux":
        with socket.socket() as other, pytest.raises(OSError, match="in use"):
            other.bind(cluster._plan.addresses["db"])
    cluster.restart("db")
    assert cluster.wait_for(size=1) == "db"
    assert client_of(cluster).get("x") == b"1"
    labels = [fault.label for fault in cluster.trace().faults]
    assert labels == ["pause", "partition", "crash", "restart"]


BAD_PAYLOADS = {
    "a pickle": pickle.dumps({"key": "x"}),
    "deep nesting": b"[" * 100_000,
    "not a message": b'{"a":1}',
    "a missing value": b'[1,1,0,0,"read",["key"],null,[]]',
    "not a time": b'[1,1,NaN,0,"read",["key"],null,["x"]]',
    "a special name": b'[1,1,0,0,"read",["__class__"],null,["x"]]',
    "an unknown type": b'[1,1,0,0,"read",["key"],null,[{"n":["Path",["a"],["x"]]}]]',
    "too many pages": b'[1,1,0,0,"read",["key"],null,[{"t":[%b0]}]]' % (b'{"z":[9]},' * 2001),
}


@pytest.mark.parametrize("case", [*BAD_PAYLOADS, "oversized", "replayed", "other secret", "HTTP"])
def test_a_bad_frame_closes_only_its_connection(cluster, case):
    pid, plan = cluster.status()["db"].pid, cluster._plan
    with connect(plan.addresses["db"][1]) as connection:
        connection.settimeout(_transport.HANDSHAKE_S - 1)
        secret = b"another" if case == "other secret" else plan.secret
        signer = _transport.Signer(secret, connection.recv(_transport.NONCE), "db")
        hello = b"GET / HTTP/1.1\r\n" if case == "HTTP" else signer.frame(b"idle")
        rest = {"oversized": b"\xff" * 4, "replayed": hello}.get(case, b"")
        rest = signer.frame(BAD_PAYLOADS[case]) if case in BAD_PAYLOADS else rest
        connection.sendall(hello + rest)
        assert read_to_end(connection) == b""
    assert client_of(cluster).get("missing") is None
    assert cluster.status()["db"].pid == pid
    assert "a connection failed" not in cluster.logs()  # each was refused on purpose


class Flood(Node):
    shows = ("sent", "received")
    sent = received = 0

    def on_start(self):
        if self.name == "a":
            self.set_timer("send", 500)

    def on_timer_send(self):
        self.sent += 1
        self.send("b", "data", text="x" * (1 << 20))
        if self.sent < 100:
            self.set_timer("send", 0)

    def on_data(self, msg):
        self.received += 1


def test_the_queue_for_a_paused_node_is_bounded():
    with Cluster({"a": Flood, "b": Flood}) as cluster:
        cluster.pause("b", 60)
        cluster.wait_for(30, sent=100)
        cluster.heal()
        eventually(lambda: cluster.status()["b"].shown["received"] >= 30)
        time.sleep(1)
        assert cluster.status()["b"].shown["received"] < 60


@pytest.mark.parametrize("naps", [1, 1000])
def test_a_handler_that_does_not_return_is_named(monkeypatch, naps):
    class Waits(Node):
        def on_start(self):
            for _ in range(naps):
                time.sleep(100 / naps)

    monkeypatch.setenv("DSVIZ_HANDLER_SECONDS", "0.5")
    with Cluster({"n": Waits}) as cluster:
        assert "Waits.on_start has not returned" in cluster.status()["n"].error


def test_a_data_folder_is_kept_and_belongs_to_one_cluster_at_a_time(tmp_path):
    with Cluster({"db": Store}, redis=True, data=tmp_path) as first:
        client_of(first).set("x", 1)
        with pytest.raises(DsvizError, match="another cluster is using"):
            Cluster({"db": Store}, data=tmp_path)
        with pytest.raises(DsvizError, match=f"port {first.redis_port} is in use"):
            Cluster({"db": Store}, redis=first.redis_port)
    with pytest.raises(DsvizError, match="has been stopped"):
        first.status()
    with Cluster({"db": Store}, redis=True, data=tmp_path) as second:
        assert client_of(second).get("x") == b"1"


OWNER = """
from dsviz import Node, real
cluster = real.Cluster({"a": Node, "b": Node})
cluster.pause("b", 600)
print(cluster._plan.folder, flush=True)
input()
"""


def test_nothing_outlives_a_killed_kernel_even_if_it_is_paused():
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", OWNER], **pipes) as owner:
        folder = Path(os.fsdecode(owner.stdout.readline().strip()))
        family = [one.pid for one in psutil.Process(owner.pid).children(recursive=True)]
        assert len(family) == 4  # with the supervisor and the guard
        owner.kill()
    eventually(lambda: not living(family) and not folder.exists())
