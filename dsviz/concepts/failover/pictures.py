"""The data views of lesson 03: each database's log, the leases, and the accepted writes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.views import Entry, Log, Status, Table, View


def database(node: Any) -> list[View]:
    """Return the views of a database whose log holds pairs (epoch, value)."""
    log = Log("Logs", node.orders, lambda entry: Entry(entry[1], entry[0]), legend="color: epoch")
    if node.state != "leader":
        return [log, Status("database")]
    return [log, Status("database", "leader", lease_until=getattr(node, "lease_until", None))]


def monitor(node: Any) -> list[View]:
    """Return the views of a monitor: its decision, and a ring for its timeout."""
    leader = getattr(node, "_names", {}).get(node.leader, node.leader)
    table = Table("Decision", {leader: Entry(f"epoch {node.epoch}")}, ("leader", "since"))
    return [table, Status("monitor", timers=("timeout",))]


def storage(writes: Sequence[tuple[str, int]]) -> list[View]:
    """Return the views of a storage that accepted these pairs (content, token)."""
    log = Log("Accepted writes", writes, lambda one: Entry(f"{one[0]}, token {one[1]}", one[0]))
    return [log, Status("storage")]


def lock(holder: str | None, token: int) -> list[View]:
    """Return the views of a lock service: who holds the lease, and a ring for its expiry."""
    table = Table("Current lease", {holder: token} if holder else {}, ("holder", "token"))
    return [table, Status("lock service", timers=("expire",))]
