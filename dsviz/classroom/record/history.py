"""Follows one student's cells for one lab through the rosters, the exports and the decisions.

Like a three-way merge, each step compares the cell and our grade with what each was before.
docs/grades.md has the table of rules, and `comparison` draws today's conclusion.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import NamedTuple

from dsviz.classroom.record.decisions import KeepPlatform, KeepRecord
from dsviz.classroom.record.facts import Cell, Export, Sheet
from dsviz.classroom.record.values import EMPTY, EXCUSED, Value, grade_of, value_of

#: A platform and a heading. A lab has several if the student has moved, or there are two rosters.
ColumnName = tuple[str, str]


class Review(StrEnum):
    """Why the platform's grade needs the instructor. `settle` takes these names."""

    MISSING_ZERO = "missing-zero"  # the platform gave 0 before we had any work
    BOTH_CHANGED = "both-changed"
    OLDER_EXPORT = "older-export"
    OLD_ROSTER = "old-roster"
    TWO_ROSTERS = "two-rosters"
    LOST_FACT = "lost-fact"
    LOST_EXTENSION = "lost-extension"
    LOCKED = "locked"
    NOT_CLEARED = "not-cleared"


class Ours(NamedTuple):
    """The record's own grade as a share of the lab's points, and the work that may yet raise it."""

    share: float | None = None
    open: tuple[str, ...] = ()

    def has_changed_since(self, earlier: Ours) -> bool:
        """A review that was closed without changing the grade is no change."""
        return self.share != earlier.share or not set(self.open) <= set(earlier.open)


class PlatformGrade(NamedTuple):
    """A value that somebody has entered on the platform, while the record had `ours`."""

    value: Value
    sheet: Sheet
    ours: Ours
    review: Review | None = None  # if the value itself is in doubt

    def in_column(self, sheet: Sheet) -> Value:
        """Return the value as a grade in a column, which may have another maximum."""
        if isinstance(self.value, str) or sheet.maximum == self.sheet.maximum:
            return self.value
        return grade_of(self.value / self.sheet.maximum, sheet.maximum)


class Column(NamedTuple):
    """The newest cell that we believe, and what else the platform may hold by now."""

    cell: Cell
    sheet: Sheet
    pending: tuple[Export, ...] = ()  # no roster has shown them; the oldest first
    doubted: frozenset[Value] = frozenset()  # from rosters whose review has been closed

    @property
    def value(self) -> Value:
        """What the cell says."""
        return value_of(self.cell.text)

    @property
    def known(self) -> frozenset[Value]:
        """The values that would be no news."""
        return self.doubted | {self.value}


def name_of(sheet: Sheet) -> ColumnName:
    """Return which column a sheet is about, whatever its layout."""
    return sheet.platform, sheet.heading


def is_export_of(value: Value, sheet: Sheet, export: Export) -> bool:
    """Whether importing an export would have put this value into a sheet's column."""
    if value == export.grade and (export.sheet or not export.out_of):
        return True
    return bool(export.out_of) and value == grade_of(export.grade / export.out_of, sheet.maximum)


@dataclass
class History:
    """`ours` is our grade at the last export or roster, and `kept` the platform's grade in force.

    `doubtful` is a value from a roster that may be outdated, and has not been believed.
    """

    ours: Ours = field(default_factory=Ours)
    columns: dict[ColumnName, Column] = field(default_factory=dict)
    exports: tuple[Export, ...] = ()
    kept: PlatformGrade | None = None
    doubtful: PlatformGrade | None = None
    is_confirmed: bool = False  # the instructor has chosen the record's grade since the last export

    def copy(self) -> History:
        """Return a history that further steps do not share with this one."""
        return replace(self, columns=dict(self.columns))

    def export(self, export: Export, sheet: Sheet) -> None:
        """Note an export, which may or may not have been imported."""
        self.exports += (export,)
        self.ours, self.is_confirmed = Ours(export.share, export.open), False
        if column := self.columns.get(name_of(sheet)):
            self.columns[name_of(sheet)] = column._replace(pending=(*column.pending, export))

    def read(self, cell: Cell, sheet: Sheet) -> None:
        """Note what a roster has shown."""
        name, value = name_of(sheet), value_of(cell.text)
        column = self.columns.get(name) or Column(replace(cell, text=""), sheet)
        is_news = value not in column.known
        is_awaited = bool(column.pending) and value == column.pending[-1].grade and not self.kept
        if cell.is_outdated:
            if is_news:
                self.doubtful = PlatformGrade(value, sheet, self.ours, Review.OLD_ROSTER)
            return
        # Another copy of the record has seen a change that this cell's copy had not.
        if is_news and not is_awaited and value_of(cell.before) not in column.known:
            if value != value_of(cell.before):
                self.doubtful = PlatformGrade(value, sheet, self.ours, Review.TWO_ROSTERS)
            return
        if self.doubtful and name_of(self.doubtful.sheet) == name:
            self.doubtful = None
        earlier = self.ours
        if cell.is_ours_new:  # otherwise, a copy that lacks some work would take the grade back
            self.ours = Ours(cell.share, cell.open)
        self._follow(value, cell, sheet, earlier, is_news, is_awaited)
        is_settled = is_news or value == self._target(sheet)
        self.columns[name] = Column(cell, sheet, () if is_settled else column.pending)

    def _follow(
        self, value: Value, cell: Cell, sheet: Sheet, earlier: Ours, is_news: bool, is_awaited: bool
    ) -> None:
        """Decide whether a grade from the platform is in force after this cell."""
        kept = self.kept
        if not (is_news or (kept and name_of(kept.sheet) == name_of(sheet))):
            return
        # If another copy had another grade at that time, an equal cell may be a coincidence.
        is_informed = cell.earlier_share == earlier.share
        is_agreed = is_informed and value == grade_of(self.ours.share, sheet.maximum)
        if value == EMPTY:
            is_waived = kept is not None and kept.value == EMPTY and cell.is_locked
            is_carried = kept is not None and kept.value != EMPTY and not is_news
            self.kept = kept if is_waived or is_carried else None
        elif is_agreed or value == EXCUSED:
            self.kept = None
        elif is_news and not is_awaited and not (kept and value == kept.in_column(sheet)):
            was_ours = any(is_export_of(value, sheet, one) for one in self.exports)
            review = Review.OLDER_EXPORT if was_ours else None
            self.kept = PlatformGrade(value, sheet, earlier, review)

    def _target(self, sheet: Sheet) -> Value:
        return self.kept.in_column(sheet) if self.kept else grade_of(self.ours.share, sheet.maximum)

    def keep_record(self, decision: KeepRecord) -> None:
        """Overrule the values that the decision's author has seen."""
        self.is_confirmed = True
        if self.doubtful and self.doubtful.value in decision.values:
            self._close_doubt(self.doubtful)
        if self.kept and self.kept.value in decision.values:
            self.kept = None

    def keep_platform(self, decision: KeepPlatform, sheet: Sheet) -> None:
        """Put a value in force, unless another copy has seen the cell change since."""
        column = self.columns.get(name_of(sheet))
        is_in_force = self.kept is not None and self.kept.value == decision.value
        if self.doubtful and self.doubtful.value == decision.value:
            self._close_doubt(self.doubtful)
        elif column and decision.value not in column.known and not is_in_force:
            return
        self.ours = Ours(decision.share, decision.open)
        is_cleared = decision.value == EMPTY and not (column and column.cell.is_locked)
        self.kept = None if is_cleared else PlatformGrade(decision.value, sheet, self.ours)

    def _close_doubt(self, doubtful: PlatformGrade) -> None:
        """Nobody knows which roster was right, so whichever grade is chosen has to be exported."""
        self.doubtful, name = None, name_of(doubtful.sheet)
        if column := self.columns.get(name):
            doubted = column.doubted | {doubtful.value}
            self.columns[name] = column._replace(pending=(), doubted=doubted)
