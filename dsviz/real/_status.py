"""The state of a cluster's nodes, which prints as a table."""

from __future__ import annotations

from typing import Any, NamedTuple


class NodeStatus(NamedTuple):
    """`process` is starting, running, paused, killed, or crashed (with an `error`)."""

    process: str
    pid: int | None
    shown: dict[str, Any]
    error: str


class Status(dict[str, NodeStatus]):
    """The status of each node on this machine, by name."""

    def __repr__(self) -> str:
        width = max(map(len, ("node", *self)))
        lines = [f"{'node':<{width}}  process       pid  state"]
        for name, node in self.items():
            shown = ", ".join(f"{key}={value!r}" for key, value in node.shown.items())
            state = ": ".join(node.error.splitlines()[-2:]) or shown
            lines.append(f"{name:<{width}}  {node.process:<8}  {node.pid or '':>7}  {state}")
        return "\n".join(line.rstrip() for line in lines)
