"""The machine's other users cannot use a server, or else it does not start on a shared hub."""

import socket
import ssl
from pathlib import Path

import pytest
from engines_support import needs

from dsviz import engines
from dsviz.engines.etcd import _tls
from dsviz.engines.etcd.gateway import Gateway
from dsviz.engines.outcome import Unknown
from dsviz.engines.ports import HOST
from dsviz.engines.valkey.members import _PASSWORD
from dsviz.errors import DsvizError
from dsviz.oncall._shop.catalog import incidents
from dsviz.oncall._shop.site import Site

pytestmark = pytest.mark.guard


def answer(port, request, context=None):
    """Return the beginning of a server's answer, or nothing if it hangs up."""
    try:
        with (
            socket.create_connection((HOST, port), 10) as plain,
            context.wrap_socket(plain, server_hostname=HOST) if context else plain as conn,
        ):
            conn.sendall(request)
            return conn.recv(100)
    except (ssl.SSLError, ConnectionError):
        return b""


def assert_needs_the_certificate(ports, folder):
    stranger = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    stranger.load_verify_locations(folder / _tls.CERTIFICATE)
    request = b"GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n"
    for port in ports:
        assert b"200 OK" in answer(port, request, _tls.client_context(folder))
        assert b"200 OK" not in answer(port, request, stranger) + answer(port, request)
        with pytest.raises(Unknown):
            Gateway("e1", port).put("x", "1", 5000)


@needs("etcd3")
def test_etcd_asks_clients_and_peers_for_its_certificate():
    with engines.EtcdCluster(size=1) as cluster:
        folder = cluster._members._workspace.folder
        assert_needs_the_certificate(cluster._members["e1"].ports, folder)
        assert folder.stat().st_mode & 0o077 == 0
        assert cluster.put("x", 1).ok


@needs("valkey.sentinel")
def test_valkey_and_its_sentinels_ask_for_a_password_that_nobody_can_see():
    import psutil

    with engines.Valkey(replicas=1, sentinels=1) as servers:
        for port in (*servers._ports.values(), servers._dial["client", "p"]):
            assert answer(port, b"INFO\r\n").startswith(b"-NOAUTH")
        for name, process in servers._processes.items():
            command = " ".join(psutil.Process(process.pid).cmdline())
            assert _PASSWORD not in command + servers.logs(name, 200).text
        assert servers._workspace.folder.stat().st_mode & 0o077 == 0
        # Valkey refuses a long command from a client that has not logged in yet.
        assert servers.command("RPUSH", "list", *["x" * 20_000] * 20).value == 20


@needs("valkey")
def test_a_paused_valkey_still_gets_the_first_command_of_a_connection():
    with engines.Valkey() as servers:
        servers.pause("p")
        assert servers.put("x", 1, timeout_ms=100).status == "info"
        servers.resume("p")
        assert servers.get("x").value == "1"


@pytest.mark.engine
@pytest.mark.parametrize("name", ["etcd", "valkey"])
def test_the_shop_s_servers_accept_only_its_own_tools(name):
    system = incidents()[f"{name}-1"].system
    if problem := system.code.problem():
        pytest.skip(problem)
    site = Site(system)
    with site.workspace:
        system.code.create(site)
        if name == "etcd":
            assert site.output("etcdctl put x 1 --command-timeout=30s") == "OK"
            ports = [site.values["etcd1"], site.values["etcd1_peer"]]
            assert_needs_the_certificate(ports, Path(site.root, "etc"))
        else:
            assert site.output("redis-cli ping") == "PONG"
            assert "requests per second" in site.output("valkey-benchmark -q -n 10 -t ping")
            assert answer(site.values["kv1"], b"INFO\r\n").startswith(b"-NOAUTH")
            assert answer(site.values["kv1"], b"AUTH batch none\r\n").startswith(b"-WRONGPASS")


@pytest.mark.parametrize(
    ("name", "flag", "recording"),
    [
        ("Kafka", "kafka", "kafka-groups"),
        ("ValkeyCluster", "valkey.cluster", "valkey-cluster"),
        ("Haproxy", "haproxy", "haproxy-balance"),
    ],
)
def test_on_a_hub_an_open_server_is_replayed(name, flag, recording, monkeypatch, capsys):
    monkeypatch.setenv("JUPYTERHUB_USER", "ada")
    engine = getattr(engines, name)
    with pytest.raises(DsvizError, match="other users of this hub"):
        engine()
    engine.open(recording, **engines.replay.load(recording).options)
    assert "was recorded from" in capsys.readouterr().out
    assert "this hub" in str(engines.available(flag))
    assert not any("hub" in str(engines.available(one)) for one in ("pg", "valkey", "etcd3"))
    monkeypatch.setenv("DSVIZ_PRIVATE_MACHINE", "1")
    assert "this hub" not in str(engines.available(flag))
