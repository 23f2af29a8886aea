"""Labels that point at a node and say what is wrong with it, as in `callouts.js`."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from dsviz.draw._emphasis import Callout
from dsviz.draw.measure import Box, Point, text_width, wrap
from dsviz.draw.stage import Stage

#: The color, the fill and the sign of each tone.
_TONES = {
    "bad": ("violated", "fill_alarm", "✗ "),
    "good": ("ok", "background", "✓ "),
    "slow": ("amber", "side_one", ""),
    "fault": ("amber", "background", ""),
}
_WIDTHS = (230, 150, 100)  # px at which a text may be wrapped
_GAPS = (6, 20, 36, 54, 76, 104, 140)  # px between a node and its label


def draw_callouts(stage: Stage, callouts: Iterable[Callout]) -> None:
    """Write each label where it is near its node and covers the least."""
    size, sheet = stage.size(12), stage.sheet
    for callout in callouts:
        color, fill, sign = _TONES[callout.tone]
        node = stage.places.get(callout.node or "")
        options = _options(stage, sign + callout.text, node, size)
        box, lines = min(options, key=lambda one: _cost(stage, one[0], node) + 20 * len(one[1]))
        stage.taken.append(box)
        x, y = (box[0] + box[2]) / 2, (box[1] + box[3]) / 2
        if node:
            share = (stage.radius + 2) / max(math.dist(node, (x, y)), 1)
            start = (node[0] + (x - node[0]) * share, node[1] + (y - node[1]) * share)
            sheet.line([start, (x, y)], colour=color, width=1.4, z=1.7)
        width = 2 if callout.tone == "bad" else 1.3
        sheet.box(box, radius=8, fill=fill, edge=color, width=width, z=9)
        for number, line in enumerate(lines):
            middle = y + 1.25 * size * (number - (len(lines) - 1) / 2)
            sheet.text(x, middle, line, size=size, bold=True, colour=color, z=9.1)


def _options(
    stage: Stage, text: str, node: Point | None, size: float
) -> Iterator[tuple[Box, list[str]]]:
    """Yield boxes around a node, or anywhere on the stage, with the lines in them."""
    left, top, right, bottom = stage.box
    for limit in _WIDTHS:
        lines = wrap(text, min(limit, right - left - 16), size, True)
        wide = max(text_width(line, size, True) for line in lines) / 2 + 8
        high = 0.625 * size * len(lines) + 4
        if node:
            turns = [math.radians(angle) for angle in range(0, 360, 30)]
            reaches = [stage.radius + gap for gap in _GAPS]
            middles = [
                (node[0] + (wide + reach) * math.cos(a), node[1] + (high + reach) * math.sin(a))
                for reach in reaches
                for a in turns
            ]
        else:
            steps = [i / 10 for i in range(11)]
            middles = [
                (left + (right - left) * across, top + (bottom - top) * down)
                for down in steps
                for across in steps
            ]
        for x, y in middles:
            x, y = min(max(x, left + wide), right - wide), min(max(y, top + high), bottom - high)
            yield (x - wide, y - high, x + wide, y + high), lines


def _cost(stage: Stage, box: Box, node: Point | None) -> float:
    covered = sum(_shared_area(box, other) for other in stage.taken)
    if node is None:
        return 20 * covered + 0.1 * _distance(box, stage.box[:2])
    away = _distance(box, node)
    misleads = any(_distance(box, other) < away - 4 for other in stage.places.values())
    return 20 * covered + away + 30 * misleads


def _shared_area(one: Box, other: Box) -> float:
    across = min(one[2], other[2]) - max(one[0], other[0]) + 2
    down = min(one[3], other[3]) - max(one[1], other[1]) + 2
    return across * down if across > 0 and down > 0 else 0.0


def _distance(box: Box, point: Point) -> float:
    x, y = point
    return math.hypot(max(box[0] - x, 0, x - box[2]), max(box[1] - y, 0, y - box[3]))
