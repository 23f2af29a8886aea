"""Draw the sections of `data.sections_at` into a still."""

from __future__ import annotations

import math
from collections.abc import Sequence

from dsviz.draw.data import Row, Section
from dsviz.draw.figure import Sheet
from dsviz.draw.measure import fit, text_width
from dsviz.draw.theme import KIND_COLOURS

TITLE, COLUMNS, ROW, MARKERS, RING = 22.0, 14.0, 27.0, 13.0, 130.0  # heights in px
WIDEST = 84.0  # of a cell
SIZE = 10.5


def height_of(sections: Sequence[Section]) -> float:
    """Return how much room the sections need."""
    return sum(
        TITLE
        + COLUMNS * bool(section.get("columns"))
        + RING * bool(section.get("ring"))
        + sum(map(_row_height, section["rows"]))
        for section in sections
    )


def _row_height(row: Row) -> float:
    return ROW + MARKERS * len(row.get("markers", ()))


def draw_sections(
    sheet: Sheet, sections: Sequence[Section], left: float, y: float, width: float
) -> None:
    """Draw sections one below the other, from `y` down."""
    labels = [row["label"] for section in sections for row in section["rows"]]
    gutter = min(max((text_width(one, SIZE, True) for one in labels), default=0) + 10, width / 4)
    for section in sections:
        title = sheet.text(left, y + 12, section["title"], size=11, bold=True, align="left")
        legend = fit(section.get("legend", ""), left + width - title[2] - 8, 9.5)
        sheet.text(title[2] + 8, y + 12, legend, size=9.5, colour="soft", align="left")
        y += TITLE
        rows, columns = section["rows"], section.get("columns", ())
        notes = max(
            (text_width(r["note"], SIZE) + 6 for r in rows if r["cells"] and r["note"]), default=0
        )
        count = max(len(columns), *(len(row["cells"]) for row in rows), 1)
        step = min((width - gutter - notes) / count, WIDEST)
        for i, name in enumerate(columns):
            x = left + gutter + step * (i + 0.5) - 1.5
            sheet.text(x, y + 5, fit(name, step - 3, 9.5), size=9.5, colour="soft")
        y += COLUMNS * bool(columns)
        if section.get("ring"):
            _ring(sheet, section["ring"], left + width / 2, y + RING / 2)
            y += RING
        for number, row in enumerate(rows):
            if not number or row["label"] != rows[number - 1]["label"]:
                label = fit(row["label"], gutter - 6, SIZE)
                sheet.text(left, y + 12, label, size=SIZE, bold=True, align="left")
            _row(sheet, row, left + gutter, y, step, left + width)
            y += _row_height(row)


def _row(sheet: Sheet, row: Row, left: float, y: float, step: float, right: float) -> None:
    for i, cell in enumerate(row["cells"]):
        box = (left + step * i, y, left + step * (i + 1) - 3, y + 24)
        if cell is None:
            sheet.box(box, radius=4, edge="line", dash=(2, 2))
            continue
        text, tag, color = cell[:3]
        fill = sheet.mix("background", KIND_COLOURS[color], 0.2) if color >= 0 else "fill_node"
        edge, width = ("violated", 2.6) if i in row["bad"] else ("edge", 1.0)
        dash = (3, 2) if i >= row.get("solid", math.inf) else ()
        sheet.box(box, radius=4, fill=fill, edge=edge, width=width, dash=dash, z=2)
        sheet.text(box[0] + 3, y + 6, tag, size=7.5, colour="soft", align="left")
        middle = (box[0] + box[2]) / 2
        sheet.text(middle, y + (15 if tag else 12), fit(text, step - 7, SIZE), size=SIZE)
    x = left + step * len(row["cells"]) + 3
    colour = "amber" if row.get("warning") else "soft"
    note = fit(row["note"], right - x + 4, SIZE)
    sheet.text(x, y + 12, note, size=SIZE, colour=colour, align="left")
    for line, (text, before) in enumerate(row.get("markers", ())):
        x, top = left + step * before - 1.5, y + 26 + MARKERS * line
        sheet.shape([(x, top), (x - 4, top + 8), (x + 4, top + 8)], fill="blue", z=3)
        fits = x + 7 + text_width(text, 9.5) <= right
        at, align = (x + 7, "left") if fits else (x - 7, "right")
        sheet.text(at, top + 5, text, size=9.5, colour="blue", align=align)


def _ring(sheet: Sheet, points: Sequence[Sequence[float]], x: float, y: float) -> None:
    def at(place: float, radius: float) -> tuple[float, float]:
        return x + radius * math.sin(math.tau * place), y - radius * math.cos(math.tau * place)

    for i, (place, owner, color) in enumerate(points):
        start = points[i - 1][0] - (i == 0)
        arc = [at(start + (place - start) * part / 24, 44) for part in range(25)]
        sheet.line(arc, colour=KIND_COLOURS[int(color)], width=6)
        if len(points) <= 12:
            sheet.disc(*at(place, 44), 3.5, fill="ink", z=3)
            sheet.text(*at(place, 58), str(owner), size=9.5)
