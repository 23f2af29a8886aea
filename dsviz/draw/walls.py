"""A network partition in a still: each side stands on a tint of its own, as in `partition.js`.

A tint covers the links within its side, so that its border crosses none of them.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import combinations, permutations
from typing import Any

from dsviz._interrupts import deferred_interrupt
from dsviz.draw._routes import distance_to_line
from dsviz.draw.stage import Stage

with deferred_interrupt():
    import numpy
    from contourpy import contour_generator
    from matplotlib.path import Path

MARGIN = 15.0  # px between a node and the border of its tint
_TIGHT = 10.0  # the same, where the sides interleave
_BAND = 6.0  # px that are tinted on either side of a link
_GRID = 2.5  # px between the points from which a border is traced

_Edges = Iterable[tuple[str, str]]


def draw_wall(
    stage: Stage,
    one: Sequence[str],
    other: Sequence[str],
    edges: _Edges | None = None,
    _is_only: bool = True,
) -> None:
    """Tint the two sides, the smaller one on top. Of several partitions, only that one."""
    small, large = sorted((one, other), key=len)
    edges = None if edges is None else list(edges)
    for side, rest, fill, edge in (
        (large, small, "side_other", "blue"),
        (small, large, "side_one", "amber"),
    ):
        if side is large and len(stage.places) > 7 and len(side) > 4:  # it would look like pipes
            continue
        if side and (_is_only or side is small):
            lines = [Path(line, closed=True) for line in _outline(stage, side, rest, edges)]
            stage.sheet.shape(Path.make_compound_path(*lines), fill=fill, edge=edge, width=1, z=-1)


def _outline(
    stage: Stage, side: Sequence[str], rest: Sequence[str], edges: _Edges | None
) -> list[Any]:
    """Return the border of a side's convex hull or, where the sides interleave, of its links."""
    left, top, right, bottom = stage.box
    xs, ys = numpy.arange(left, right, _GRID), numpy.arange(top - 4, bottom, _GRID)
    x, y = numpy.meshgrid(xs, ys)
    nodes, reach = [stage.places[name] for name in side], stage.radius + MARGIN
    alone = all(
        _distance_to_hull(nodes, *stage.places[name]) > reach + stage.radius for name in rest
    )
    if not alone:
        reach = stage.radius + _TIGHT
    field = numpy.full_like(x, numpy.inf)  # negative inside
    for group in [nodes] if alone else [[node] for node in nodes]:
        field = numpy.minimum(field, _distance_to_hull(group, x, y) - reach)
    for src, dst in combinations(side, 2) if edges is None else edges:
        if src in side and dst in side:
            band = distance_to_line(stage._route(src, dst), x, y) - _BAND
            field = numpy.minimum(field, band)
    field[[0, -1], :] = field[:, [0, -1]] = _GRID  # the edge of the picture closes the outline
    return list(contour_generator(xs, ys, field).lines(0.0))


def _distance_to_hull(points: Sequence[tuple[float, float]], x: Any, y: Any) -> Any:
    """Return the distance from a convex hull: the most by which it is passed in any direction."""
    distance = numpy.full_like(x, -numpy.inf, dtype=float)
    # Without the directions across its sides, a long hull bulges by a few px.
    across = [numpy.arctan2(b[0] - a[0], a[1] - b[1]) for a, b in permutations(points, 2)]
    for angle in [*numpy.linspace(0, 2 * numpy.pi, 36, endpoint=False), *across]:
        cos, sin = numpy.cos(angle), numpy.sin(angle)
        farthest = max(px * cos + py * sin for px, py in points)
        distance = numpy.maximum(distance, x * cos + y * sin - farthest)
    return distance
