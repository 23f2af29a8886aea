"""How much goes from where to where: keys to shards, records to partitions, before and after."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from dsviz._interrupts import deferred_interrupt
from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.plot import needed, number, room_for, share
from dsviz.errors import DsvizError

with deferred_interrupt():
    from matplotlib.path import Path

WIDTH, HIGH = 700.0, 260.0
GAP, BAR, LEAST = 12.0, 14.0, 18.0  # px between bars; how wide they are, how high at least


@captioned
def flows(
    amounts: Mapping[tuple[str, str], float],
    *,
    title: str = "What moves",
    unit: str = "",
    sides: tuple[str, str] = ("before", "after"),
    theme: str = "light",
) -> Picture:
    """Return a band from place to place for each amount, as wide as that is much.

    ``{("s1", "s1"): 700, ("s1", "s4"): 300}``: what stays where it was is grey, what moves is
    coloured. `sides` name the two moments. Raises DsvizError for no amounts, and for one below 0.
    """
    needed("amounts", amounts)
    if min(amounts.values()) < 0 or not any(amounts.values()):
        raise DsvizError("amounts must be 0 or more, and not all 0")
    befores, afters = (list(dict.fromkeys(ends)) for ends in zip(*amounts, strict=True))
    afters.sort(key=lambda name: befores.index(name) if name in befores else len(befores))
    total = sum(amounts.values())
    moved = sum(value for (start, end), value in amounts.items() if start != end)
    of_all = f"{number(total)} {unit}".rstrip()
    told = f"{number(moved)} of {of_all} move ({share(moved / total)})."
    rows = max(len(befores), len(afters))
    high = max(HIGH, rows * (LEAST + GAP))
    sheet = Sheet(WIDTH, high + 26, theme=theme, title=title, caption=told)
    left = room_for(befores) + 44
    right = WIDTH - room_for(afters) - 44
    scale = (high - GAP * (rows - 1)) / total
    starts = _bars(sheet, left, befores, amounts, 0, scale, sides[0])
    ends = _bars(sheet, right, afters, amounts, 1, scale, sides[1])
    for (start, end), value in sorted(
        amounts.items(), key=lambda flow: (befores.index(flow[0][0]), afters.index(flow[0][1]))
    ):
        thick = value * scale
        y0, y1 = starts[start], ends[end]
        starts[start], ends[end] = y0 + thick, y1 + thick
        colour = "edge" if start == end else "changed"
        band = _band((left + BAR, y0), (right, y1), thick)
        sheet.shape(band, fill=colour, alpha=0.3 if start == end else 0.45, z=1)
        sheet.shape(band, edge=colour, width=1, z=1.1)
    moves = [f"{number(value)} from {a} to {b}" for (a, b), value in amounts.items() if a != b]
    said = f"{told} That is {joined(moves)}." if moves else told
    return sheet.finish(said, f"Flow diagram. {told}")


def _bars(
    sheet: Sheet,
    x: float,
    names: Sequence[str],
    amounts: Mapping[tuple[str, str], float],
    side: int,
    scale: float,
    word: str,
) -> dict[str, float]:
    """Draw the bars of one side with their names and sums; return where each begins."""
    tops, y = {}, 22.0
    sheet.text(x + BAR / 2, 6, word, size=11, colour="soft")
    for name in names:
        held = sum(value for flow, value in amounts.items() if flow[side] == name)
        tops[name], below = y, y + held * scale
        sheet.box((x, y, x + BAR, below), radius=2, fill="ink", z=2)
        middle = (y + below) / 2
        at, align = (x - 8, "right") if side == 0 else (x + BAR + 8, "left")
        box = sheet.text(at, middle, number(held), size=11, colour="soft", align=align)
        at = box[0] - 8 if side == 0 else box[2] + 8
        sheet.text(at, middle, name, bold=True, align=align)
        y = below + GAP
    return tops


def _band(start: tuple[float, float], end: tuple[float, float], thick: float) -> Path:
    (x0, y0), (x1, y1) = start, end
    middle = (x0 + x1) / 2
    points = [
        (x0, y0), (middle, y0), (middle, y1), (x1, y1),
        (x1, y1 + thick), (middle, y1 + thick), (middle, y0 + thick), (x0, y0 + thick), (x0, y0),
    ]  # fmt: skip
    curve = [Path.CURVE4] * 3
    return Path(points, [Path.MOVETO, *curve, Path.LINETO, *curve, Path.CLOSEPOLY])
