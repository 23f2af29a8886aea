"""How far each copy of a log is: its end, what is committed, what is on the disk, as flags."""

from __future__ import annotations

from collections.abc import Mapping

from dsviz._prose import joined
from dsviz.draw.captioned import captioned
from dsviz.draw.chart_types.curves import CURVES
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.measure import apart, fit, text_width
from dsviz.draw.plot import Scale, needed, number, room_for, side_labels
from dsviz.draw.text import quoted

WIDTH, ROW, SIZE = 760.0, 56.0, 10.5


@captioned
def positions(
    logs: Mapping[str, Mapping[str, float]],
    *,
    title: str = "Log positions",
    start: float = 0,
    theme: str = "light",
) -> Picture:
    """Return one ruler for each log, from place `start` on, with a named flag at each position.

    ``{"b1": {"end": 994, "high watermark": 964}}``: a flag of one name has the same colour on
    all rulers; the line is thick up to the last flag. Raises DsvizError for no logs, and for one
    without flags.
    """
    needed("logs", logs)
    for name, flags in logs.items():
        needed(f"logs[{name!r}]", flags)
    kinds = list(dict.fromkeys(flag for flags in logs.values() for flag in flags))
    said = ". ".join(
        f"On {name}, " + joined(f"{quoted(flag)} is at {number(at)}" for flag, at in flags.items())
        for name, flags in logs.items()
    )
    sheet = Sheet(WIDTH, ROW * len(logs) + 8, theme=theme, title=title, caption=f"{said}.")
    left = room_for(logs) + 8
    side_labels(sheet, [(name, ROW * i + 16) for i, name in enumerate(logs)], left - 8)
    last = max(start + 1, *(at for flags in logs.values() for at in flags.values()))
    place = Scale(start, last, left, WIDTH - 16)
    for i, flags in enumerate(logs.values()):
        y = ROW * i + 16
        sheet.line([(left, y), (WIDTH - 16, y)], colour="line", width=2)
        sheet.line([(left, y), (place(max(start, *flags.values())), y)], colour="edge", width=6)
        ordered = sorted(flags.items(), key=lambda flag: flag[1])
        room = (WIDTH - 16 - left) / len(ordered) - 10
        words = [fit(f"{flag} {number(at)}", room, SIZE, True) for flag, at in ordered]
        spots = [place(max(start, at)) for _, at in ordered]
        widths = [text_width(text, SIZE, True) + 10 for text in words]
        centres = apart(spots, widths, left, WIDTH - 16)
        for (flag, _), spot, text, x in zip(ordered, spots, words, centres, strict=True):
            colour = CURVES[kinds.index(flag) % len(CURVES)]
            sheet.line([(spot, y - 9), (spot, y + 9), (x, y + 17)], colour=colour,
                       width=2.2, z=4)  # fmt: skip
            sheet.text(x, y + 25, text, size=SIZE, bold=True, colour=colour)
    return sheet.finish(f"{said}.", f"One line per log, with its positions marked. {said}.")
