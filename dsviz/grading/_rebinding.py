"""Decides which statements count when a notebook gives one name several meanings.

What counts is what a name meant when the classes that need it were last checked. Execution counts
tell that. Where they are missing, the notebook is read from top to bottom.
"""

from __future__ import annotations

import ast
import builtins
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from dsviz.grading.statements import Statement, needed

_BUILT_IN = frozenset(dir(builtins))


class Placed(NamedTuple):
    """A statement, and where and when it ran."""

    statement: Statement
    place: int  # among all statements
    cell: int
    ran: int  # the cell's execution count, or 0 if it is unknown
    graded: bool

    def ran_after(self, other: Placed) -> bool:
        if self.ran and other.ran and self.cell != other.cell:
            return self.ran > other.ran
        return self.place > other.place


def superseded(
    placed: Sequence[Placed], classes: Collection[str], given: Collection[str]
) -> set[Statement]:
    """Return the statements that do not count. `given` are the names that the lab defines."""
    parts = [one.statement for one in placed]
    checks = _last_checks(placed, classes)
    relevant = needed(classes, parts)[0]
    by_name: dict[str, list[Placed]] = {}
    for one in placed:
        if one.statement in relevant:
            for name in one.statement.binds | one.statement.changes:
                by_name.setdefault(name, []).append(one)
    wanted, dropped = set[Statement](), set[Statement]()
    for name, check in checks.items():
        rivals = by_name.get(name, [])
        counting = _counting(name, rivals, check, name in given or name in _BUILT_IN)
        counting = _without_overwritten(name, counting, placed, relevant)
        wanted |= {one.statement for one in counting}
        dropped |= {one.statement for one in rivals}
    return dropped - wanted


def _last_checks(placed: Sequence[Placed], classes: Iterable[str]) -> dict[str, Placed | None]:
    """Return, for each name that the classes need, the last check of such a class."""
    parts = [one.statement for one in placed]
    checks: dict[str, list[Placed]] = {}
    for cls in classes:
        own = [one for one in placed if {"check", cls} <= one.statement.uses]
        for name in needed([cls], parts)[1]:
            checks.setdefault(name, []).extend(own)
    return {
        name: max(found, key=lambda one: (one.ran, one.place), default=None)
        for name, found in checks.items()
    }


def _counting(
    name: str, rivals: list[Placed], check: Placed | None, predefined: bool
) -> list[Placed]:
    """Return the statements that had defined or modified a name by the time of a check."""
    late = [one for one in rivals if check and one.ran_after(check)]
    early = [one for one in rivals if one not in late]
    binding = [one for one in early if name in one.statement.binds]
    if not (predefined or any(not one.statement.unfinished for one in binding)):
        # The check cannot have passed, so later work is the best that there is.
        early, late = rivals, []
        binding = [one for one in rivals if name in one.statement.binds]
    if not binding:
        return [*early, *(one for one in late if one.graded)]
    last = binding[0]
    for one in binding[1:]:
        last = one if _replaces(one, last, check) else last
    overruled = [one for one in binding if one.place > last.place and one.cell != last.cell]
    kept = [one for one in early if one not in overruled]
    # An answer that was edited after its check counts, unless another cell had replaced it.
    return [*kept, *(one for one in late if one.graded and (last.graded or one.place < last.place))]


def _replaces(later: Placed, earlier: Placed, check: Placed | None) -> bool:
    """Whether a statement further down takes the place of one that binds the same name."""
    new, old = later.statement, earlier.statement
    if new.extends_itself:
        return True
    if new.unfinished != old.unfinished:
        return old.unfinished
    if new.defines and old.defines:
        if check is None and earlier.graded != later.graded:
            return later.graded
        if check and check.ran and earlier.ran and not later.ran:  # a draft that was never run
            return False
    return later.ran_after(earlier)


def _without_overwritten(
    name: str, counting: list[Placed], placed: Sequence[Placed], relevant: set[Statement]
) -> list[Placed]:
    """Leave out what other cells had bound to a name before its last definition, if it is unused.

    Such a statement would do no harm, except that it may be slow or need a library.
    """
    definitions = [one for one in counting if _always_binds(one.statement, name)]
    if not definitions:
        return counting
    last = max(definitions, key=lambda one: one.place)
    reads = (one for one in placed[: last.place + 1] if one.statement in relevant)
    read = max((one.place for one in reads if name in one.statement.uses), default=-1)
    return [
        one for one in counting if one.cell >= last.cell or one.place < read or _stays(one, name)
    ]


def _stays(one: Placed, name: str) -> bool:
    return one.graded and one.statement.defines != name


def _always_binds(one: Statement, name: str) -> bool:
    plain = isinstance(one.node, ast.Assign | ast.Import | ast.ImportFrom)
    return one.defines == name or (plain and name in one.binds)
