"""What a duty engineer sees: answers, waiting times, one more number, and promises as lamps."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

from dsviz._prose import counted, joined
from dsviz.draw.captioned import captioned
from dsviz.draw.chart_types.availability import _fault_bar, _outcome_key, _stacks, _tracks
from dsviz.draw.chart_types.curves import CURVES
from dsviz.draw.chart_types.series import _stairs
from dsviz.draw.columns import columns_of
from dsviz.draw.figure import Picture, Sheet
from dsviz.draw.measure import Point
from dsviz.draw.plot import Plot, Scale, ticks, x_axis
from dsviz.draw.text import quoted
from dsviz.errors import DsvizError
from dsviz.trace import Trace
from dsviz.trace._history import Operation

WIDTH, LEFT = 760.0, 56.0
PANEL, GAP, LAMP = 62.0, 32.0, 32.0
BARS = 40  # at most


@captioned
def dashboard(
    trace: Trace,
    since: float = 0.0,
    until: float | None = None,
    *,
    responses: Mapping[str, str] | None = None,
    lines: Mapping[str, Sequence[Point]] | None = None,
    lamps: Mapping[str, Sequence[float]] | None = None,
    title: str = "Dashboard",
    theme: str = "light",
) -> Picture:
    """Return what a run looked like from `since` to `until` ms.

    From top to bottom: what clients were told, by outcome; the longest wait; each of `lines` (a
    name and its points, as `trace.shown` returns them); each promise of `lamps` with the moments,
    in ms, at which it was broken; the faults. Raises DsvizError for a window without operations.

    `responses` replaces the first panel with one for each kind of operation that it names, as in
    ``{"commits": "write", "reads": "read"}``.
    """
    end = trace.duration if until is None else until
    operations = [op for op in trace.history() if since <= (op.call_ms or 0.0) < end]
    ended = [op for op in trace.history() if since <= (op.return_ms or -1.0) < end]
    if not operations:
        raise DsvizError(f"no operation began between {since:g} and {end:g} ms; widen the range")
    broken = {
        name: [at for at in moments if since <= at < end] for name, moments in (lamps or {}).items()
    }
    kinds = (responses or {}).items()
    answers = {name: [op for op in ended if op.f == f] for name, f in kinds} or {"responses": ended}
    panels = len(answers) + 1 + len(lines or {})
    tracks = _tracks(_faults(trace, since, end), end)
    height = 28 + panels * (PANEL + GAP) + LAMP * len(broken) + 22 * len(tracks)
    said = _caption(operations, broken, since, end)
    sheet = Sheet(WIDTH, height, theme=theme, title=title, caption=said)
    _outcome_key(sheet, [op for ops in answers.values() for op in ops], _width(since, end))
    x, top = Scale(since, end, LEFT, WIDTH - 8), 36.0 - PANEL - GAP
    for name, ops in answers.items():
        top += PANEL + GAP
        _answers(sheet, name, ops, x, top)
    waits = {"max latency, ms": _waits(operations, since, end), **(lines or {})}
    for name, points in waits.items():
        top += PANEL + GAP
        _line(sheet, name, points, x, top)
    bottom = top + PANEL
    for start in {start for track in tracks for _, start, _ in track}:
        sheet.line([(x(start), 30), (x(start), bottom)], colour="violated", dash=(3, 3), z=-0.5)
    x_axis(sheet, x, x.ticks(8), bottom)
    sheet.text(LEFT - 26, bottom + 14, "ms", size=10.5, colour="soft", align="right")
    for number, (name, moments) in enumerate(broken.items()):
        _lamp(sheet, name, moments, x, bottom + 40 + LAMP * number)
    below = bottom + 42 + LAMP * len(broken)
    for number, track in enumerate(tracks):
        for names, start, stop in track:
            _fault_bar(sheet, names, x(start), x(stop), below + 22 * number)
    return sheet.finish(said, f"Dashboard of a run. {said}")


def _width(since: float, end: float) -> float:
    """Return how many ms a bar stands for: a round number."""
    marks = ticks(0, end - since, BARS)
    return marks[1] - marks[0]


def _faults(trace: Trace, since: float, end: float) -> list[Mapping[str, Any]]:
    found = [{**one, "ends": _over(one, trace)} for one in columns_of(trace)["faults"]]
    return [
        {**one, "at": max(since, one["at"])}
        for one in found
        if one["what"] != "Restart"  # it is the end of a bar
        if one["at"] < end and (one["ends"] is None or one["ends"] >= since)
        if one["at"] >= since or one["ends"] is not None
    ]


def _over(fault: Mapping[str, Any], trace: Trace) -> float | None:
    """Return when a fault is over: a crash when all its nodes were restarted, if they are."""
    if fault["what"] not in ("Crash", "PowerLoss"):
        return fault["ends"]
    down = set(fault["nodes"])
    for one in sorted(columns_of(trace)["faults"], key=lambda one: one["at"]):
        if one["what"] == "Restart" and one["at"] > fault["at"]:
            down -= set(one["nodes"])
            if not down:
                return one["at"]
    return None


def _answers(sheet: Sheet, name: str, ended: Sequence[Operation], x: Scale, top: float) -> None:
    """Stack what clients were told in each bar's time: an outage is a gap."""
    width = _width(x.low, x.high)
    counts = [[0, 0, 0] for _ in range(math.ceil((x.high - x.low) / width - 1e-9))]
    for op in ended:
        slot = min(len(counts) - 1, int(((op.return_ms or 0.0) - x.low) / width))
        counts[slot][("ok", "fail", "info").index(op.status)] += 1
    y = Scale(0, max(max(map(sum, counts)), 1) * 1.05, top + PANEL, top)
    _axis(sheet, name, y, top)
    _stacks(sheet, counts, width, Scale(0, x.high - x.low, x.start, x.end), y)


def _waits(operations: Sequence[Operation], since: float, end: float) -> list[Point]:
    """Return the longest wait of those that began in each bar's time; some wait to the end."""
    width, longest = _width(since, end), dict[float, float]()
    for op in operations:
        began = op.call_ms or 0.0
        bar = since + width * int((began - since) / width)
        took = (end if op.return_ms is None else op.return_ms) - began
        longest[bar] = max(took, longest.get(bar, 0.0))
    return sorted(longest.items())


def _line(sheet: Sheet, name: str, points: Sequence[Point], x: Scale, top: float) -> None:
    before = [value for at, value in points if at < x.low][-1:]
    inside = [(at, value) for at, value in points if x.low <= at <= x.high]
    kept = [*((x.low, value) for value in before), *inside]
    most = max((value for _, value in kept), default=0.0) or 1.0
    y = Scale(0, most * 1.1, top + PANEL, top)
    _axis(sheet, name, y, top)
    if kept:
        plot = Plot(sheet, (LEFT, top, WIDTH - 8, top + PANEL), x, y)
        plot.curve(_stairs(kept, x.high), colour=CURVES[0], width=1.8)


def _axis(sheet: Sheet, name: str, y: Scale, top: float) -> None:
    sheet.text(LEFT, top - 9, name, size=11, colour="soft", align="left")
    for value in [mark for mark in y.ticks(2) if mark == int(mark)]:
        sheet.line([(LEFT, y(value)), (WIDTH - 8, y(value))], colour="line", width=1, z=-1)
        text = f"{value:,g}"
        sheet.text(LEFT - 8, y(value), text, size=10.5, colour="soft", align="right")


def _lamp(sheet: Sheet, name: str, moments: Sequence[float], x: Scale, y: float) -> None:
    """A promise as a line, with a cross wherever it was broken."""
    colour, state = (
        ("violated", f"violated {counted(len(moments), 'time')}") if moments else ("ok", "")
    )
    sheet.text(
        LEFT, y, f"{name}{': ' if state else ''}{state}", size=11, colour=colour, align="left"
    )
    sheet.disc(LEFT - 14, y, 4.5, fill=colour)
    if moments:
        sheet.line([(LEFT - 17, y - 3), (LEFT - 11, y + 3)], colour="background", width=1.6, z=1)
    sheet.line([(LEFT, y + 13), (WIDTH - 8, y + 13)], colour="ok", width=2.4)
    crosses = [(x(at), y + 13) for at in moments]
    for dx in (-4, 4):
        lines = [[(a - dx, b - 4), (a + dx, b + 4)] for a, b in crosses]
        sheet.segments(lines, colour="violated", width=2, z=2)


def _caption(
    operations: Sequence[Operation], broken: Mapping[str, Sequence[float]], since: float, end: float
) -> str:
    answered = sum(op.status == "ok" for op in operations)
    waits = [
        op.return_ms - (op.call_ms or 0) for op in operations if op.return_ms and op.status == "ok"
    ]
    began = counted(len(operations), "operation")
    text = f"Between {since:,.0f} and {end:,.0f} ms, {began} began. "
    text += f"Of those, {answered:,} eventually succeeded"
    text += f", and the slowest took {max(waits):,.0f} ms." if waits else "."
    said = [
        f"The invariant {quoted(name)} was violated {counted(len(at), 'time')}."
        for name, at in broken.items()
        if at
    ]
    if held := [quoted(name) for name, at in broken.items() if not at]:
        said.append(f"The {'invariant' if len(held) == 1 else 'invariants'} {joined(held)} held.")
    return " ".join([text, *said])
