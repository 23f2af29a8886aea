"""The shop on an etcd cluster of three members."""

from __future__ import annotations

import functools
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Any

from dsviz.engines.etcd import _tls, available
from dsviz.engines.etcd.gateway import Gateway
from dsviz.engines.outcome import NotDone
from dsviz.engines.ports import HOST, free_ports
from dsviz.engines.process import Process
from dsviz.oncall._shop.ledger import Ledger
from dsviz.oncall._shop.site import Service, Site
from dsviz.oncall._shop.systems._programs import beside, listens, tool_problem, version_of

SERVERS = ("etcd1", "etcd2", "etcd3")
TIMEOUT_MS = 3000
#: etcdctl refuses an option that is also set as a variable.
OWN_ENDPOINTS = """\
for word; do case $word in --) break;; --endpoints | --endpoints=*) unset ETCDCTL_ENDPOINTS;; esac
done"""

version = functools.partial(version_of, "etcd")


def problem() -> str | None:
    """Return what is missing."""
    return available() or tool_problem("etcd", "etcdctl")


def create(site: Site) -> None:
    """Start the members."""
    etc = site.root / "etc"
    _tls.create(etc)
    site.variables |= {
        f"ETCDCTL_{name}": str(etc / _tls.CERTIFICATE) for name in ("CACERT", "CERT")
    }
    site.variables["ETCDCTL_KEY"] = str(etc / _tls.KEY)
    ports = free_ports(2 * len(SERVERS))
    for name, port, peer in zip(SERVERS, ports[::2], ports[1::2], strict=True):
        site.values |= {name: port, f"{name}_peer": peer}
    for name, port, peer in zip(SERVERS, ports[::2], ports[1::2], strict=True):
        template = site.system.files["etc/{name}.yml"]
        config = site.write(f"etc/{name}.yml", template, name=name, port=port, peer=peer)
        argv = [str(beside("etcd", "etcd")), "--config-file", str(config)]
        process = Process(name, argv, site.workspace, site.environment)
        site.add_service(Service(process, functools.partial(listens, port)))
    site.variables["ETCDCTL_ENDPOINTS"] = ",".join(f"{HOST}:{port}" for port in ports[::2])
    for tool in ("etcdctl", "etcdutl"):
        if beside("etcd", tool).is_file():  # 3.4 has no etcdutl
            site.add_tool(tool, [beside("etcd", tool)], OWN_ENDPOINTS)
    site.start(*SERVERS)


class Client:
    """One worker of the shop. It uses the first member that accepts its connection."""

    REQUESTS = ("product_page", "checkout")
    WRITE = "checkout"

    def __init__(self, config: dict[str, Any], ledger: Ledger) -> None:
        tls = _tls.client_context(Path("etc"))
        self._members = [Gateway(f"{HOST}:{port}", port, tls) for port in config["ports"]]

    def _call(self, request: Callable[[Gateway], object]) -> None:
        for member in self._members:
            try:
                request(member)
                return
            except NotDone:
                if member is self._members[-1] or listens(member.port):
                    raise

    def product_page(self, number: int) -> None:
        """Read the prices, which may be slightly stale."""
        self._call(lambda member: member.get("/shop/prices", True, TIMEOUT_MS))

    def checkout(self, number: int) -> None:
        """Store an order."""
        self._call(lambda member: member.put(f"/shop/orders/{number}", "paid", TIMEOUT_MS))


def missing(site: Site, orders: Collection[int]) -> set[int]:
    """Return the orders that the cluster does not have."""
    keys = site.output("etcdctl get /shop/orders/ --prefix --keys-only --command-timeout=3s")
    stored = {line.removeprefix("/shop/orders/") for line in keys.splitlines()}
    return {order for order in orders if str(order) not in stored}
