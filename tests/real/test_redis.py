"""Unmodified Redis clients work with a key-value node."""

import shutil
import socket
import subprocess

import pytest
import valkey
from real_support import CAPSTONE, Store, client_of, connect, read_to_end, reference

from dsviz.grading._deployment import TIME_SCALE, servers
from dsviz.grading.lab import lab_named
from dsviz.real import Cluster, _resp

pytestmark = pytest.mark.engine


def served(slug):
    return Cluster(servers(lab_named(slug), reference(slug)), time_scale=TIME_SCALE, redis=True)


@pytest.fixture(scope="module")
def cluster():
    with served(CAPSTONE) as started:
        yield started


@pytest.mark.parametrize("protocol", [2, 3])
def test_valkey_py(cluster, protocol):
    client, key, value = client_of(cluster, protocol=protocol), b"\xff\r\n", bytes(range(256))
    assert client.ping()
    assert client.get(key) is None
    assert client.set(key, value, nx=True)
    assert not client.set(key, "other", nx=True)
    assert not client.execute_command("SET", key, "", "IFEQ", "other")
    assert client.get(key) == value
    assert client.execute_command("SET", key, "", "IFEQ", value)
    assert (client.get(key), client.exists(key)) == (b"", 1)
    assert client.delete(key, "missing", key) == 1
    pipeline = client.pipeline(transaction=False).set("n", 1).get("n").set("n", 2).get("n")
    assert pipeline.execute() == [True, b"1", True, b"2"]
    with pytest.raises(valkey.ResponseError, match="unknown command or arguments for 'SET'"):
        client.set("n", 1, ex=10)


@pytest.mark.skipif(not shutil.which("redis-cli"), reason="SKIPPED LOUDLY: needs redis-tools")
def test_redis_cli_and_redis_benchmark(cluster):
    def output(program, *words, typed=""):
        command = [program, "-h", "127.0.0.1", "-p", str(cluster.redis_port), *words]
        done = subprocess.run(command, input=typed, capture_output=True, text=True, timeout=60)
        assert (done.returncode, done.stderr) == (0, "")
        return done.stdout

    assert output("redis-cli", typed='ping\nset a "b c"\nget a\ndel a\n') == "PONG\nOK\nb c\n1\n"
    report = output("redis-benchmark", "-t", "ping,set,get", "-n", "500", "-q")
    assert report.count("requests per second") == 4


@pytest.mark.parametrize(
    "sent",
    [
        b"*1\r\n$9999999999\r\n",
        b"*99999\r\n",
        b"*-5\r\n",
        b"*1\r\n$1\r\nPING\r\n",
        b"POST / HTTP/1.1\r\n\r\nSET posted 1\r\n",
        pytest.param(b"x" * (_resp.MAX_COMMAND + 1), id="a long line"),
    ],
)
def test_a_bad_command_closes_only_its_connection(cluster, sent):
    with connect(cluster.redis_port) as connection:
        connection.sendall(sent)
        assert read_to_end(connection).startswith(b"-ERR Protocol error")
    assert client_of(cluster).get("posted") is None


def test_a_command_may_arrive_in_pieces_or_as_a_plain_line(cluster):
    command = _resp.array("SET", "k", "v")
    assert not any(_resp.take_command(bytearray(command[:n])) for n in range(len(command)))
    with connect(cluster.redis_port) as connection:
        connection.sendall(command + b"\r\nget k\n")
        connection.shutdown(socket.SHUT_WR)
        assert read_to_end(connection) == b"+OK\r\n$1\r\nv\r\n"


def test_an_unknown_outcome_says_so_and_an_unsafe_retry_is_not_made():
    with Cluster({"db": Store}, redis=True, record=True) as cluster:
        client = client_of(cluster)
        cluster.pause("db", 60)
        with pytest.raises(valkey.ResponseError, match="the outcome is unknown"):
            client.set("x", 1)
        cluster.heal()
        assert client.get("x") == b"1"
        trace = cluster.trace()
    assert [op.status for op in trace.history()] == ["info", "ok"]
    assert len(trace.select(kind="write")) == 1


def test_the_quorum_register_serves_redis_clients_without_one_replica():
    with served("04-quorum") as cluster:
        client = client_of(cluster)
        client.set("x", "one")
        cluster.kill("r1")
        assert (client.get("x"), client.delete("x"), client.get("x")) == (b"one", 1, None)
        with pytest.raises(valkey.ResponseError, match="needs a handler on_cas"):
            client.set("x", 1, nx=True)


def test_a_refused_command_has_no_effect(cluster):
    client = client_of(cluster)
    with pytest.raises(valkey.ResponseError, match="transaction=False"):
        client.pipeline().set("refused", 1).execute()
    with pytest.raises(valkey.ResponseError, match="at most 60,000 bytes"):
        client.set("refused", b"\xff" * 11_000)
    assert client.get("refused") is None


def test_a_wrong_reply_ends_only_its_request():
    class Confused(Store):
        def on_delete(self, msg):
            self.reply(msg, "not_found")

        def on_cas(self, msg):
            self.reply(msg, "ok")

    with Cluster({"db": Confused}, redis=True) as cluster:
        client = client_of(cluster)
        for command in ("DEL x", "SET x 1 NX"):
            with pytest.raises(valkey.ResponseError, match="the outcome is unknown"):
                client.execute_command(*command.split())
        assert client.set("x", 1)
