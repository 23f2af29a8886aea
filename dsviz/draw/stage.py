"""Where one moment of a cluster is drawn: places in px, and how much room they need."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from dsviz.draw._routes import PIECES, bend_of, point_on
from dsviz.draw.figure import Sheet
from dsviz.draw.measure import Box, Point

RADIUS = 24.0  # of a node, px


@dataclass
class Stage:
    """Where one moment is drawn: `places` are px on the sheet, `styles` maps message kinds to
    (colour, dash), `scale` shrinks everything."""

    sheet: Sheet
    box: Box
    places: dict[str, Point]
    styles: Mapping[str, tuple[str, tuple[float, ...]]]
    scale: float = 1.0
    taken: list[Box] = field(default_factory=list)  # where no further label may go

    @property
    def radius(self) -> float:
        """The radius of a node in px."""
        return RADIUS * self.scale

    def size(self, px: float) -> float:
        """A font size for this scale, never below what can be read."""
        return max(px * self.scale, min(px, 9.5))

    def along(self, src: str, dst: str, share: float, aside: float = 0.0) -> Point:
        """The point at `share` of the way between two nodes' borders, `aside` px right of it."""
        ends = self.places[src], self.places[dst]
        return point_on(*ends, self.radius, self._bend(src, dst), share, aside)

    def _bend(self, src: str, dst: str) -> float:
        nodes = tuple(self.places.values())
        return bend_of(self.places[src], self.places[dst], nodes, self.radius, self.box)

    def _path(self, src: str, dst: str, start: float, end: float, aside: float) -> list[Point]:
        """The points of a link between two shares of it."""
        pieces = PIECES if self._bend(src, dst) else 1
        shares = [start + (end - start) * i / pieces for i in range(pieces + 1)]
        return [self.along(src, dst, share, aside) for share in shares]

    def _route(self, src: str, dst: str) -> list[Point]:
        """A whole link, from the middle of one node to the middle of the other."""
        return [self.places[src], *self._path(src, dst, 0.0, 1.0, 0.0), self.places[dst]]


def spread(places: Mapping[str, tuple[float, float]], box: Box, scale: float) -> dict[str, Point]:
    """Return places in px for places in 0..1, with room for nodes and the lines under them."""
    left, top, right, bottom = box
    over, under = _margins(scale)
    wide, high = right - left - 132 * scale, bottom - top - over - under
    if _is_circle(places):
        wide = min(wide, high * 1.7)
    x0, y0 = (left + right - wide) / 2, top + over
    xs, ys = [x for x, _ in places.values()], [y for _, y in places.values()]
    flat, thin = max(ys) - min(ys), max(xs) - min(xs)
    return {
        name: (
            x0 + wide * ((x - min(xs)) / thin if thin else 0.5),
            y0 + high * ((y - min(ys)) / flat if flat else 0.5),
        )
        for name, (x, y) in places.items()
    }


def height_for(places: Mapping[str, tuple[float, float]], width: float, scale: float) -> float:
    """Return the least height in px in which the lines under one node are free of the next."""
    wide, spots = width - 132 * scale, list(places.values())
    steps = [
        abs(a[1] - b[1])
        for i, a in enumerate(spots)
        for b in spots[:i]
        if abs(a[0] - b[0]) * wide < 110 * scale and abs(a[1] - b[1]) > 0.02
    ]
    least = 108.0 / min(steps) if steps else 0.0
    if _is_circle(places):
        least = max(least, 130.0 + 32.0 * len(places))
    return min(max(least, 190.0), 900.0) * scale + sum(_margins(scale))


def _margins(scale: float) -> tuple[float, float]:
    """Room for half a node and its badge above, and for three lines of text below."""
    return RADIUS * scale + 12, RADIUS * scale + 48 * max(scale, 0.85)


def _is_circle(places: Mapping[str, tuple[float, float]]) -> bool:
    """Whether the nodes stand in a circle, which must not become a flat ellipse."""
    return (
        len(places) > 2 and len({round(math.dist(p, (0.5, 0.5)), 2) for p in places.values()}) == 1
    )
