"""The events of a recorded history, whatever notation they are written in.

- EDN maps, ``{:process 0, :type :invoke, :f :read, :value nil}``;
- the same as JSON objects;
- columns, ``0  :invoke  :read  nil``, as in Jepsen's ``history.txt``;
- the same columns in a Jepsen log, among other lines (see `dsviz.check.histories.log_lines`).

What the nemesis did is passed over.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from dsviz.check.histories import edn
from dsviz.check.histories.log_lines import event_lines, incomplete
from dsviz.errors import DsvizError

TYPES = ("invoke", "ok", "fail", "info")
COLUMNS = re.compile(r"(\S+)\s+:(\S+)\s+:(\S+)\s+(\S.*)")
_NO_VALUE = object()
_NAME = (str, int)


@dataclass(slots=True)  # not frozen, which takes several times as long to make
class Event:
    """One call or return. `more` holds the fields that are not among the first ones."""

    line: int
    process: str
    type: str
    f: str
    value: Any
    ms: float | None = None
    error: str | None = None
    key: Any = None
    more: Mapping[Any, Any] = field(default_factory=dict)


def edn_events(text: str) -> Iterator[Event]:
    """Yield the events that are written as EDN maps. Raises DsvizError naming the line."""
    try:
        for line, value in edn.each(text, loose=True):
            if event := _event(value, line):
                yield event
    except edn.Unreadable as error:
        raise _unreadable(error.line, error.reason) from None


def _unreadable(line: int, reason: object) -> DsvizError:
    """Only a value that is never closed shows that the file is damaged."""
    advice = "write it as a number, a string, a keyword, nil, or a collection of those"
    if isinstance(reason, edn.Unclosed):
        advice = "the line was truncated or edited; fix or delete it"
    return DsvizError(f"line {line} cannot be read: {reason}; {advice}")


def with_values(events: Iterable[Event]) -> Iterator[Event]:
    """Give a successful write that does not repeat its value the one that it was invoked with."""
    invoked: dict[str, Any] = {}
    for event in events:
        if event.type == "invoke":
            invoked[event.process] = event.value
        if event.value is not _NO_VALUE:
            yield event
        elif event.f in ("read", "get"):
            raise DsvizError(
                f"line {event.line}: a successful read without :value is not supported; add what "
                "it returned, or :value nil if that was nothing"
            )
        else:
            yield replace(event, value=invoked.get(event.process))


def json_events(text: str) -> Iterator[Event]:
    """Yield the events that are written as JSON objects. Raises DsvizError naming the line."""
    for line, value in json_values(text):
        if isinstance(value, dict):
            for name, part in value.items():
                if isinstance(part, list):
                    value[name] = _tuples(part)
                elif name in ("process", "type", "f") and isinstance(part, str):
                    value[name] = part.removeprefix(":")  # some write keywords with their colon
        if event := _event(value, line):
            yield event


def json_values(text: str) -> Iterator[tuple[int, Any]]:
    """Yield (line, value) for each JSON value of a text, or of the one array around them."""
    decoder, space = json.JSONDecoder(), re.compile(r"[\s,]*")
    at = _end(space, text, 0)
    around = text.startswith("[", at)
    at, line, counted = at + around, 1, 0
    while True:
        at = _end(space, text, at)
        line, counted = line + text.count("\n", counted, at), at
        if around and text.startswith("]", at):
            at, around = at + 1, False
            continue
        if at == len(text) and not around:
            return
        try:
            value, at = decoder.raw_decode(text, at)
        except (ValueError, RecursionError) as error:
            raise DsvizError(
                f"line {line} is not valid JSON ({error}); the file was truncated or edited, so "
                "export it again"
            ) from None
        yield line, value


def _end(pattern: re.Pattern[str], text: str, at: int) -> int:
    match = pattern.match(text, at)
    return match.end() if match else at


def _tuples(value: Any) -> Any:
    return tuple(map(_tuples, value)) if isinstance(value, list) else value


def _event(fields: Any, line: int) -> Event | None:
    """Return what a map says, or None if the nemesis did it. The event takes the map over."""
    take = fields.pop if isinstance(fields, dict) else {}.pop
    process, kind, f = take("process", None), take("type", None), take("f", None)
    if not (isinstance(process, _NAME) and isinstance(kind, _NAME) and isinstance(f, _NAME)):
        raise DsvizError(
            f"line {line} is not a complete event; it needs :process, :type and :f, as in "
            '{:process 0, :type :invoke, :f :get, :key "x", :value nil}'
        )
    if process == "nemesis":
        return None
    value = take("value", _NO_VALUE if kind == "ok" else None)
    # Exceptions are full of symbols, but in these fields a bare word is a damaged value.
    symbol = edn.first_symbol((process, kind, f, value))
    if symbol is not None:
        raise _unreadable(line, f"{symbol[:20]!r} is not a supported value")
    time, error = take("time", None), take("error", None)
    if time is not None and not (isinstance(time, (int, float)) and math.isfinite(time)):
        raise DsvizError(f"line {line}: :time must be a number of nanoseconds; fix the line")
    return Event(
        line, str(process), str(kind), str(f), value,
        None if time is None else time / 1e6, None if error is None else str(error), None, fields,
    )  # fmt: skip


def log_events(text: str) -> Iterator[Event]:
    """Yield the events of a Jepsen log or a ``history.txt``. Raises DsvizError naming the line."""
    for line in event_lines(text):
        if not line.event.startswith(":nemesis"):
            yield _in_columns(line.event, line.number)


def _in_columns(line: str, number: int) -> Event:
    """Return the event in the columns of a line."""
    match = COLUMNS.fullmatch(line)
    if match is None:
        raise incomplete(number)
    process, kind, f, rest = match.groups()
    try:
        value, end = edn.first(rest)
        reason = rest[end:].strip()
        # A successful operation can carry an error too, such as :not-found for a read of nil.
        annotated = kind == "ok" and reason and (reason[0] == ":" or rest[end] == "\t")
        if reason and kind not in ("fail", "info") and not annotated:
            raise ValueError(f"unexpected text after the value: {reason[:20]!r}")
    except ValueError as error:
        raise _unreadable(number, error) from None
    return Event(number, process, kind, f, value, error=reason.lstrip(":") or None)
