"""A reader for EDN (Clojure's data notation), as Jepsen, Knossos and Maelstrom write histories."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

_TOKEN = re.compile(
    r"""(?:[\s,]++|;[^\n]*+)*+(?:
      (?P<atom>[^\s,;\[\](){}"\\\#][^\s,;\[\](){}"]*+)
    | \#?(?P<text>"(?:[^"\\]++|\\.)*+")
    | (?P<open>\#?\{|[\[(])
    | (?P<close>[\])}])
    | (?P<discard>\#_)
    | (?P<special>\#\#(?:NaN|-?Inf))
    | (?P<opaque>\#'[^\s,;\[\](){}"]++|\#<(?:[^<>\n]++|<[^<>\n]*+>)*+>)
    | (?P<tag>\#[A-Za-z:][^\s,;\[\](){}"]*+)
    | \\(?P<char>newline|space|tab|return|u[0-9a-fA-F]{4}|\S)
    | (?P<end>\Z)
    )""",
    re.VERBOSE | re.DOTALL,
)
_SPACE = re.compile(r"(?:[\s,]++|;[^\n]*+)*+")
# Most of a history is atoms, which are read many at once: up to a bracket, or else to a space.
_ATOM_RUN = re.compile(r"""([^;\[\](){}"\\#]*)(?:([\])}])|(?=[\[({"])|(?<=[\s,]))|""")
_ATOMS = {"nil": None, "true": True, "false": False}
_CLOSING = {"[": "]", "(": ")", "{": "}", "#{": "}"}
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", '"': '"', "\\": "\\"}
_CHARS = {"newline": "\n", "space": " ", "tab": "\t", "return": "\r"}
_SCALARS = frozenset({str, int, float, bool, type(None)})
_DEEPEST = 50


class _Closed:
    """Stands where a collection ends."""

    def __init__(self, bracket: str) -> None:
        self.bracket = bracket


class Symbol(str):
    """A bare word, such as a class name in a stack trace."""


class Unreadable(ValueError):
    """A value that cannot be read, and the line on which it begins."""

    def __init__(self, line: int, reason: object) -> None:
        super().__init__(str(reason))
        self.line, self.reason = line, reason


class Unclosed(ValueError):
    """The text ends inside a value."""


def parse(text: str) -> Any:
    """Return the one value that `text` holds.

    Numbers, texts, nil, true and false become Python's; a keyword ``:name`` becomes the text
    ``name``; vectors and lists become tuples, maps dicts, sets frozensets. Of a tagged value the
    value counts. Raises ValueError with a reason.
    """
    value, end = first(text)
    kind, token, _, _ = _token(text, end)
    if kind != "end":
        raise ValueError(f"unexpected text after the value: {token[:20]!r}")
    return value


def first(text: str, at: int = 0, loose: bool = False) -> tuple[Any, int]:
    """Return the first value from a place on, and where it ends. Raises ValueError."""
    value, end = _value(text, at, 0, loose)
    if isinstance(value, _Closed):
        raise ValueError(f"{value.bracket} has no matching opening bracket")
    return value, end


def first_symbol(value: Any) -> Symbol | None:
    """Return the first `Symbol` in a value, at any depth."""
    if isinstance(value, dict):
        value = tuple(value.items())
    if isinstance(value, (tuple, frozenset)):
        for part in value:
            if type(part) not in _SCALARS and (symbol := first_symbol(part)):
                return symbol
    return value if isinstance(value, Symbol) else None


def each(text: str, loose: bool = False) -> Iterator[tuple[int, Any]]:
    """Yield (line, value) for each value of a text, or of the one vector or list around them.

    With `loose`, anything that Clojure prints in an exception is accepted, and a bare word becomes
    a `Symbol`. Raises `Unreadable`.
    """
    kind, token, _, after = _token_on_its_line(text, 0)
    around = token if kind == "open" and token in "[(" else ""
    at, line, counted = after if around else 0, 1, 0
    while True:
        kind, token, begin, after = _token_on_its_line(text, at)
        line, counted = line + text.count("\n", counted, begin), begin
        try:
            if kind == "end" and not around:
                return
            if kind == "end":
                raise Unclosed(f"{around} is not closed")
            if kind == "discard":
                _, at = _inner(text, after, 0)
                continue
            if around and token == _CLOSING[around] and kind == "close":
                at, around = after, ""
                continue
            if kind == "open":
                value, at = _collection(token, text, after, 0, loose)
            else:
                value, at = first(text, at, loose)
        except ValueError as error:
            raise Unreadable(line, error) from None
        yield line, value


def _token_on_its_line(text: str, at: int) -> tuple[str, str, int, int]:
    try:
        return _token(text, at)
    except ValueError as error:
        raise Unreadable(text.count("\n", 0, _SPACE.match(text, at).end()) + 1, error) from None


def _token(text: str, at: int) -> tuple[str, str, int, int]:
    """Return (kind, token, where it begins, where it ends)."""
    match = _TOKEN.match(text, at)
    if match is None or match.lastgroup is None:
        rest = text[_SPACE.match(text, at).end() :][:20].partition("\n")[0]
        if '"' in rest[:1]:
            raise Unclosed("a string is missing its closing quotation mark")
        raise ValueError(f"{rest!r} is not a valid value")
    kind = match.lastgroup
    return kind, match[kind], match.start(kind), match.end()


def _value(text: str, at: int, depth: int, loose: bool) -> tuple[Any, int]:
    """Return (the next value, where it ends). `loose` takes words for texts, as in objects."""
    if depth > _DEEPEST:
        raise ValueError(f"values are nested more than {_DEEPEST} levels deep")
    kind, token, _, at = _token(text, at)
    while kind == "discard":
        _, at = _inner(text, at, depth)
        kind, token, _, at = _token(text, at)
    if kind in ("atom", "opaque"):
        return _atoms([token], loose)[0], at
    if kind == "open":
        return _collection(token, text, at, depth, loose)
    if kind == "close":
        return _Closed(token), at
    if kind == "text":
        return _unescaped(token[1:-1]), at
    if kind == "tag":
        value, at = _inner(text, at, depth, loose or token == "#object")
        if token == "#object" and isinstance(value, tuple):
            value = tuple(str(part) if isinstance(part, Symbol) else part for part in value)
        return value, at
    if kind == "char":
        return _CHARS.get(token) or (chr(int(token[1:], 16)) if len(token) > 1 else token), at
    if kind == "special":
        return float(token[2:]), at
    raise ValueError("there is not a valid value")


def _inner(text: str, at: int, depth: int, loose: bool = True) -> tuple[Any, int]:
    """Return the value that a tag or a ``#_`` stands before."""
    value, at = _value(text, at, depth + 1, loose)
    if isinstance(value, _Closed):
        raise ValueError("a tag has no value")
    return value, at


def _collection(bracket: str, text: str, at: int, depth: int, loose: bool) -> tuple[Any, int]:
    items: list[Any] = []
    while True:
        run = _ATOM_RUN.match(text, at)
        (atoms, closing), at = run.groups(""), run.end()
        items += _atoms(atoms.replace(",", " ").split(), loose)
        if closing:
            break
        if _token(text, at)[0] == "end":
            raise Unclosed(f"{bracket} is not closed")
        item, at = _value(text, at, depth + 1, loose)
        if isinstance(item, _Closed):
            closing = item.bracket
            break
        items.append(item)
    if closing != _CLOSING[bracket]:
        raise Unclosed(f"{bracket} is not closed, but {closing} follows")
    if bracket == "{":
        try:
            return _map(items), at
        except ValueError:
            # An exception's data may use maps as keys, or both :a and "a", which a dict cannot.
            if not loose or depth == 0 or len(items) % 2:
                raise
            return tuple(items), at
    if bracket == "#{":
        try:
            return frozenset(items), at
        except TypeError:  # a map in it
            return tuple(items), at
    return tuple(items), at


def _map(items: list[Any]) -> dict[Any, Any]:
    if len(items) % 2:
        raise ValueError("a map has a key without a value")
    try:
        made = dict(zip(items[::2], items[1::2], strict=True))
    except TypeError:
        raise ValueError("a map has another map as a key") from None
    if 2 * len(made) < len(items):
        raise ValueError("a map has the same key twice")
    return made


def _atoms(tokens: list[str], loose: bool) -> list[Any]:
    atoms = list(map(_atom, tokens))
    if not loose and (symbol := first_symbol(tuple(atoms))):
        raise ValueError(f"{symbol[:20]!r} is not a valid value")
    return atoms


@lru_cache(maxsize=1024)  # the same keywords are in every event
def _atom(token: str) -> Any:
    if token.isdecimal() and len(token) <= 400:
        return int(token)
    if token in _ATOMS:
        return _ATOMS[token]
    if token.startswith(":") and len(token) > 1:
        return token[1:]
    if re.fullmatch(r"[+-]?\d{1,400}N?", token):
        return int(token.rstrip("N"))
    if re.fullmatch(r"[+-]?\d{1,400}(?:\.\d*)?(?:[eE][+-]?\d{1,3})?M?", token):
        return float(token.rstrip("M"))
    return Symbol(token)


def _unescaped(text: str) -> str:
    return re.sub(r"\\(.)", lambda match: _ESCAPES.get(match[1], match[1]), text, flags=re.DOTALL)
