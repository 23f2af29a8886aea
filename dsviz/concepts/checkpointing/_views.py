"""The drawings in the players of lesson 02, which are read from a finished run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from dsviz.concepts.checkpointing.checks import _saves, snapshot, snapshot_is_whole
from dsviz.sim._figures import WIDTH, Figure, Point, Shape, box, comparison, disc, line, text
from dsviz.trace import Event, Trace

Views = Iterator[tuple[float, str, Figure]]

_MOST_RUNS = 3
_LANES = {"A": 36.0, "B": 96.0}  # the height of each account's timeline


@dataclass
class _Run:
    first: int
    offset: int
    ending: str = ""


def records_read(trace: Trace, length: int) -> Views:
    """Yield which of the log's `length` records the counter has read since each of its starts."""
    runs: list[_Run] = []
    is_new = is_saving = False
    for event in trace.select(("start", "state", "write", "synced", "crash"), node="sink"):
        if event.what == "start":
            is_new, is_saving = True, False
        elif event.what in ("write", "synced"):
            is_saving = event.what == "write"
        elif event.what == "crash" and runs:
            runs[-1].ending = "✕ crashed while saving" if is_saving else "✕ crashed"
            yield event.time, "sink", _bars(runs, length)
        elif event.what == "state" and "offset" in event.data:
            if is_new:
                runs.append(_Run(event.data["offset"], 0))
            is_new, runs[-1].offset = False, event.data["offset"]
            yield event.time, "sink", _bars(runs, length)


def _bars(runs: Sequence[_Run], length: int) -> Figure:
    shown = list(enumerate(runs, start=1))[-_MOST_RUNS:]
    shapes: list[Shape] = []
    told = []
    for row, (number, run) in enumerate(shown):
        y, key = 32 * row, f"run {number}"
        span = f"{run.first} to {run.offset - 1}"
        told.append(f"{key}: {span if run.offset > run.first else f'starts at {run.first}'}")
        left, right = (1 + (WIDTH - 2) * min(n / length, 1) for n in (run.first, run.offset))
        shapes += [
            text((0, y + 8), told[-1], align="left", key=key),
            text((WIDTH, y + 8), run.ending, "vermilion", "right", key=key),
            line([(1, y + 22), (WIDTH - 1, y + 22)]),
            box((left, y + 17), (max(right, left + 2), y + 27), "blue", key=key),
        ]
    return Figure("Records read from the log", 32 * len(shown), shapes, f"{'; '.join(told)}.")


def total(trace: Trace) -> Views:
    """Yield, once the snapshots are complete, how their sum compares with the money there is."""
    verdict = snapshot_is_whole(trace)
    if verdict.status == "undecided":
        return
    parts = [amount for _, (_, amount) in sorted(snapshot(trace).items())]
    held, there = sum(parts), sum(trace.shown(node, "balance")[0][1] for node in trace.nodes)
    ends = [own[-1] for own in _saves(trace).values()]
    for node in trace.nodes:
        ends += trace.select("deliver", node=node, kind="marker")[:1]
    at = max(event.time for event in ends)
    title = "The snapshots' total"
    left, right = (
        (" + ".join(f"${n}" for n in parts), f"${held:,}"),
        ("all the money", f"${there:,}"),
    )
    if held == there:
        yield at, "A", comparison(title, left, "=", right, "every dollar is saved once", "accepted")
    else:
        yield at, "A", comparison(title, left, "≠", right, verdict.tag, "wrong")


def timelines(trace: Trace) -> Views:
    """Yield when each account saved, among the messages between them, and then the total."""
    messages = trace.select(("deliver", "drop", "flight"))
    saves = {node: own[0] for node, own in _saves(trace).items()}
    moments = [event.time for event in (*saves.values(), *messages)]
    moments = sorted({*moments, *(message.sent_at for message in messages)})
    for now in moments:
        yield now, "A", _timelines(messages, saves, now, (moments[0], moments[-1]))
    yield from total(trace)


def _timelines(
    messages: Sequence[Event], saves: Mapping[str, Event], now: float, span: tuple[float, float]
) -> Figure:
    def at(node: str, time: float, outward: float = 0) -> Point:
        x = 66 + (WIDTH - 110) * (time - span[0]) / (span[1] - span[0] or 1)
        return x, _LANES[node] + (-outward if node == "A" else outward)

    shapes, told = [text((WIDTH, 8), "time →", "soft", "right")], []
    for node, y in _LANES.items():
        shapes += [text((0, y), node, align="left", bold=True), line([(16, y), (WIDTH, y)])]
    for message in (one for one in messages if one.sent_at <= now):
        sender, receiver = message.data.src, message.data.dst
        start, end = at(sender, message.sent_at), at(receiver, message.time)
        has_arrived = message.what == "deliver" and message.time <= now
        middle = (start[0] + end[0]) / 2, (start[1] + end[1]) / 2
        if message.data.kind == "money":
            name, color = f"${message.data.amount}", "purple"
            shapes.append(text(at(sender, message.sent_at, 11), f"pays {name}", color, "left"))
        else:
            name, color = message.data.kind, "blue"
            side, align = (-16, "right") if message.peer == "A" else (16, "left")
            shapes.append(text((middle[0] + side, middle[1]), name, color, align))
        shapes.append(
            line([start, end if has_arrived else middle], color, 2, dashed=not has_arrived)
        )
        shapes.append(disc(end if has_arrived else middle, 3, color))
        told.append(f"{message.peer} sent {name} at {message.sent_at:,.0f} ms")
    for node, save in saves.items():
        if save.time <= now:
            saved = f"saves ${save.data['saved']}"
            shapes += [
                line([at(node, save.time), at(node, save.time, 19)], "ink"),
                disc(at(node, save.time), 5),
                text(at(node, save.time, 26), saved, bold=True, key=f"{node} saves"),
            ]
            told.append(f"{node} {saved} at {save.time:,.0f} ms")
    return Figure("Timelines", 130, shapes, f"{'; '.join(told)}.")
