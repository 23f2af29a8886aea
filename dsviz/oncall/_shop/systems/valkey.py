"""The shop's carts in a Valkey cluster of three primaries."""

from __future__ import annotations

import functools
import os
import secrets
from collections.abc import Collection
from typing import Any

from dsviz.engines.ports import HOST, free_ports
from dsviz.engines.process import Process
from dsviz.engines.valkey import available
from dsviz.errors import DsvizError
from dsviz.oncall._shop.ledger import Ledger
from dsviz.oncall._shop.site import Service, Site
from dsviz.oncall._shop.systems._programs import beside, listens, tool_problem, version_of

SERVERS = ("kv1", "kv2", "kv3")
#: Hash tags, one for each server. valkey.toml creates the first carts in the same order.
REGIONS = ("south", "east", "north")
FIRST_CARTS = 300

version = functools.partial(version_of, "valkey")


def problem() -> str | None:
    """Return what is missing."""
    return available() or tool_problem("valkey", "valkey-cli")


def create(site: Site) -> None:
    """Start the servers. The setup in valkey.toml joins them."""
    site.values["password"] = password = secrets.token_hex(24)
    site.variables |= {"VALKEYCLI_AUTH": password, "REDISCLI_AUTH": password}
    ports = free_ports(2 * len(SERVERS))
    for name, port, bus in zip(SERVERS, ports[::2], ports[1::2], strict=True):
        site.values |= {name: port, f"{name}_bus": bus}
        (site.root / "data" / name).mkdir()
        template = site.system.files["etc/{name}.conf"]
        config = site.write(f"etc/{name}.conf", template, name=name, port=port, bus=bus)
        argv = [str(beside("valkey", "valkey-server")), str(config)]
        process = Process(name, argv, site.workspace, site.environment)
        site.add_service(Service(process, functools.partial(listens, port)))
    for variable in ("VALKEYCLI_HISTFILE", "REDISCLI_HISTFILE"):
        site.variables[variable] = str(site.private / "valkey_history")
    # valkey-benchmark takes a password only as an argument.
    for tool, login in (("valkey-cli", ()), ("valkey-benchmark", ("-a", password))):
        for name in (tool, tool.replace("valkey", "redis")):  # a later -p overrides this one
            site.add_tool(name, [beside("valkey", tool), *login, "-p", str(ports[0])])
    site.start(*SERVERS)


def _connect(ports: Collection[Any], password: object, timeout_s: float) -> Any:
    from valkey.cluster import ClusterNode, ValkeyCluster

    nodes = [ClusterNode(HOST, port) for port in ports]  # type: ignore[no-untyped-call]
    options = {"client_name": "shop", "password": password, "socket_timeout": timeout_s}
    return ValkeyCluster(startup_nodes=nodes, cluster_error_retry_attempts=1, **options)  # type: ignore[arg-type]


def _keys(cart: int) -> tuple[str, str]:
    region = REGIONS[cart % len(REGIONS)]
    return f"cart:{{{region}}}:{cart}", f"prices:{{{region}}}"


class Client:
    """One worker of the shop."""

    REQUESTS = ("open_cart", "add_to_cart")
    WRITE = "add_to_cart"

    def __init__(self, config: dict[str, Any], ledger: Ledger) -> None:
        self._cluster = _connect(config["ports"], os.environ["VALKEYCLI_AUTH"], timeout_s=5)

    def open_cart(self, number: int) -> None:
        """Read a cart together with its region's prices."""
        self._cluster.mget(_keys(number % FIRST_CARTS + 1))

    def add_to_cart(self, number: int) -> None:
        """Store a new cart."""
        self._cluster.set(_keys(number)[0], "1 teapot")


def missing(site: Site, orders: Collection[int]) -> set[int]:
    """Return the carts that a client of the cluster cannot find."""
    from valkey.exceptions import ValkeyClusterException, ValkeyError

    try:
        ports = [site.values[name] for name in SERVERS]
        with _connect(ports, site.values["password"], timeout_s=10) as cluster:
            pipeline = cluster.pipeline()
            for cart in orders:
                pipeline.get(_keys(cart)[0])
            found = pipeline.execute()
    except (ValkeyError, ValkeyClusterException) as error:
        raise DsvizError(str(error)) from None
    return {cart for cart, value in zip(orders, found, strict=True) if value is None}
