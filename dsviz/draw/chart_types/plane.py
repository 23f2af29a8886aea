"""Choices as points in a plane: what each costs, and what it brings."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.chart_types.curves import CURVES, MARKS, _padded
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.glyphs import node_path
from dsviz.draw.measure import Point, text_width
from dsviz.draw.plot import Plot, Scale, needed, number
from dsviz.draw.text import quoted

WIDTH, HIGH = 700.0, 270.0
SIZE = 11.5


@captioned
def plane(
    points: Mapping[str, Point],
    *,
    x_label: str,
    y_label: str,
    title: str = "Trade-offs",
    theme: str = "light",
) -> Picture:
    """Return a named point (x, y) for each choice, for example for each setting of a store.

    Each has a shape and a colour, and its name beside it. Raises DsvizError for no points.
    """
    needed("points", points)
    said = joined(
        f"{quoted(name)} is at ({number(x)}, {number(y)})" for name, (x, y) in points.items()
    )
    said = f"With {quoted(x_label)} as x and {quoted(y_label)} as y, {said}."
    sheet = Sheet(WIDTH, HIGH + 60, theme=theme, title=title, caption=said)
    box = (66.0, 26.0, WIDTH - 24, 26.0 + HIGH)
    left, right = _padded([x for x, _ in points.values()], False)
    low, high = _padded([y for _, y in points.values()], False)
    margin = (right - left) * 0.04
    across = Scale(left - margin, right + margin, box[0], box[2])
    plot = Plot(sheet, box, across, Scale(low, high, box[3], box[1]))
    plot.axes(x_label, y_label)
    places = {name: (plot.x(x), plot.y(y)) for name, (x, y) in points.items()}
    plot.taken += [(x - 7, y - 7, x + 7, y + 7) for x, y in places.values()]
    for i, (name, (x, y)) in enumerate(places.items()):
        colour = CURVES[i % len(CURVES)]
        outline = node_path(MARKS[i % len(MARKS)], x, y, 5.5)
        sheet.shape(outline, fill="background", edge=colour, width=2.2, z=5)
        plot.label(name, _beside(x, y, text_width(name, SIZE, True)), colour=colour, size=SIZE)
    return sheet.finish(said, f"Scatter plot. {said}")


def _beside(x: float, y: float, width: float) -> Iterator[Point]:
    """Yield where a point's name may begin: beside it, then further above and below."""
    for away in range(0, 160, 8):
        for up in (-away, away):
            yield x + 12, y + up
            yield x - 12 - width, y + up
