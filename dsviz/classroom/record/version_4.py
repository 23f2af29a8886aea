"""Begins a history from the cells and exports of version 4 or earlier. See docs/formats.md.

Those facts do not say what our grade was at the time, and a grade from the platform was stored as
a decision.
"""

from __future__ import annotations

from collections.abc import Sequence

from dsviz.classroom.record.decisions import ROSTER, SetPoints
from dsviz.classroom.record.facts import Cell, Export, Facts, Sheet
from dsviz.classroom.record.history import (
    Column,
    History,
    Ours,
    PlatformGrade,
    Review,
    is_export_of,
    name_of,
)
from dsviz.classroom.record.rulings import ByHand
from dsviz.classroom.record.scoring import Standing, ours_of
from dsviz.classroom.record.values import EMPTY, grade_of, is_number


def from_version_4(
    found: Sequence[Cell | Export], by_hand: Sequence[ByHand], own: Standing | None, facts: Facts
) -> History:
    """Return where one student's history begins. `by_hand` are in force, the oldest first."""
    exports = sorted((one for one in found if isinstance(one, Export)), key=lambda one: one.time)
    history = History(exports=tuple(exports))
    if exports and exports[-1].out_of:
        last, share = exports[-1], ours_of(own).share
        is_todays = grade_of(share, last.out_of) == last.grade  # which was rounded
        history.ours = Ours(share if is_todays else last.grade / last.out_of)
    for cell in sorted((one for one in found if isinstance(one, Cell)), key=lambda one: one.seen):
        if (sheet := facts.sheets[cell.sheet]).head:  # without one, it only remembers a heading
            history.columns[name_of(sheet)] = Column(cell, sheet)
    for export in (one for one in exports if one.file and one.sheet in facts.sheets):
        name = name_of(facts.sheets[export.sheet])
        if column := history.columns.get(name):
            is_untouched = column.value == EMPTY or export.before == column.cell.text
            is_pending = is_untouched and column.value != export.grade
            history.columns[name] = column._replace(pending=(export,) if is_pending else ())
    for decision in by_hand:
        if not (isinstance(decision, SetPoints) and decision.source == ROSTER):
            history.kept = None
        elif kept := _platform_grade(decision, history, own):
            history.kept = kept
    return history


def _platform_grade(
    decision: SetPoints, history: History, own: Standing | None
) -> PlatformGrade | None:
    same = (one for one in history.columns.values() if one.sheet.heading == decision.origin)
    column = next(same, None)
    sheet = Sheet(
        "", "", decision.lab, decision.origin, decision.out_of, (), 0, ".", ",", False, False
    )
    sheet = column.sheet if column and column.sheet.maximum == decision.out_of else sheet
    for export in history.exports:  # a merge may have shown that it was another copy's export
        is_its_echo = export.is_by_hand and export.time > decision.time
        if is_export_of(decision.points, sheet, export) and not is_its_echo:
            return None
    if column and is_number(column.value) and column.value != decision.points:
        return PlatformGrade(column.value, column.sheet, ours_of(own), Review.OLDER_EXPORT)
    return PlatformGrade(decision.points, sheet, _ours_at(decision, history, own))


def _ours_at(decision: SetPoints, history: History, own: Standing | None) -> Ours:
    """Our grade counts as unchanged since then, unless its work has arrived later."""
    ours = ours_of(own)
    relevant = [one for one in (own.counts, *own.under_review) if one] if own else []
    is_for_missing_work = decision.points == 0 and decision.time > 0 and not history.exports
    if not (is_for_missing_work or any(one.arrived > decision.time for one in relevant)):
        return ours
    return history.ours if history.ours.share != ours.share else Ours(ours.share)
