"""In words: which operations of clients end otherwise in two futures, and why."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from dsviz._prose import counted
from dsviz.check.why import why
from dsviz.draw.labels import short
from dsviz.trace import Trace, _names
from dsviz.trace._history import Operation, request_text
from dsviz.trace._transcript import milliseconds

__all__ = ["differences"]

#: (client, what it asks, how often it has asked for that before): the same in both futures.
_Place = tuple[str, str, int]


def differences(a: Trace, b: Trace, names: tuple[str, str], most: int = 4) -> list:
    """Return a sentence for each operation that ends otherwise in future `b` than in `a`.

    `names` are what the two are called. At most `most`; one more then counts the rest. The order
    is that in which they begin.
    """
    before, after = _by_place(a), _by_place(b)
    pairs = [(before.get(place), after.get(place)) for place in {**before, **after}]
    differing = [
        (one, other)
        for one, other in pairs
        if not (one and other and (one.status, one.result) == (other.status, other.result))
    ]
    cast = b._cast
    a, b = (_names.in_trace(trace) if differing else trace for trace in (a, b))
    told = []
    for one, other in differing[:most]:
        got = _apart(one and one.result, other and other.result)
        ends = [
            f"{_within(name)} {_ending(trace, op, text) if op else 'it does not happen'}"
            for trace, op, name, text in ((a, one, names[0], got[0]), (b, other, names[1], got[1]))
        ]
        told.append(_names.capitalized(cast, f"{_owned(one or other, cast)}: {'; '.join(ends)}."))
    if len(differing) > most:
        more = counted(len(differing) - most, "more operation")
        told.append(f"The outcome also differs for {more}.")
    return told


def _within(name: str) -> str:
    return "in the original run" if name == "original" else f"in {name}"


def _by_place(trace: Trace) -> dict[_Place, Operation]:
    asked: dict[tuple[str, str], int] = {}
    places = {}
    for op in trace.history():
        what = (op.process, f"{op.f} {op.key} {op.value!r}")
        asked[what] = asked.get(what, -1) + 1
        places[(*what, asked[what])] = op
    return places


def _owned(op: Operation | None, cast: _names.Cast) -> str:
    assert op is not None
    client = _names.name_of(cast, op.process, article=True)
    return f"{client}'s {request_text(op.f, op.key, op.value, short)}"


def _apart(one: Any, other: Any) -> tuple[str, str]:
    """Return two results in few characters: where these are the same, only what differs in them."""
    whole = short(one), short(other)
    if whole[0] != whole[1] or one == other:
        return whole
    return _parts(_differing(one, other)), _parts(_differing(other, one))


def _parts(found: list[str], most: int = 3) -> str:
    rest = len(found) - most
    return ", ".join(found[:most]) + (f" +{rest}" if rest > 0 else "")


def _differing(value: Any, other: Any, place: str = "") -> list[str]:
    """Return the parts of a result that another has not, each with its place in it."""
    lists = isinstance(value, (list, tuple)) and isinstance(other, (list, tuple))
    if lists and short(value) == short(other):
        value, other = dict(enumerate(value)), dict(enumerate(other))
    if isinstance(value, Mapping) and isinstance(other, Mapping):
        found = []
        for key in {**value, **other}:
            if key not in value:
                found.append(f"no {place}{key}")
            elif key not in other or value[key] != other[key]:
                found += _differing(value[key], other.get(key), f"{place}{key} ")
        return found
    text = short(value)
    if text == short(other):  # two long texts: from a little before they part
        pairs = enumerate(zip(str(value), str(other), strict=False))
        same = next((i for i, (x, y) in pairs if x != y), min(len(str(value)), len(str(other))))
        text = short(f"…{str(value)[max(same - 4, 0) :]}")
    return [f"{place.rstrip()}={text}" if place else text]


def _ending(trace: Trace, op: Operation, result: str) -> str:
    at = "" if op.return_ms is None else f" at {milliseconds(op.return_ms)}"
    if op.status == "ok":
        done = "it returns nothing" if op.f == "read" else "it succeeds"
        return (done if op.result is None else f"it returns {result}") + at
    if op.status == "fail":
        return "it fails" + at
    reason = why(trace, op).summary.partition(": ")[2].rstrip(".")
    return reason.replace(": ", ", as ").replace("; ", ", ")
