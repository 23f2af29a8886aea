"""When the picture gives a node the crown."""

from __future__ import annotations

from typing import Any

from dsviz.draw.standing import STANDINGS
from dsviz.trace import Trace


def elections(trace: Trace) -> list[tuple[float, str]]:
    """Return when which node became a leader, in order."""
    changes = [
        (time, track["node"], (frame or {}).get("standing") == "leader")
        for track in trace.views
        if track["kind"] == "status" and any(one and one.get("standing") for one in track["frames"])
        for time, frame in zip(track["t"], track["frames"], strict=True)
    ]
    with_view = {node for _, node, _ in changes}
    shown: dict[Any, dict[str, Any]] = {}
    for event in trace.select(("state", "start")):
        own = shown.get(event.node, {}) | event.data if event.what == "state" else {}
        shown[event.node] = own
        if event.node not in with_view:
            standings = (STANDINGS.get(one) for one in own.values() if isinstance(one, str))
            changes.append((round(event.time, 3), event.node, "leader" in standings))
    found, leads = [], dict[str, bool]()
    lasting = {(time, node): now for time, node, now in changes}  # the last one of an instant
    for (time, node), now in sorted(lasting.items()):
        if now and not leads.get(node):
            found.append((time, node))
        leads[node] = now
    return found
