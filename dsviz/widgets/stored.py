"""What a notebook stores of a player, for where no widget runs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from html import escape
from typing import Any

from dsviz.draw.export import to_html
from dsviz.trace import Trace


def film_strip(
    trace: Trace, verdicts: Sequence[Any], stops: Mapping[float, str] | None = None
) -> bytes | None:
    """Return two frames as a picture, or None where matplotlib is missing (JupyterLite).

    They are the middle and the last of the `stops` of a guided run, each under its sentence,
    or else key moments.
    """
    try:
        from dsviz.draw.cluster import film_strip_png
    except ImportError:
        return None
    times = sorted(stops or ())
    moments = sorted({times[(len(times) - 1) // 2], times[-1]}) if stops else None
    # Only two, because a notebook stores one picture for each player.
    return film_strip_png(trace, verdicts, n=2, moments=moments, captions=stops)


def about_strip(png: bytes) -> dict[str, Any]:
    """Return what Jupyter has to know of the picture: drawn for a light page, and how wide it is.

    ``pictures.css`` turns the colours of such a picture over where the page is dark.
    """
    width = int.from_bytes(png[16:20], "big")  # stands there in every PNG
    return {"image/png": {"width": width}, "needs_background": "light"}


def iframe(trace: Trace, verdicts: Sequence[Any], title: str) -> str:
    """Return the player of a trace as a frame in a page, which plays without a kernel."""
    page = escape(to_html(trace, verdicts=verdicts), quote=True)
    return (
        f'<iframe srcdoc="{page}" title="{escape(title, quote=True)}" sandbox="allow-scripts" '
        'style="width:100%;height:720px;border:0"></iframe>'
    )
