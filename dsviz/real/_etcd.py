"""A three-member etcd to measure a store against."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any

from dsviz.engines import _servers
from dsviz.engines.etcd.gateway import _encode
from dsviz.engines.etcd.members import EtcdMembers
from dsviz.engines.proxy import Links
from dsviz.real._load import Load, Streams

MEMBERS = ("e1", "e2", "e3")
_POST = b"POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%b"
_LENGTH = re.compile(rb"content-length: *(\d+)", re.IGNORECASE)


class _NoProxies(Links):
    def add_shared(self, dst: str, port: int, who: Callable[[int], str]) -> int:
        return port


class DirectEtcd(EtcdMembers):
    """Members that connect directly, because the lessons' proxies would slow them down."""

    _protected = False  # the store that it is compared with does not pay for TLS either

    def __init__(self) -> None:
        program = _servers.find("etcd")
        self.version = program.version
        super().__init__(str(program.path), MEMBERS, 60_000)

    def _launch(self) -> None:
        self.links.close()
        self.links = _NoProxies()
        super()._launch()

    def leader_first(self) -> list[str]:
        """Wait for a leader, and return the members, starting with that one."""
        self.settle()
        leader = self.status().leader
        return sorted(MEMBERS, key=lambda name: name != leader)


class EtcdWrites(Load):
    """Writes through etcd's HTTP gateway. After a failure, a client tries the next member."""

    _timeout = 0.25  # a follower holds on to a request for a dead leader for several seconds

    def __init__(self, cluster: DirectEtcd, clients: int) -> None:
        self._ports = [cluster[name].ports[0] for name in cluster.leader_first()]
        super().__init__(self._ports[0], clients, reads=0)

    def _port_for(self, attempt: int) -> int:
        return self._ports[attempt % len(self._ports)]

    async def _request(self, streams: Streams, key: str, value: str | None) -> tuple[str, Any]:
        reader, writer = streams
        body = json.dumps({"key": _encode(key), "value": _encode(value or "")}).encode()
        writer.write(_POST % (len(body), body))
        head = await reader.readuntil(b"\r\n\r\n")
        if not head.startswith(b"HTTP/1.1 200"):
            return "info", None
        length = _LENGTH.search(head)
        await (reader.readexactly(int(length[1])) if length else reader.readuntil(b"0\r\n\r\n"))
        return "ok", None
