"""The data views of lesson 04: each replica's version, and the replies that a quorum counted."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from dsviz.views import Entry, Log, Status, Table, View


def version_cell(version: int) -> Entry:
    """Return a version as a cell, in a color of its own."""
    return Entry(f"v{version}", f"v{version}") if version else Entry("none")


def replica(version: int) -> list[View]:
    """Return the views of a replica that holds this version of the key x."""
    return [Table("Replicas", {"x": version_cell(version)}, ("key", "version")), Status("replica")]


def quorums(coordinator: Any, operations: Iterable[Any]) -> list[View]:
    """Return the read set and the write set of each client's latest read and write."""
    shown: list[View] = [Status("coordinator")]
    for (client, kind), op in {(op.request.src, op.request.kind): op for op in operations}.items():
        is_read = kind == "read"
        if is_read:
            shown.append(_replies(client, op.read_set, coordinator.R, "Read set"))
        if op.write_set or not is_read:
            stored = dict.fromkeys(op.write_set, op.version)
            shown.append(_replies(client, stored, coordinator.W, "Write set"))
    return shown


def _replies(
    row: str, versions: Mapping[str, int], needed: int, title: str = "Write and read sets"
) -> Log:
    held = {name: version_cell(version) for name, version in versions.items()}
    cells = [Entry(f"{name}: {cell.text}", cell.group) for name, cell in held.items()]
    missing = [Entry("?")] * (needed - len(cells))
    legend = "dashed: still waiting"
    return Log(title, cells + missing, solid=len(cells), legend=legend, row=row)
