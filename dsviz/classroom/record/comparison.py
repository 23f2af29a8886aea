"""Compares today's grade with a student's history: they agree, we export, or it needs a review."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto
from typing import NamedTuple

from dsviz.classroom.record.facts import Export, Sheet
from dsviz.classroom.record.history import Column, History, Ours, PlatformGrade, Review
from dsviz.classroom.record.values import EMPTY, EXCUSED, Value, grade_of, is_number, shown

_REASONS = {
    Review.MISSING_ZERO: "That 0 may be automatic, because it came before any graded work",
    Review.BOTH_CHANGED: "It was set there, and new work or a decision has changed the record's",
    Review.OLDER_EXPORT: "That equals an earlier export, so it may be typed or from an old file",
    Review.OLD_ROSTER: "That is from a roster that repeats or predates an earlier one",
    Review.TWO_ROSTERS: "That is from one copy's roster, and another copy's roster differs",
    Review.LOST_FACT: "A fact that the last export may have used is missing or damaged",
    Review.LOST_EXTENSION: "The last export used an extension that course.toml does not have",
    Review.LOCKED: "That cell is locked, so no import can change it",
    Review.NOT_CLEARED: "No import can empty a cell",
}
#: In these reviews, the grade is certain, and only the platform has to be corrected by hand.
TO_TYPE = (Review.LOCKED, Review.NOT_CLEARED)
#: In these, the platform's value is our own last export.
LOSSES = (Review.LOST_FACT, Review.LOST_EXTENSION)


class Status(Enum):
    """What follows for one cell."""

    AGREED = auto()
    EXCUSED = auto()
    NEW = auto()  # the grade has to be exported
    WAITING = auto()  # it is in a file, but in no roster yet
    HELD = auto()  # nothing is exported while a review is open


class Dispute(NamedTuple):
    """A review of the platform's `value`, which differs from the `record`'s in a sheet's column."""

    kind: Review
    value: Value
    record: Value
    sheet: Sheet

    @property
    def reason(self) -> str:
        """Both values, and why they need a review."""
        has = "was last sent" if self.kind in LOSSES else "has"
        has = "may still have" if self.kind == Review.NOT_CLEARED else has
        return (
            f"The platform {has} {shown(self.value)} in the column {self.sheet.heading!r}, and the "
            f"record has {shown(self.record)}. {_REASONS[self.kind]}"
        )


class Losses(NamedTuple):
    """What the last export may have rested on, and is no longer there."""

    decisions: tuple[str, ...] = ()  # the ids of those that it names
    is_any_damaged: bool = False  # a fact of which nothing says whose it is
    is_extension_gone: bool = False


@dataclass(frozen=True, slots=True)
class Outcome:
    """`kept` is the platform's grade in force. `targets` has what each column should say."""

    kept: PlatformGrade | None
    dispute: Dispute | None
    targets: list[tuple[Column, Value, Status]]


def compare(
    history: History, columns: list[Column], ours: Ours, is_open: bool, losses: Losses
) -> Outcome:
    """Draw the conclusion for a student's current `columns`. Our own grade may be `is_open`."""
    kept = history.kept
    if kept and kept.value == grade_of(ours.share, kept.sheet.maximum):
        kept = None

    def target(sheet: Sheet) -> Value:
        return kept.in_column(sheet) if kept else grade_of(ours.share, sheet.maximum)

    targets = [(one, target(one.sheet)) for one in columns]
    dispute = None
    if doubtful := history.doubtful:
        assert doubtful.review is not None
        dispute = Dispute(doubtful.review, doubtful.value, target(doubtful.sheet), doubtful.sheet)
    elif kept and (kind := _why_not_kept(kept, ours)):
        dispute = Dispute(kind, kept.value, grade_of(ours.share, kept.sheet.maximum), kept.sheet)
    for column, value in targets:
        if column.value != EXCUSED:
            dispute = dispute or _after_a_loss(history, column, value, losses)
            dispute = dispute or _beyond_an_import(column, value, is_open or kept is not None)
    is_open = is_open and not kept
    statuses = [(*one, _status(*one, dispute is not None, is_open)) for one in targets]
    return Outcome(kept, dispute, statuses)


def _why_not_kept(kept: PlatformGrade, ours: Ours) -> Review | None:
    if kept.review or not ours.has_changed_since(kept.ours):
        return kept.review
    return Review.MISSING_ZERO if (kept.value, kept.ours) == (0, Ours()) else Review.BOTH_CHANGED


def _after_a_loss(
    history: History, column: Column, target: Value, losses: Losses
) -> Dispute | None:
    if (last := last_export(history)) is None:
        return None
    sent = grade_of(last.grade / last.out_of, column.sheet.maximum)
    is_unexplained = target != sent and not (history.is_confirmed or history.kept)
    if losses.decisions or (losses.is_any_damaged and is_unexplained):
        return Dispute(Review.LOST_FACT, sent, target, column.sheet)
    if losses.is_extension_gone and is_unexplained and is_lower(target, sent):
        return Dispute(Review.LOST_EXTENSION, sent, target, column.sheet)
    return None


def _beyond_an_import(column: Column, target: Value, is_explained: bool) -> Dispute | None:
    if is_number(target) and target != column.value and column.cell.is_locked:
        return Dispute(Review.LOCKED, column.value, target, column.sheet)
    left: list[Value] = [one.grade for one in column.pending[-1:]]
    left += sorted(column.known - {EMPTY}, key=str)
    if target == EMPTY and left and not is_explained:
        return Dispute(Review.NOT_CLEARED, left[0], target, column.sheet)
    return None


def _status(column: Column, target: Value, is_disputed: bool, is_open: bool) -> Status:
    if is_disputed:
        return Status.HELD
    if column.value == EXCUSED:
        return Status.EXCUSED
    expected = column.known
    if column.pending:
        last = column.pending[-1]
        expected = frozenset([last.grade if last.out_of == column.sheet.maximum else EMPTY])
    if not is_number(target):
        return Status.HELD if is_open else Status.AGREED
    if expected == {target}:
        return Status.WAITING if column.pending else Status.AGREED
    # The review may restore the grade, so it is not lowered in the meantime.
    is_held = is_open and any(is_lower(target, one) for one in expected)
    return Status.HELD if is_held else Status.NEW


def last_export(history: History) -> Export | None:
    """Return the newest export that went into a file."""
    return next((one for one in reversed(history.exports) if one.file), None)


def is_lower(value: Value, other: Value) -> bool:
    """Whether both are numbers, and the first is the smaller one."""
    return not isinstance(value, str) and not isinstance(other, str) and value < other
