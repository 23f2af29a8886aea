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
from dsviz.check.histories.log_lines import FORM, event_lines, incomplete
from dsviz.errors import DsvizError

TYPES = ("invoke", "ok", "fail", "info")
COLUMNS = re.compile(r"(\S+)\s+:(\S+)\s+:(\S+)\s+(\S.*)")
_NO_VALUE = object()


@dataclass(frozen=True, slots=True)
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
    more: Mapping[str, Any] = field(default_factory=dict)


def edn_events(text: str) -> Iterator[Event]:
    """Yield the events that are written as EDN maps. Raises DsvizError naming the line."""
    try:
        for line, value in edn.each(text, loose=True):
            yield from _event(value, line)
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
        named = value
        if isinstance(value, dict):
            named = {name: _tuples(part) for name, part in value.items()}
            for name in ("process", "type", "f"):  # some write keywords with their colon
                if isinstance(named.get(name), str):
                    named[name] = named[name].removeprefix(":")
        yield from _event(named, line)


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


def _event(value: Any, line: int) -> Iterator[Event]:
    """Yield what a map says, unless the nemesis did it."""
    needed = ("process", "type", "f")
    if not isinstance(value, dict) or not all(
        isinstance(value.get(name), (str, int)) for name in needed
    ):
        raise DsvizError(
            f"line {line} is not a complete event; it needs :process, :type and :f, as in "
            '{:process 0, :type :invoke, :f :get, :key "x", :value nil}'
        )
    if value["process"] == "nemesis":
        return
    # Exceptions are full of symbols, but in these fields a bare word is a damaged value.
    symbol = edn.first_symbol(tuple(value.get(name) for name in (*needed, "value")))
    if symbol is not None:
        raise _unreadable(line, f"{symbol[:20]!r} is not a supported value")
    given = value.get("value", _NO_VALUE if value["type"] == "ok" else None)
    time = value.get("time")
    if time is not None and not (isinstance(time, (int, float)) and math.isfinite(time)):
        raise DsvizError(f"line {line}: :time must be a number of nanoseconds; fix the line")
    error = value.get("error")
    more = {str(name): part for name, part in value.items() if name not in _FIRST}
    yield Event(
        line, str(value["process"]), str(value["type"]), str(value["f"]), given,
        None if time is None else time / 1e6, None if error is None else str(error), None, more,
    )  # fmt: skip


_FIRST = ("process", "type", "f", "value", "time", "error")


def log_events(text: str) -> Iterator[Event]:
    """Yield the events of a Jepsen log or a ``history.txt``. Raises DsvizError naming the line."""
    for line in event_lines(text):
        yield from in_columns(line.event, line.number)


def in_columns(line: str, number: int, form: str = FORM) -> Iterator[Event]:
    """Yield the event in the columns of a line, unless the nemesis did it."""
    if line.startswith(":nemesis"):
        return
    match = COLUMNS.fullmatch(line)
    if match is None:
        raise incomplete(number, form)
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
    yield Event(number, process, kind, f, value, error=reason.lstrip(":") or None)
