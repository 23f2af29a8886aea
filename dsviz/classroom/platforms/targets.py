"""Assigns labs to the columns of a roster, without overwriting a grade on a guess."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from dsviz.classroom.platforms.columns import (
    _EXACT,
    _fit,
    _grades_in,
    _unconfirmed,
    add_column,
    by_lab,
    column_of,
    maximum_of,
)
from dsviz.classroom.platforms.points import title_of
from dsviz.classroom.platforms.roster import WORKSHEET, Roster
from dsviz.classroom.record.facts import Facts, Sheet
from dsviz.classroom.record.names import CANVAS
from dsviz.classroom.record.values import as_number
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_named


class Target(NamedTuple):
    """A lab's column, by its heading because adding another one may move it."""

    heading: str
    maximum: float
    is_new: bool = False


class Targets:
    """Chooses columns with the options ``--column`` and ``--max-points``, and with earlier choices.

    `labs` are those that an option without a lab can mean. `is_proven` says that the submissions
    are certainly those of a worksheet's assignment.
    """

    def __init__(
        self,
        roster: Roster,
        facts: Facts,
        labs: Sequence[str],
        columns: Sequence[str],
        maxima: Sequence[str],
        is_proven: bool,
    ) -> None:
        self._roster, self._is_proven = roster, is_proven
        self._columns = by_lab("--column", columns, labs)
        self._maxima = by_lab("--max-points", maxima, labs)
        self.chosen = [*self._columns]
        self.found: dict[str, Target] = {}
        # A column that was used for these students before needs no second confirmation.
        names = {*map(roster.name, roster.students)}
        cells = sorted((one.seen, one.sheet) for one in facts.cells.values() if one.name in names)
        sheets = (facts.sheets[id] for _, id in cells if id in facts.sheets)
        self.known: dict[str, Sheet] = {s.lab: s for s in sheets if s.heading in roster.head}

    def add(self, lab: str) -> None:
        """Find a lab's column, or add one. Raises DsvizError when in doubt."""
        roster, known = self._roster, self.known.get(lab)
        column = column_of(roster, lab, self._columns.get(lab, known.heading if known else None))
        is_new = column is None
        if column is None:
            column = add_column(roster, lab)
        is_certain = lab in self._columns or known or self._is_proven
        if roster.platform == WORKSHEET and not is_certain and _grades_in(roster, column):
            raise _unconfirmed(roster, lab, column, "already has grades")
        for other, target in self.found.items():
            if target.heading == roster.head[column]:
                raise DsvizError(f"{other} and {lab} need different columns; use --column")
        self.found[lab] = Target(roster.head[column], self._maximum(lab, column), is_new)

    def is_named_after(self, lab: str) -> bool:
        """Whether a column has exactly this lab's name or title."""
        return any(_fit(title_of(heading), lab) == _EXACT for heading in self._roster.head)

    def _maximum(self, lab: str, column: int) -> float:
        roster = self._roster
        heading, stated = roster.head[column], maximum_of(roster, column, roster.students[0])
        wanted = as_number(self._maxima.get(lab, ""), thousands=False)
        if lab in self._maxima and not wanted:
            raise DsvizError(f"--max-points {self._maxima[lab]} must be a number above 0")
        if stated and wanted and stated != wanted:
            raise DsvizError(f"{heading!r} is worth {stated:g} points; leave out --max-points")
        if maximum := stated or wanted:
            return maximum
        # We have made a column of that name, and Canvas is told what it is worth.
        is_ours = heading == lab and roster.platform in ("", CANVAS)
        known = self.known.get(lab)
        if known and known.heading == heading and known.maximum:
            return known.maximum
        if is_ours:
            return lab_named(lab).worth
        raise DsvizError(
            f"{roster.path} does not say how many points {heading!r} is worth; add "
            f"--max-points {lab}=NUMBER"
        )
