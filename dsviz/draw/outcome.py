"""What clients saw, as a table, and where two futures part."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import takewhile
from typing import Any

from dsviz.draw._sentences import say
from dsviz.draw.columns import columns_of
from dsviz.draw.labels import message_label
from dsviz.trace import Event, Message, Trace, as_row
from dsviz.trace._names import in_event
from dsviz.trace._transcript import milliseconds, sentence


@dataclass(frozen=True)
class Measure:
    """One row of the outcome table. `number` is None for a verdict. `bad` says what is worse: more
    of it (True), less of it (False) or neither (None)."""

    label: str
    text: str
    number: float | None = None
    unit: str = ""
    bad: bool | None = None


def measures(trace: Trace, verdicts: Iterable[Any] = ()) -> list[Measure]:
    """Return the rows of `outcome` with their numbers."""
    data = columns_of(trace)
    ops, texts = data["ops"], data["texts"]
    status = ops["status"]
    answered = [i for i, s in enumerate(status) if s == "ok"]
    reads = {i for i, f in enumerate(ops["f"]) if texts[f] in ("read", "get")}
    took = sorted(ops["end"][i] - ops["call"][i] for i in answered)
    fate = data["flights"]["fate"]
    rows = []
    if status:
        rows.append(_counted("successful operations", len(answered), False))
        if reads:
            rows.append(_counted("successful reads", len(reads.intersection(answered))))
        rows.append(_counted("failed operations", status.count("fail"), True))
        unknown = status.count("info") + status.count("open")
        rows.append(_counted("unknown outcomes", unknown, True))
        p99 = took[min(len(took) - 1, -(-99 * len(took) // 100) - 1)] if took else None
        text = "–" if p99 is None else f"{p99:.1f} ms"
        rows.append(Measure("p99 latency", text, p99, " ms", True))
    rows.append(_counted("messages delivered", fate.count(0)))
    rows.append(_counted("messages lost", fate.count(1) + fate.count(2) + fate.count(3), True))
    for verdict in verdicts:
        words = {"ok": "passed", "violated": "violated", "undecided": "undecided"}[verdict.status]
        at = "" if verdict.at is None else f" at {milliseconds(verdict.at)}"
        rows.append(Measure(verdict.title, words + at, bad=verdict.status == "violated"))
    return rows


def _counted(label: str, count: int, bad: bool | None = None) -> Measure:
    return Measure(label, f"{count:,}", count, "", bad)


def compare(before: list[Measure], after: list[Measure]) -> list[dict[str, Any]]:
    """Return the outcome table of two futures: rows with label, a, b, difference and worse."""
    old = {m.label: m for m in before}
    rows = []
    for measure in after:
        was = old.get(measure.label)
        if was is None:
            continue
        if measure.number == was.number == 0 and measure.bad:
            continue  # nothing went wrong in either: no row for it
        rows.append(
            {
                "label": measure.label,
                "a": was.text,
                "b": measure.text,
                "difference": _difference(was, measure),
                "worse": _is_worse(was, measure),
            }
        )
    return rows


def _difference(was: Measure, now: Measure) -> str:
    if was.text == now.text:
        return "same"
    if was.number is None or now.number is None:
        return _change_of_words(was.text, now.text)
    change = now.number - was.number
    sign = "+" if change > 0 else "−"
    amount = f"{abs(change):.1f}" if now.unit else f"{abs(change):,}"
    return f"{sign}{amount}{now.unit}"


def _change_of_words(was: str, now: str) -> str:
    """How a verdict changed: ``now violated``, ``no longer violated``, ``later`` …"""
    old, new = was.split(" at ")[0], now.split(" at ")[0]
    if old == new:
        return f"was {was.removeprefix(old).strip()}"
    return f"no longer {old}" if new == "passed" else f"now {new}"


def _is_worse(was: Measure, now: Measure) -> bool:
    if was.number is None or now.number is None:
        return bool(now.bad) and not was.bad
    change = now.number - was.number
    return change > 0 if now.bad else change < 0 and now.bad is False


@dataclass(frozen=True)
class Divergence:
    """Where two runs part: the time in ms, and what happened there in each (None: nothing)."""

    time: float
    before: str | None
    after: str | None


def first_divergence(trace_a: Trace, trace_b: Trace) -> Divergence | None:
    """Return the first event that differs between two runs, faults themselves aside.

    Two runs of one scenario and seed are equal up to a cause, because every link draws from a
    random stream of its own. Returns None when the runs are equal.
    """
    ours, theirs = _comparable(trace_a), _comparable(trace_b)
    # Up to the cause the two are equal to the last number: no need to look at what they mean.
    start = next(
        (i for i, (x, y) in enumerate(zip(ours, theirs, strict=False)) if _differ(x, y)),
        min(len(ours), len(theirs)),
    )
    while start < min(len(ours), len(theirs)) and _alike(ours[start], theirs[start]):
        start += 1
    if start == len(ours) == len(theirs):
        return None
    return _divergence(ours, theirs, start, trace_b._cast)


def _comparable(trace: Trace) -> list[tuple]:
    """The records of a trace without those of its faults."""
    return [r for r in trace.records if type(r) is not tuple or r[2] not in ("fault", "heal")]


def _differ(one: tuple, other: tuple) -> bool:
    return type(one) is not type(other) or one != other


def _alike(one: tuple, other: tuple) -> bool:
    return _essence(_row(one)) == _essence(_row(other))


def _row(record: tuple) -> tuple:
    return as_row(record) if isinstance(record, Message) else record


def _essence(row: tuple) -> tuple:
    """A row without its numbers, which shift after the first difference."""
    data = row[5]
    if isinstance(data, Message):
        data = (data.kind, data.body)
    return (row[0], row[2], row[3], row[4], data, row[6])


def _divergence(ours: list[tuple], theirs: list[tuple], start: int, cast: Any) -> Divergence:
    """Tell what only one of two runs has at the moment of their first difference."""
    time = min(records[start][0] for records in (ours, theirs) if start < len(records))
    rows = [
        [in_event(cast, row) for row in _rows_at(time, records, start)]
        for records in (ours, theirs)
    ]
    known = [[_essence(row) for row in side] for side in rows]
    own = [
        next((_said(row) for row in side if _essence(row) not in others), None)
        for side, others in zip(rows, reversed(known), strict=True)
    ]
    if own == [None, None]:  # the same, in another order
        own = [_said(side[0]) for side in rows]
    return Divergence(round(time, 3), own[0], own[1])


def _rows_at(time: float, records: list[tuple], start: int) -> list[tuple]:
    return [_row(record) for record in takewhile(lambda r: r[0] == time, records[start:])]


def event_words(event: Event) -> str:
    """Return an event as the player tells it: messages by their labels."""
    return _said(tuple(event))


def _said(row: tuple) -> str:
    """A row as a sentence; messages by their labels, since all fields would hide the point."""
    _, _, what, node, peer, data, info, _ = row
    if not isinstance(data, Message):
        return sentence(Event._make(row))
    why = say(info[1], node=node) if what == "drop" else ""
    message = f"“{message_label(data)}”"
    return say("drop" if why else "deliver", node=node, peer=peer, message=message, why=why)
