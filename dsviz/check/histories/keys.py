"""Which key an event is about, when a history is one of several registers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.check.histories.events import Event
from dsviz.errors import DsvizError

IN_VALUE, ONE_OBJECT = "value", "none"
_NAMES = ("key", "k", "register")
#: Fields that say who, where or how, and never what an operation is about.
_OTHERS = {
    "index", "node", "host", "server", "thread", "worker", "client", "session", "exception",
    "duration", "latency", "final?", "op", "id",
}  # fmt: skip


def set_keys(events: Sequence[Event], where: str | None) -> None:
    """Give the events their keys, as `where` says (see `Reading`) or as can be told.

    Raises DsvizError, with the options to choose from, when it cannot be told.
    """
    calls = [event for event in events if event.type == "invoke"]
    where = where or _field(events, calls) or _pairs(calls)
    if where == ONE_OBJECT:
        return
    if where != IN_VALUE and not any(where in event.more for event in events):
        raise DsvizError(f"no event has the field {where!r} that --key names")
    begun: dict[str, Any] = {}
    for event in events:
        if where != IN_VALUE:
            key = event.more.get(where, begun.get(event.process))
            value = event.value
        elif event.type == "invoke":
            if not _is_pair(event.value):
                raise DsvizError(f"line {event.line}: the value is not a [key value] pair")
            key, value = event.value
        else:
            key, value = begun.get(event.process), event.value
            if _is_pair(value) and value[0] == key:
                value = value[1]
            elif event.type == "ok":
                raise DsvizError(
                    f"line {event.line}: process {event.process} returns with a different key "
                    "than it was invoked with; lines are missing between them"
                )
        if event.type == "invoke":
            begun[event.process] = key
        event.key, event.value = key, value


def _field(events: Sequence[Event], calls: Sequence[Event]) -> str | None:
    """Return the field that holds the key, if there is one."""
    shapes = {tuple(call.more) for call in calls}
    named = [name for name in _NAMES if any(name in shape for shape in shapes)]
    if len(named) == 1:
        return named[0]
    names = set.intersection(*map(set, shapes)) if calls else set()
    others = (name for name in names - _OTHERS if isinstance(name, str))
    maybe = named or sorted(name for name in others if _may_be_key(name, events, calls))
    if not maybe:
        return None
    raise DsvizError(
        f"the field {maybe[0]!r} may be the key of each event; pass --key {maybe[0]} if it is, or "
        f"--key {ONE_OBJECT} if all events are about one object"
    )


def _may_be_key(name: str, events: Sequence[Event], calls: Sequence[Event]) -> bool:
    """Tell whether a field differs between operations, but not between a call and its return."""
    values = [call.more[name] for call in calls]
    if not all(isinstance(value, (str, int)) for value in values):
        return False
    if not 1 < len(set(values)) < len(values):
        return False
    begun: dict[str, Any] = {}
    for event in events:
        if event.type == "invoke":
            begun[event.process] = event.more[name]
        elif event.more.get(name, begun.get(event.process)) != begun.get(event.process):
            return False
    return True


def _pairs(calls: Sequence[Event]) -> str:
    """Tell whether values are pairs of key and value, as Jepsen and Maelstrom write them.

    A read that is called with ``[0 nil]`` shows it, and so does a cas with ``[0 [3 4]]``. One that
    is called with nil does not, but somebody may have left out the key there.
    """
    said = {_says(call) for call in calls}
    if said <= {"one", "one, if values are no pairs"}:
        return ONE_OBJECT
    if "one" not in said and "one, if values are no pairs" not in said and "keyed" in said:
        return IN_VALUE
    if "one" in said and "keyed" not in said:
        return ONE_OBJECT
    example = next(call for call in calls if _says(call) in ("keyed", "either"))
    raise DsvizError(
        f"line {example.line}: the value could be a [key value] pair or a single value; pass "
        f"--key {IN_VALUE} or --key {ONE_OBJECT}"
    )


def _says(call: Event) -> str:
    value = call.value
    if call.f in ("read", "get") and value is None:
        return "one, if values are no pairs"
    if not _is_pair(value):
        return "one"
    key, inner = value
    if key is None or (call.f == "cas" and not _is_pair(inner)):
        return "one"
    if isinstance(key, tuple):
        return "either"
    return "keyed" if call.f == "cas" or (call.f in ("read", "get") and inner is None) else "either"


def _is_pair(value: Any) -> bool:
    return isinstance(value, tuple) and len(value) == 2
