"""What the players of the game days have in common."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dsviz.narration import Stop, When


def guided(title: str, zoom: tuple[float, float], *stops: Stop, **options: Any) -> dict[str, Any]:
    """Return the arguments of `Player` for one incident.

    A day repeats the same kinds of event, so a stop considers only those from the zoom's start on.
    """

    def here(event: When) -> When:
        return lambda trace: [time for time in event(trace) if time >= zoom[0]]

    def confined(stop: Stop) -> Stop:
        return replace(
            stop,
            when=here(stop.when) if callable(stop.when) else stop.when,
            given=[here(event) for event in stop.given],
            unless=[here(event) for event in stop.unless],
        )

    return {"title": title, "zoom": zoom, "stops": tuple(map(confined, stops)), **options}
