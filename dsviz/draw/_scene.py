"""One large still of a player: the decisive moment, with its sentence, cluster, data and check."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from dsviz.draw._decisive import Stop, decisive_stop, decisive_time
from dsviz.draw._emphasis import (
    Violation,
    emphasis_at,
    marked_sections,
    since,
    violations_of,
    visible_at,
)
from dsviz.draw.cluster import LEGEND, _legend, _places, _styles, _told
from dsviz.draw.columns import columns_of
from dsviz.draw.data import described
from dsviz.draw.data_still import draw_sections, height_of
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.frames import frame
from dsviz.draw.measure import text_width, wrap
from dsviz.draw.moment import NOTE, draw_moment, note_of
from dsviz.draw.stage import Stage, height_for, spread
from dsviz.draw.text import titled
from dsviz.trace import Trace

_WIDTH, _GAP = 810.0, 18.0  # px of content, and between the cluster and the data
_SCALE = 0.9  # of the cluster
_SENTENCE, _CHECK, _LEADING = 14.0, 12.0, 1.4  # font sizes in px, and the height of a line
_CROWDED, _TALLEST = 330.0, 460.0  # px of the cluster: the least for over five nodes, and the most


def scene(
    trace: Trace,
    verdicts: Iterable[Any] = (),
    stops: Sequence[Stop] = (),
    zoom: Sequence[float] | None = None,
    theme: str = "light",
) -> Picture:
    """Return the still of a player with these stops. Only violations within its `zoom` count."""
    start, end = zoom or (0.0, trace.duration)
    violations = [one for one in violations_of(trace, verdicts) if start <= since(one) <= end]
    stop = decisive_stop(trace, violations, stops) if stops else {}
    t = stop["at"] if stop else decisive_time(trace, violations, start, end)
    moment, highlight, visible = frame(trace, t), stop.get("highlight"), visible_at(violations, t)
    sentence = f"{stop['name']}. {stop['text']}" if stop else _told(moment)
    where = f"stop {stops.index(stop) + 1} of {len(stops)}" if stop else f"seed {trace.seed}"

    places, data = _places(trace), columns_of(trace)
    share = 0.36 if len(places) < 3 else 0.5 if len(places) < 4 else 0.57
    if any(len(member["name"]) > 15 for member in trace._cast.values()):
        share = min(share, 0.47)  # long display names make the rows of data wider
    room = _WIDTH * (1 - share) - _GAP
    sections = marked_sections(
        trace, t, visible, highlight, int(room / (62 if trace._cast else 54))
    )
    wide = _WIDTH * share if sections else _WIDTH
    lines = wrap(sentence, _WIDTH - 30, _SENTENCE)[: None if stop else 2]
    checks = [line for one in visible for line in wrap(_violated(one), _WIDTH - 20, _CHECK)]
    top = len(lines) * _SENTENCE * _LEADING + 8
    over = NOTE if note_of(moment) else 0.0
    least = _CROWDED if len(places) > 5 else 0.0
    high = over + min(max(height_for(places, wide, _SCALE), least), _TALLEST)
    bottom = top + max(high, height_of(sections) + 6)
    foot = len(checks) * _CHECK * _LEADING + 12 if checks else 0.0

    subtitle = f"{where} · at {t:,g} ms"
    height = bottom + foot + LEGEND
    sheet = Sheet(_WIDTH, height, theme=theme, title=titled(trace), subtitle=subtitle)
    _write(sheet, lines, 0, 0, _SENTENCE, "ink", lead=f"{stop['name']}." if stop else "")
    box = (0.0, top + over, wide, top + high)
    stage = Stage(sheet, box, spread(places, box, _SCALE), _styles(data), _SCALE)
    # As in the player, the labels give way once an earlier stop has shown their violation.
    earlier = max((one["at"] for one in stops if highlight and one["at"] < t), default=-1.0)
    current = [one for one in visible if since(one) > earlier]
    draw_moment(stage, moment, emphasis_at(trace, t, current, highlight))
    draw_sections(sheet, sections, wide + _GAP, top, room)
    if checks:
        sheet.box((0, bottom, _WIDTH, bottom + foot), radius=8, fill="fill_alarm")
        _write(sheet, checks, 10, bottom + 6, _CHECK, "violated")
    _legend(sheet, bottom + foot + LEGEND / 2 + 6, data, [moment])
    alt = " ".join([sentence, *map(described, sections), *map(_violated, visible)])
    return sheet.finish(sentence, alt)


def _violated(violation: Violation) -> str:
    title = violation.get("label") or violation["check"]
    return f"The check “{title}” failed. {violation['sentence']}"


def _write(
    sheet: Sheet, lines: list[str], x: float, top: float, size: float, color: str, lead: str = ""
) -> None:
    """Write lines one below the other. The first words are bold if they are the `lead`."""
    for number, line in enumerate(lines):
        left, y = x, top + (number + 0.5) * size * _LEADING
        if lead and not number and line.startswith(lead):
            sheet.text(left, y, lead, size=size, colour=color, bold=True, align="left")
            left, line = left + text_width(lead, size, True) + size / 2, line[len(lead) :].strip()
        sheet.text(left, y, line, size=size, colour=color, align="left")
