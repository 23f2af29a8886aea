"""States and what leads from one to the next: state machines, versions, who came from whom."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import pairwise

from dsviz._interrupts import deferred_interrupt
from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.glyphs import arrow_head
from dsviz.draw.layers import Edge, Stop, layered
from dsviz.draw.measure import Box, Point, fit, overlap, text_width
from dsviz.draw.plot import needed
from dsviz.draw.text import quoted
from dsviz.errors import DsvizError, listed

with deferred_interrupt():
    from matplotlib.path import Path

SIZE, SMALL = 12.0, 10.5
HIGH, ROW = 30.0, 62.0  # of a node; from one to the next below it
NAME, WORDS = 150.0, 120.0  # how wide a node's name and an arrow's words may be
GAP = 46.0  # the least between two columns


@captioned
def graph(
    edges: Mapping[Edge, str] | Iterable[Edge],
    *,
    lit: Collection[str | Edge] = (),
    flags: Mapping[str, str] | None = None,
    title: str = "Diagram",
    theme: str = "light",
) -> Picture:
    """Return named nodes and arrows between them, which lead to the right where they can.

    `edges` are pairs (from, to), or map each to what stands at its arrow. Nodes and pairs in `lit`
    are set off; `flags` are hung on nodes, for example ``{"c3": "HEAD"}``. Raises DsvizError for no
    edges, and for names in `lit` and `flags` that no edge has.
    """
    words = dict(edges) if isinstance(edges, Mapping) else dict.fromkeys(edges, "")
    needed("edges", words)
    flags = dict(flags or {})
    names = list(dict.fromkeys(name for edge in words for name in edge))
    for given in (*lit, *flags):
        if given not in names and given not in words:
            raise DsvizError(
                f"{given!r} is not a node of this graph; the nodes are {listed(names)}"
            )
    columns, ways = layered(words)
    marked = [quoted(name) for name in names if name in lit]
    told = f" The diagram highlights {joined(marked)}." if marked else ""
    told += "".join(f" The label {quoted(flags[name])} is on {quoted(name)}." for name in flags)
    places, width, high = _places(columns, ways, words)
    sheet = Sheet(max(width, 320.0), high, theme=theme, title=title, caption=told.strip())
    boxes = {name: _node(sheet, places[name], name, name in lit) for name in names}
    taken = [*boxes.values(), *(_flag(sheet, boxes[name], flags[name]) for name in flags)]
    for edge, points in _lines(ways, places, boxes).items():
        colour, heavy = ("selected", 2.4) if edge in lit else ("edge", 1.6)
        loop = edge[0] == edge[1]
        sheet.shape(_loop(points) if loop else _smooth(points), edge=colour, width=heavy, z=1)
        back = points[1] if loop else _before(points)
        sheet.shape(arrow_head(points[-1], back, 9), fill=colour, z=2.5)
        if words[edge]:
            spots = [(points[1][0], points[1][1] - 6)] if loop else _beside(points)
            _say(sheet, fit(words[edge], WORDS, SMALL), spots, taken, colour)
    arrows = (f"from {a} to {b}" + (f" ({text})" if text else "") for (a, b), text in words.items())
    said = f"{'An arrow leads' if len(words) == 1 else 'Arrows lead'} {joined(arrows)}.{told}"
    return sheet.finish(said, f"Diagram of boxes and arrows. {said}")


def _places(
    columns: Sequence[Sequence[Stop]],
    ways: Mapping[Edge, Sequence[Stop]],
    words: Mapping[Edge, str],
) -> tuple[dict[Stop, Point], float, float]:
    """Return the centre of each stop, and how wide and high all is."""
    high = ROW * max(map(len, columns)) + 14
    column = {stop: i for i, stops in enumerate(columns) for stop in stops}
    gaps = [GAP] * len(columns)  # before each column
    for edge, way in ways.items():
        if edge[0] != edge[1] and words[edge]:
            widest = min(text_width(words[edge], SMALL), WORDS) + 26
            into = max(column[way[0]], column[way[1]])
            gaps[into] = max(gaps[into], widest)
    places, x = {}, 0.0
    for i, stops in enumerate(columns):
        wide = max(_node_width(stop) for stop in stops if isinstance(stop, str))
        x += (gaps[i] if i else 0.0) + wide / 2
        for row, stop in enumerate(stops):
            places[stop] = (x, 14 + (high - 14) * (row + 0.5) / len(stops))
        x += wide / 2
    return places, x + 2, high


def _node_width(name: str) -> float:
    return min(NAME, text_width(name, SIZE, True)) + 22


def _node(sheet: Sheet, at: Point, name: str, lit: bool) -> Box:
    half = _node_width(name) / 2
    box = (at[0] - half, at[1] - HIGH / 2, at[0] + half, at[1] + HIGH / 2)
    fill, edge, width = ("fill_active", "selected", 2.6) if lit else ("fill_node", "ink", 1.6)
    sheet.box(box, radius=9, fill=fill, edge=edge, width=width, z=2)
    sheet.text(*at, fit(name, NAME, SIZE, True), size=SIZE, bold=True)
    return box


def _flag(sheet: Sheet, box: Box, text: str) -> Box:
    x = (box[0] + box[2]) / 2
    return sheet.pill(x, box[1] - 8, text, size=SMALL, colour="changed", z=6)


def _lines(
    ways: Mapping[Edge, Sequence[Stop]], places: Mapping[Stop, Point], boxes: Mapping[str, Box]
) -> dict[Edge, list[Point]]:
    """Return the points each arrow goes through, from its start's side to its end's.

    Arrows at one side of a node are spread over it, in the order of where they come from or go.
    """
    ends: dict[tuple[str, bool], list[tuple[float, bool, Edge]]] = {}
    for edge, way in ways.items():
        if edge[0] != edge[1]:
            ahead = places[way[-1]][0] > places[way[0]][0]
            ends.setdefault((edge[0], ahead), []).append((places[way[1]][1], ahead, edge))
            ends.setdefault((edge[1], not ahead), []).append((places[way[-2]][1], ahead, edge))
    ports: dict[tuple[str, Edge], Point] = {}
    for (name, right), found in ends.items():
        left_x, top, right_x, bottom = boxes[name]
        for i, (_, _, edge) in enumerate(sorted(found), 1):
            y = top + 5 + (bottom - top - 10) * i / (len(found) + 1)
            ports[name, edge] = (right_x if right else left_x, y)
    lines = {}
    for edge, way in ways.items():
        start, end = edge
        if start == end:
            x, top = places[start][0], boxes[start][1]
            lines[edge] = [(x - 12, top), (x, top - 22), (x + 12, top)]
        else:
            lines[edge] = [ports[start, edge], *(places[s] for s in way[1:-1]), ports[end, edge]]
    return lines


def _loop(points: Sequence[Point]) -> Path:
    start, over, end = points
    up = over[1] - (start[1] - over[1]) / 3  # a curve stays below the points that pull it
    pulls = [(start[0] - 6, up), (end[0] + 6, up)]
    return Path([start, *pulls, end], [Path.MOVETO, *[Path.CURVE4] * 3])


def _smooth(points: Sequence[Point]) -> Path:
    """Return a curve through points that leaves and reaches each of them level."""
    vertices, codes = [points[0]], [Path.MOVETO]
    for (x0, y0), (x1, y1) in pairwise(points):
        middle = (x0 + x1) / 2
        vertices += [(middle, y0), (middle, y1), (x1, y1)]
        codes += [Path.CURVE4] * 3
    return Path(vertices, codes)


def _before(points: Sequence[Point]) -> Point:
    """Return a point on the curve's last tangent: it ends level."""
    (x0, _), (x1, y1) = points[-2:]
    return (x1 - (1 if x1 > x0 else -1), y1)


def _beside(points: Sequence[Point]) -> list[Point]:
    """Return where an arrow's words may stand: in the middle of each part, then off it."""
    return [
        ((a[0] + b[0]) / 2, (a[1] + b[1]) / 2 + up)
        for a, b in pairwise(points)
        for up in (0, -11, 11, -22, 22)
    ]


def _say(sheet: Sheet, text: str, spots: Sequence[Point], taken: list[Box], colour: str) -> None:
    """Write at an arrow what it stands for, at the first spot with no node and no other words."""
    half, high = text_width(text, SMALL) / 2 + 3, SMALL * 0.75
    boxes = [(x - half, y - high, x + half, y + high) for x, y in spots]
    free = (box for box in boxes if not any(overlap(box, other) for other in taken))
    box = next(free, boxes[0])
    taken.append(box)
    sheet.box(box, radius=4, fill="background", z=3)
    ink = "soft" if colour == "edge" else colour
    middle = ((box[0] + box[2]) / 2, (box[1] + box[3]) / 2)
    sheet.text(*middle, text, size=SMALL, colour=ink, z=4)
