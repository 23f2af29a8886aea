"""Recognizes the given code of an earlier release, so that its bugs cost a student no points.

Statements are compared by their syntax, so comments, docstrings and layout do not count. For a
release, run this module, which records today's given code.
"""

from __future__ import annotations

import ast
import json
from functools import cache
from hashlib import sha256
from pathlib import Path

from dsviz._cells.statements import Statement, statements
from dsviz.grading._notebook.cell import Cell
from dsviz.grading.lab import Lab, all_labs

FILE = Path(__file__).with_name("released_given.json")


def fingerprint(statement: Statement) -> str:
    """Return a hash of the syntax. That of `ast.dump` would differ between versions of Python."""
    return sha256(ascii(_plain(statement.node)).encode()).hexdigest()[:12]


def _plain(node: object) -> object:
    if isinstance(node, list):
        return [_plain(item) for item in node if not _is_docstring(item)]
    if isinstance(node, ast.Constant):
        return repr(node.value)
    if not isinstance(node, ast.AST):
        return node
    if isinstance(node, ast.JoinedStr):  # Python 3.12 adds empty parts to some
        return [_plain(part) for part in node.values if getattr(part, "value", None) != ""]
    return [type(node).__name__, *((name, _plain(v)) for name, v in ast.iter_fields(node) if v)]


def _is_docstring(node: object) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)


class GivenCell:
    """A cell, compared with a lab's given code. Most cells turn out to have none of it."""

    def __init__(self, lab: Lab, source: str) -> None:
        self._lab, self._cell = lab, Cell("", source)
        self._today, today, ours = _given(lab.slug, lab.given)
        names = {name for one in self._today for name in one.binds}
        known = {one for one in self._cell.parts if one.binds & names}
        self._current = {one for one in known if ast.dump(one.node) in today}
        self._old = {one for one in known - self._current if fingerprint(one) in ours}
        self._edited = known - self._current - self._old
        # An answer may repeat an import or a constant, but not a whole class or function.
        if not any(one.defines for one in self._current | self._old):
            self._old = set()

    @property
    def edited(self) -> list[str]:
        """The given classes and functions that the student has changed."""
        return sorted(one.defines for one in self._edited if one.defines)

    def updated(self) -> str:
        """Return the cell with today's given code in place of the old."""
        if not self._old:
            return self._cell.source
        own = self._cell.without(self._current | self._old)
        if not own.strip():
            return self._lab.given
        # The order matters, because a given class may inherit from one that the student edited.
        # An edit follows today's statement, since it may extend that or define only some names.
        lines, today = own.split("\n"), self._lab.given.splitlines()
        known = self._current | self._old | self._edited
        before: list[list[str]] = [[] for _ in lines]
        start = place = taken = 0
        for one in self._cell.parts:
            if not one.node.col_offset:  # nothing can be inserted after a semicolon
                start = one.lines.start
            if one in known:
                end = max(new.lines.stop for new in self._today if new.binds & one.binds)
                before[start] += today[taken:end]
                place, taken = start, max(taken, end)
        before[place] += today[taken:]
        merged = ("\n".join([*new, line]) for new, line in zip(before, lines, strict=True))
        return "\n".join(merged).strip()


@cache
def _given(slug: str, source: str) -> tuple[list[Statement], set[str], set[str]]:
    """Return today's statements, their exact syntax, and the fingerprints of every release."""
    today = statements(source)
    released = _recorded().get(slug, frozenset())
    return today, {ast.dump(one.node) for one in today}, {*map(fingerprint, today), *released}


@cache
def _recorded() -> dict[str, frozenset[str]]:
    stored = json.loads(FILE.read_text(encoding="utf-8"))
    return {slug: frozenset(text.split()) for slug, text in stored.items()}


def record(given: list[tuple[str, str]]) -> None:
    """Add the statements of these cells, each given with its lab's slug."""
    known = {slug: set(some) for slug, some in _recorded().items()}
    for slug, source in given:
        known.setdefault(slug, set()).update(map(fingerprint, statements(source)))
    stored = {slug: " ".join(sorted(known[slug])) for slug in sorted(known)}
    FILE.write_text(json.dumps(stored, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    record([(slug, lab.given) for slug, lab in all_labs().items()])
