"""Turns a roster's cells into facts: those that say something new, and whether to believe them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import replace
from enum import IntEnum
from typing import NamedTuple

from dsviz.classroom.record.comparison import Status
from dsviz.classroom.record.facts import Cell, Facts, Sheet, Snapshot
from dsviz.classroom.record.histories import next_turn
from dsviz.classroom.record.history import ColumnName, History, name_of
from dsviz.classroom.record.scoring import ours_of
from dsviz.classroom.record.standings import Comparison, Standings
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.values import HIDDEN, value_of


class Age(IntEnum):
    """What the earlier rosters say about this one. The highest that fits applies."""

    FRESH = 0
    REPEATED = 1  # it has the content of an earlier one, which may be a coincidence
    OLDER = 2  # it predates the newest
    SAME_FILE = 3


class Reading(NamedTuple):
    """The facts to add, and whether the roster can show what the platform holds today."""

    facts: list[Cell | Snapshot]
    is_fresh: bool


def read_roster(
    snapshot: Snapshot,
    cells: Iterable[Cell],
    handed_in: Collection[str],
    facts: Facts,
    standings: Standings,
    now: float,
) -> Reading:
    """Read a roster once the work that came with it, for the labs `handed_in`, is graded."""
    turn, ages = next_turn(facts, now), _ages(snapshot, facts, standings, now)
    compared = {
        (one.student, one.sheet.lab, name_of(one.sheet)): one for one in standings.comparisons
    }
    new: list[Cell | Snapshot] = []
    is_fresh = True
    for cell in cells:
        sheet = facts.sheets[cell.sheet]
        if (student := standings.students.of(cell.who)) is None:  # erased
            continue
        key = student, sheet.lab, name_of(sheet)
        history = standings.histories.get(key[:2]) or History()
        column = history.columns.get(key[2])
        age = ages[key] if column else Age.FRESH
        is_fresh = is_fresh and age < Age.OLDER
        before, ours = (
            column.cell.text if column else "",
            ours_of(standings.scores.by_pair.get(key[:2])),
        )
        cell = replace(cell, turn=turn, before=before, share=ours.share, open=ours.open)
        cell = replace(cell, is_ours_new=ours != history.ours, earlier_share=history.ours.share)
        if cell.text.lower() in HIDDEN:
            cell = replace(cell, text=before)
        if _is_doubtful(cell, age, compared.get(key)):
            cell = replace(cell, is_outdated=True)
        needs_its_row = sheet.lab in handed_in or (key in compared and _is_unsettled(compared[key]))
        if age != Age.SAME_FILE and _says_something(cell, sheet, history, needs_its_row):
            new.append(cell)
    return Reading([*new, snapshot], is_fresh)


def _ages(
    snapshot: Snapshot, facts: Facts, standings: Standings, now: float
) -> dict[tuple[Student | None, str, ColumnName], Age]:
    """Only a roster with the same student and the same column says something about a cell."""
    ages: dict[tuple[Student | None, str, ColumnName], Age] = defaultdict(lambda: Age.FRESH)
    for other in facts.snapshots.values():
        if (other.content, other.seen) == (snapshot.content, snapshot.seen):
            age = Age.SAME_FILE
        elif snapshot.dated < other.dated <= now:  # a date in the future is a wrong clock's
            age = Age.OLDER
        elif other.content == snapshot.content:
            age = Age.REPEATED
        else:
            continue
        for sheet in filter(None, map(facts.sheets.get, other.sheets)):
            for student in map(standings.students.of, other.students):
                key = student, sheet.lab, name_of(sheet)
                ages[key] = max(age, ages[key])
    return ages


def _is_unsettled(comparison: Comparison) -> bool:
    return comparison.status in (Status.NEW, Status.WAITING)


def _is_doubtful(cell: Cell, age: Age, comparison: Comparison | None) -> bool:
    """An import can bring a gradebook back to an earlier state, and that is no reason for doubt."""
    if age != Age.REPEATED:
        return age == Age.OLDER
    value = value_of(cell.text)
    is_expected = comparison is not None and (
        value == comparison.grade
        and (comparison.status == Status.WAITING or value in comparison.column.doubted)
    )
    return value != value_of(cell.before) and not is_expected


def _says_something(cell: Cell, sheet: Sheet, history: History, needs_its_row: bool) -> bool:
    """A term has thousands of cells, and most are in every roster unchanged."""
    after, name = history.copy(), name_of(sheet)
    after.read(cell, sheet)
    if (old := history.columns.get(name)) is None or cell.is_outdated:
        return after != history
    # A row has Moodle's times, which have to be fresh in a file to import.
    if needs_its_row and (old.cell.sheet, old.cell.row) != (cell.sheet, cell.row):
        return True
    if (old.cell.who, old.cell.text, old.cell.is_locked) != (cell.who, cell.text, cell.is_locked):
        return True
    after.columns[name] = after.columns[name]._replace(cell=old.cell, sheet=old.sheet)
    return after != history or old.sheet.maximum != sheet.maximum
