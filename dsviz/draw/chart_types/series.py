"""A number over time: lag, queue depth, staleness, as lines with the moments that explain them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise

from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.chart_types.curves import CURVES, DASHES, no_nearer
from dsviz.draw.chart_types.moments import draw_moments
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.measure import Point, text_width
from dsviz.draw.plot import Plot, Scale, needed, number
from dsviz.draw.text import quoted

WIDTH = 760.0
HIGH = 200.0


@captioned
def series(
    lines: Mapping[str, Sequence[Point]],
    *,
    marks: Mapping[float, str] | None = None,
    duration: float | None = None,
    title: str = "Over time",
    y_label: str = "",
    steps: bool = False,
    theme: str = "light",
) -> Picture:
    """Return one line a label through points (ms, value), from 0 ms to `duration`.

    With `steps` a value holds until the next point, and the last one to the end: so it is with what
    nodes show (`trace.shown`). `marks` names moments, in ms. The name of a line stands at
    its end. Raises DsvizError for no lines and for a line without points.
    """
    needed("lines", lines)
    for label, points in lines.items():
        needed(f"lines[{label!r}]", points)
    end = duration or max(points[-1][0] for points in lines.values())
    top = max(value for points in lines.values() for _, value in points) or 1.0
    said = _caption(lines, marks or {}, y_label)
    room = max(text_width(label, 11.5, True) for label in lines) + 16
    sheet = Sheet(WIDTH, HIGH + 94, theme=theme, title=title, caption=said)
    box = (56.0, 48.0, WIDTH - room, 48.0 + HIGH)
    plot = Plot(sheet, box, Scale(0, end, box[0], box[2]), Scale(0, top * 1.06, box[3], box[1]))
    plot.axes("time in ms", y_label)
    beside = box[0] + text_width(y_label, 11.5) + 12
    upright = (box[1], box[3])
    draw_moments(sheet, marks or {}, plot.x, words_y=box[1] - 14, line=upright, left=beside)
    for i, points in enumerate(lines.values()):
        points = _stairs(points, end) if steps else points
        plot.curve(points, colour=CURVES[i % len(CURVES)], dash=DASHES[i % len(DASHES)])
    ends = [plot.y(points[-1][1]) for points in lines.values()]
    for i, y in enumerate(no_nearer(ends, 16, box[1], box[3] - 4)):
        colour = CURVES[i % len(CURVES)]
        label = list(lines)[i]
        sheet.text(box[2] + 8, y, label, size=11.5, bold=True, colour=colour, align="left")
    return sheet.finish(said, f"Line chart. {said}")


def _stairs(points: Sequence[Point], end: float) -> list[Point]:
    """Return the corners of a line that changes only where a point is."""
    corners = [(x, y) for before, (x, after) in pairwise(points) for y in (before[1], after)]
    return [points[0], *corners, (end, points[-1][1])]


def _caption(lines: Mapping[str, Sequence[Point]], marks: Mapping[float, str], y_label: str) -> str:
    parts = [f"The chart shows {quoted(y_label)} over time."] if y_label else []
    for label, points in lines.items():
        time, value = max(points, key=lambda point: point[1])
        line = "The line" if label == y_label and len(lines) == 1 else f"The line {quoted(label)}"
        if all(other == value for _, other in points):
            parts.append(f"{line} stays at {number(value)}.")
        else:
            parts.append(f"{line} peaks at {number(value)} after {time:,.0f} ms.")
    if marks:
        named = (f"{quoted(words)} at {time:,.0f} ms" for time, words in sorted(marks.items()))
        parts.append(f"The chart marks {joined(named)}.")
    return " ".join(parts)
