"""Short texts for pictures: the label of a message, the lines under a node."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from string import Formatter
from typing import Any

from dsviz.trace import Message
from dsviz.trace._history import request_text

#: Fields that tell most about a message, best first, and what their value is prefixed with.
TELLING = {
    "version": "v", "ver": "v", "term": "t", "epoch": "e", "offset": "@", "index": "#",
    "counter": "", "value": "", "key": "", "txn": "", "id": "", "seq": "#",
    "generation": "gen ",
}  # fmt: skip

#: Fields in which a reply says no. Its label says so too, or a refused vote would look like a vote.
_ANSWERS = {"granted", "success"}
#: Kinds of reply that say no. They have a color of their own, so that none looks like a success.
_REFUSALS = {
    "fail", "fenced", "rejected", "refused", "busy", "outdated", "stale", "conflict", "error",
    "moved", "redirect", "wrong_range", "gone", "ill", "pre_vote_refused",
}  # fmt: skip

LABEL_CHARS = 16  # of a message's pill
LINE_CHARS = 22  # of the first line under a node
VALUE_CHARS = 48  # of one attribute, which the player wraps over several lines


def short(value: Any, limit: int = LABEL_CHARS) -> str:
    """Return a value in few characters: no quotes, no type names, an ellipsis where cut."""
    if type(value) is int:
        text = str(value)
        return text if len(text) <= limit else text[: limit - 1] + "…"
    if isinstance(value, str):
        text = value
    elif isinstance(value, float):
        text = f"{value:g}"
    elif isinstance(value, Mapping):
        text = _first_of(value, limit) or "–"
    elif isinstance(value, (set, frozenset)):
        text = "{" + ", ".join(sorted(short(v) for v in value)) + "}"
    elif isinstance(value, (list, tuple)):
        text = ".".join(filter(None, map(short, value))) if _is_version(value) else _listed(value)
    else:
        text = str(value)
    text = " ".join(text.split())
    return text if len(text) <= limit else text[: limit - 1] + "…"


def _first_of(values: Mapping, limit: int) -> str:
    """Return as many items as have room, and how many more there are."""
    text = ""
    for number, (key, value) in enumerate(values.items()):
        within = "{…}" if isinstance(value, Mapping) and value else short(value)
        longer = f"{text} {short(key)}={within}".lstrip()
        rest = len(values) - number - 1
        if text and len(longer) + (len(f" +{rest}") if rest else 0) > limit:
            return f"{text} +{rest + 1}"
        text = longer
    return text


def _listed(values: Sequence) -> str:
    return "[" + ", ".join(short(v) for v in values) + "]"


def _is_version(value: Sequence) -> bool:
    """Whether this is (counter, writer), which reads best as ``3.k1``."""
    return (
        isinstance(value, tuple)
        and len(value) == 2
        and isinstance(value[0], int)
        and isinstance(value[1], (int, str))
    )


def message_label(message: Message) -> str:
    """Return a message's pill: its kind and its most telling field."""
    telling, others = _fields_to_try(message.fields)
    for name, prefix in telling:
        value = getattr(message, name)
        if value is not None:
            refused = any(getattr(message, one) is False for one in _ANSWERS & {*message.fields})
            return f"{message.kind} {prefix}{short(value)}" + ": no" * refused
    for name in others:
        value = getattr(message, name)
        if isinstance(value, (int, str)) and not isinstance(value, bool):
            return f"{message.kind} {name} {short(value)}"
    return message.kind


def telling_field(fields: tuple[str, ...]) -> tuple[str, str] | None:
    """Return the field that `message_label` looks at first, and what it puts before its value."""
    telling, others = _fields_to_try(fields)
    return telling[0] if telling else (others[0], f"{others[0]} ") if others else None


@lru_cache(maxsize=4096)
def _fields_to_try(fields: tuple[str, ...]) -> tuple[list[tuple[str, str]], list[str]]:
    """Return (telling fields with their prefixes, best first; the fields in their own order)."""
    return [(name, prefix) for name, prefix in TELLING.items() if name in fields], list(fields)


def lines_of(texts: Iterable[str]) -> list[str]:
    """Return texts of attributes as at most two lines."""
    parts = [text for text in texts if text]
    if not parts:
        return []
    lines = [parts[0]]
    for part in parts[1:]:
        if len(lines) == 1 and len(lines[0]) + 3 + len(part) > LINE_CHARS:
            lines.append(part)
        else:
            lines[-1] = f"{lines[-1]} · {part}"
    return lines


def attribute_text(name: str, value: Any) -> str:
    """Return an attribute that a node shows in few characters, or nothing when it says nothing."""
    name = name.replace("_", " ")
    if isinstance(value, Mapping) and not value:
        return ""  # nothing to show yet
    if isinstance(value, (str, Mapping)):  # these name themselves
        return short(value, VALUE_CHARS if isinstance(value, str) else LINE_CHARS)
    if value is None:
        return f"{name} –"
    if isinstance(value, bool):
        return name if value else f"not {name}"
    return short(f"{name} {short(value, VALUE_CHARS)}", VALUE_CHARS)


class _Short(Formatter):
    def format_field(self, value: Any, format_spec: str) -> str:
        return format(value, format_spec) if format_spec else short(value)


def _filled(template: str | None, fields: Mapping[str, Any]) -> str:
    """Return a lesson's label, or "" if it has none or an edited class lacks its fields."""
    try:
        return _Short().vformat(template or "", (), fields)
    except (LookupError, AttributeError, TypeError, ValueError):
        return ""


def _request_label(labels: Mapping[str, Any], f: str, key: Any, value: Any) -> str:
    """Return what a client asks for, in the lesson's words if it has any."""
    own = _filled(labels.get("requests", {}).get(f), {"key": key, "value": value}) if labels else ""
    return own or request_text(f, key, value, short)
