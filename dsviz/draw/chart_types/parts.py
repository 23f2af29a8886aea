"""What a whole is made of: bars of parts that add up, for times, bytes, loads."""

from __future__ import annotations

from collections.abc import Mapping

from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.chart_types.curves import CURVES
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.measure import text_width
from dsviz.draw.plot import Scale, needed, number, room_for, side_labels
from dsviz.draw.text import quoted
from dsviz.draw.theme import contrast
from dsviz.errors import DsvizError, listed

WIDTH, ROW, HIGH, SIZE = 720.0, 38.0, 24.0, 11.0


@captioned
def parts(
    wholes: Mapping[str, Mapping[str, float]],
    *,
    title: str = "Breakdown",
    unit: str = "",
    limit: tuple[float, str] | None = None,
    theme: str = "light",
) -> Picture:
    """Return one bar for each whole, made of its parts, with the sum at its end.

    ``{"defaults": {"detect": 10_000, "vote": 30}}``: a part of one name has the same colour in all
    bars, and the same place in their order. `limit` is a number with its name, drawn as a line
    across all bars. Raises DsvizError for no wholes, for one without parts, for parts below 0 and
    for more than six names of parts.
    """
    needed("wholes", wholes)
    for name, found in wholes.items():
        needed(f"wholes[{name!r}]", found)
        if min(found.values()) < 0:
            raise DsvizError(f"wholes[{name!r}] has a negative part; every part must be 0 or more")
    kinds = list(dict.fromkeys(part for found in wholes.values() for part in found))
    if len(kinds) > len(CURVES):
        raise DsvizError(f"wholes has the parts {listed(kinds)}; use at most {len(CURVES)}")
    said = " ".join(_sum(name, found, unit) for name, found in wholes.items())
    told = f"The largest part is {joined(_most(name, found) for name, found in wholes.items())}."
    top = 28.0 + (18.0 if limit else 0.0)
    sheet = Sheet(WIDTH, top + ROW * len(wholes) + 4, theme=theme, title=title, caption=told)
    _legend(sheet, kinds)
    sums = {name: sum(found.values()) for name, found in wholes.items()}
    ends = {name: _with_unit(total, unit) for name, total in sums.items()}
    left = room_for(wholes, 200.0)
    right = WIDTH - 12 - max(text_width(end, 12, True) for end in ends.values())
    place = Scale(0, max(*sums.values(), limit[0] if limit else 0), left, right)
    side_labels(sheet, [(name, top + ROW * (i + 0.5)) for i, name in enumerate(wholes)], left)
    for i, (name, found) in enumerate(wholes.items()):
        y, done = top + ROW * (i + 0.5), 0.0
        for kind in (kind for kind in kinds if found.get(kind)):
            start, done = done, done + found[kind]
            _part(sheet, (place(start), place(done)), y, kind, found[kind], kinds)
        sheet.text(place(done) + 8, y, ends[name], bold=True, align="left")
    if limit:
        x, bottom = place(limit[0]), top + ROW * len(wholes)
        sheet.line([(x, top - 4), (x, bottom)], colour="violated", width=1.8, dash=(5, 3), z=3)
        words = f"{limit[1]}: {_with_unit(limit[0], unit)}"
        half = text_width(words, SIZE, True) / 2
        spot = min(max(x, half), WIDTH - half)
        sheet.text(spot, top - 12, words, size=SIZE, bold=True, colour="violated")
    return sheet.finish(said, f"Stacked bar chart. {said}")


def _part(
    sheet: Sheet, ends: tuple[float, float], y: float, kind: str, value: float, kinds: list[str]
) -> None:
    left, right = ends
    fill = sheet.colour(CURVES[kinds.index(kind)])
    gap = 1.0 if right - left > 4 else 0.0  # else a small part would be all gap
    sheet.box((left, y - HIGH / 2, right - gap, y + HIGH / 2), radius=2, fill=fill, z=2)
    ink = max(("ink", "background"), key=lambda name: contrast(sheet.colour(name), fill))
    for text in (f"{kind} {number(value)}", number(value)):
        if text_width(text, SIZE, True) <= right - left - 10:
            sheet.text((left + right) / 2, y, text, size=SIZE, bold=True, colour=ink)
            return


def _legend(sheet: Sheet, kinds: list[str]) -> None:
    """Name the parts in the order in which they stand in every bar."""
    x = 0.0
    for kind, colour in zip(kinds, CURVES, strict=False):
        sheet.box((x, 3, x + 14, 15), radius=2, fill=colour)
        x = sheet.text(x + 20, 9, kind, size=SIZE, colour="soft", align="left")[2] + 18


def _with_unit(value: float, unit: str) -> str:
    return f"{number(round(value, 6))} {unit}".rstrip()


def _most(name: str, found: Mapping[str, float]) -> str:
    part, total = max(found, key=found.__getitem__), sum(found.values())
    share = f" ({found[part] / total:.0%})".replace("%", " %") if total else ""
    return f"{quoted(part)}{share} for {quoted(name)}"


def _sum(name: str, found: Mapping[str, float], unit: str) -> str:
    terms = joined(f"{number(value)} for {quoted(part)}" for part, value in found.items())
    return f"{quoted(name)} totals {_with_unit(sum(found.values()), unit)}: {terms}."
