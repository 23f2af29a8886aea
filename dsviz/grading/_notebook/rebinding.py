"""Decides which statements count when a notebook gives one name several meanings.

What counts is what a name meant when the classes that need it were last checked. A passing check
records that. Without a record, execution counts tell it, and without those the notebook is read
from top to bottom.
"""

from __future__ import annotations

import ast
import builtins
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

from dsviz._cells.statements import Statement, needed

_BUILT_IN = frozenset(dir(builtins))


class Placed(NamedTuple):
    """A statement, and where and when it ran."""

    statement: Statement
    place: int  # among all statements
    cell: int
    ran: int  # the cell's execution count, or 0 if it is unknown
    graded: bool
    skipped: bool  # the cell was never run, or only in an earlier session

    def ran_after(self, other: Placed) -> bool:
        if self.ran and other.ran and self.cell != other.cell:
            return self.ran > other.ran
        return self.place > other.place


def superseded(
    placed: Sequence[Placed],
    classes: Collection[str],
    given: Collection[str],
    recorded: Mapping[str, list[int]],
) -> set[Statement]:
    """Return the statements that do not count. `given` are the names that the lab defines.

    `recorded` has the cells that a passing check ran for a name. Each class extends the latest
    version of an earlier one, so such a use needs no older version.
    """
    parts = [one.statement for one in placed]
    checks = _last_checks(placed, classes)
    relevant = needed(classes, parts)[0]
    by_name: dict[str, list[Placed]] = {}
    for one in placed:
        if one.statement in relevant:
            for name in one.statement.binds | one.statement.changes:
                by_name.setdefault(name, []).append(one)
    steps = {one for one in relevant if one.defines in classes}
    wanted, dropped = set[Statement](), set[Statement]()
    for name, check in checks.items():
        rivals = by_name.get(name, [])
        if name in recorded:
            counting = _as_recorded(name, rivals, recorded[name], name in classes)
        else:
            counting = _counting(name, rivals, check, name in given or name in _BUILT_IN)
        relinked = {one for one in steps if name in classes and one.defines != name}
        counting = _without_overwritten(name, counting, placed, relevant - relinked)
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


def _as_recorded(name: str, rivals: list[Placed], cells: list[int], is_class: bool) -> list[Placed]:
    """Return the statements for a name in these cells, which are in the order of their runs."""
    order = {cell: turn for turn, cell in enumerate(cells)}
    early = [one for one in rivals if one.cell in order]
    binding = [one for one in early if name in one.statement.binds]
    last = max(binding, key=lambda one: (order[one.cell], one.place), default=None)
    late = [one for one in rivals if one.cell not in order]
    late = [one for one in late if not (is_class and name in one.statement.binds)]
    return _up_to(last, binding, early, late)


def _counting(
    name: str, rivals: list[Placed], check: Placed | None, predefined: bool
) -> list[Placed]:
    """Return the statements that had defined or modified a name by the time of a check."""
    ran = (one.statement for one in rivals if one.ran)
    if check and check.ran and any(name in one.binds and not one.unfinished for one in ran):
        rivals = [one for one in rivals if one.graded or not one.skipped]
    late = [one for one in rivals if check and one.ran_after(check)]
    early = [one for one in rivals if one not in late]
    binding = [one for one in early if name in one.statement.binds]
    if not (predefined or any(not one.statement.unfinished for one in binding)):
        # The check cannot have passed, so later work is the best that there is.
        early, late = rivals, []
        binding = [one for one in rivals if name in one.statement.binds]
    last = None
    for one in binding:
        last = one if last is None or _replaces(one, last, check) else last
    return _up_to(last, binding, early, late)


def _up_to(
    last: Placed | None, binding: list[Placed], early: list[Placed], late: list[Placed]
) -> list[Placed]:
    """Return what counts of the statements before and after a check, if it saw `last`."""
    if last is None:
        return [*early, *(one for one in late if one.graded)]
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
    definitions = [one for one in counting if always_binds(one.statement, name)]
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


def always_binds(one: Statement, name: str) -> bool:
    """Whether a statement binds a name unconditionally."""
    plain = isinstance(one.node, ast.Assign | ast.Import | ast.ImportFrom)
    return one.defines == name or (plain and name in one.binds)
