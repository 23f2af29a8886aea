"""Unmodified Redis clients work with a key-value node."""

import json
import shutil
import socket
import subprocess
from pathlib import Path

import pytest
import valkey
from real_support import CAPSTONE, Store, client_of, connect, read_to_end, reference

from dsviz._npm import npm
from dsviz.grading._lab_data.deployment import TIME_SCALE, servers
from dsviz.grading.lab import lab_named
from dsviz.real import Cluster, _redis, _resp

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


@pytest.mark.skipif(not shutil.which("redis-cli"), reason="needs redis-tools")
def test_redis_cli_and_redis_benchmark(cluster):
    def output(program, *words, typed=""):
        command = [program, "-h", "127.0.0.1", "-p", str(cluster.redis_port), *words]
        done = subprocess.run(command, input=typed, capture_output=True, text=True, timeout=60)
        assert (done.returncode, done.stderr) == (0, "")
        return done.stdout

    assert output("redis-cli", typed='ping\nset a "b c"\nget a\ndel a\n') == "PONG\nOK\nb c\n1\n"
    assert "errors: 0" in output("redis-cli", "--pipe", typed='SET "user:1" "Ada L"\n')
    assert output("redis-cli", "get", "user:1") == "Ada L\n"
    report = output("redis-benchmark", "-t", "ping,set,get", "-n", "500", "-q")
    assert report.count("requests per second") == 4


@pytest.mark.skipif(not shutil.which("npm"), reason="needs Node.js and npm")
def test_the_clients_for_node_js(cluster, tmp_path):
    def output(*command):
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, done.stderr
        return done.stdout

    folder = shutil.copytree(Path(__file__).with_name("node_clients"), tmp_path / "clients")
    if int(output("node", "-p", "parseInt(process.versions.node)")) < 20:
        pytest.skip("the clients need Node.js 20")
    options = ("--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund")
    npm(folder, "install the clients", "ci", *options)
    read = json.loads(output("node", "clients.js", str(cluster.redis_port)))
    assert len(read) == 9
    assert read == {name: f"from {name}" for name in read}


def replies_to(cluster, sent):
    """Send everything before reading anything, as a simple client does."""
    with connect(cluster.redis_port) as connection:
        connection.settimeout(60)
        connection.sendall(sent)
        connection.shutdown(socket.SHUT_WR)
        return read_to_end(connection)


@pytest.mark.parametrize("protocol", [2, 3])
def test_a_handshake_with_a_name_and_a_password(cluster, protocol):
    client = client_of(
        cluster, protocol=protocol, client_name="a", username="default", password="b"
    )
    assert client.client_getname() in ("a", b"a")
    assert client.client_id() != client_of(cluster).client_id()
    assert client.info()["loading"] == 0
    assert client.info("Cluster") == {"cluster_enabled": 0}


@pytest.mark.parametrize(
    ("sent", "error"),
    [
        (b"HELLO 4", b"-NOPROTO"),
        (b"HELLO 3 SETNAME", b"-ERR use HELLO"),
        (b"hello 3 setname a auth ann b", b"-WRONGPASS"),
        (b"AUTH ann b", b"-WRONGPASS"),
        (b"SELECT 1", b"-ERR there is only database 0"),
    ],
)
def test_a_refused_handshake_changes_nothing(cluster, sent, error):
    first, name, _ = replies_to(cluster, sent + b"\nCLIENT GETNAME\n").split(b"\r\n")
    assert first.startswith(error)
    assert name == b"$-1"  # no name, and still RESP2


@pytest.mark.parametrize(
    ("line", "words"),
    [
        (b' a  "b c"\t"" \r', [b"a", b"b c", b""]),
        (rb'"\x41\xZZ\n\q\"\\"', [b'AxZZ\nq"\\']),
        (rb"""'it\'s \n "so"'""", [rb"""it's \n "so""" + b'"']),
        (rb'a"b c" d\n', [b"ab c", rb"d\n"]),
        ('"\u00e9 \u00a0"'.encode(), ["\u00e9 \u00a0".encode()]),
    ],
)
def test_an_inline_command_has_the_quoting_of_redis(line, words):
    assert _resp.take_command(bytearray(line + b"\n")) == words


@pytest.mark.parametrize("line", [b'"a', b"it's", b'"a"b', rb'"a\"', rb"'a\'", b'{"a":1}'])
def test_unbalanced_quotes_are_refused(line):
    with pytest.raises(_resp.ProtocolError, match="unbalanced quotes"):
        _resp.take_command(bytearray(b"SET k " + line + b"\n"))


@pytest.fixture(scope="module")
def one_node():
    class InMemory(Store):
        def on_write(self, msg):
            self.data[msg.key] = msg.value
            self.reply(msg, "ok")

    with Cluster({"db": InMemory}, redis=True) as started:
        yield started


def test_a_pipeline_that_is_larger_than_the_buffers_of_its_socket(one_node):
    values = [b"%04d" % number * 10_000 for number in range(600)]
    pipeline = client_of(one_node).pipeline(transaction=False)
    for value in values:
        pipeline.set("page", value).get("page")
    assert pipeline.execute()[1::2] == values


def test_a_pipeline_beyond_the_limit_gets_an_error_for_each_command_that_is_not_run(one_node):
    client, text = client_of(one_node), b"x" * 50_000
    pipeline = client.pipeline(transaction=False)
    for number in range((_redis.MAX_PIPELINE + (40 << 20)) // len(text)):
        pipeline.echo(b"%d%b" % (number, text))
    refused = 0
    for number, reply in enumerate(pipeline.execute(raise_on_error=False)):
        if reply != b"%d%b" % (number, text):
            assert "was not run, because over 128 MiB" in str(reply)
            refused += 1
    assert 0 < refused * len(text) <= 40 << 20
    assert client.ping()


def test_many_short_commands_are_all_answered(one_node):
    assert replies_to(one_node, b"PING\n" * 20_000) == b"+PONG\r\n" * 20_000


def test_a_client_that_is_still_sending_gets_its_protocol_error(one_node):
    with pytest.raises(valkey.ResponseError, match="at most 1 MiB"):
        client_of(one_node).set("x", b"x" * (20 << 20))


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
