"""Works out which decisions are in force, and where they conflict."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from dsviz.classroom.record.facts import COMMAND, NBGRADER, ROSTER, Action, Decision, Export
from dsviz.grading.lab import rounded


@dataclass
class Rulings:
    """What has been decided about one student's lab."""

    points: Decision | None = None
    accepted: set[str] = field(default_factory=set)
    voided: set[str] = field(default_factory=set)
    disputed: set[str] = field(default_factory=set)  # by one who accepted it, and one who voided it
    conflict: str = ""  # about the points


def in_force(decisions: Mapping[str, Decision]) -> dict[str, Decision]:
    """Return the decisions that no other one replaces, the oldest first."""
    replaced = {id for decision in decisions.values() for id in decision.replaces}
    ordered = sorted(decisions.items(), key=lambda item: (item[1].time, item[0]))
    return {id: one for id, one in ordered if id not in replaced and one.action != Action.WITHDRAW}


def rulings_of(
    decisions: Sequence[Decision], exports: Sequence[Export], works: Mapping[str, str]
) -> Rulings:
    """Combine the decisions in force about one student's lab, which come the oldest first."""
    rulings = Rulings()
    points: list[Decision] = []
    for decision in decisions:
        if decision.action == Action.ACCEPT:
            rulings.accepted.add(works.get(decision.target, decision.target))
        elif decision.action == Action.VOID:
            rulings.voided.add(works.get(decision.target, decision.target))
        elif not (decision.source == ROSTER and was_exported(decision, exports)):
            # A roster's cell is outdated by whatever came after that roster.
            points = [one for one in points if one.source != ROSTER] + [decision]
    if len({_outcome(one) for one in points}) > 1:
        rulings.conflict = f"Decisions conflict: {'; '.join(map(described, points))}"
    elif points:
        rulings.points = points[-1]
    rulings.disputed = rulings.accepted & rulings.voided
    rulings.accepted -= rulings.disputed
    rulings.voided -= rulings.disputed
    return rulings


def was_exported(cell: Decision, exports: Iterable[Export]) -> bool:
    """Whether a grade in a roster is one that we gave, and not the instructor's own.

    Points that were set by hand are exported too, which must not undo the cell that set them.
    """
    return any(
        _is_same_grade(cell, export) and not (export.is_by_hand and export.time > cell.time)
        for export in exports
    )


def _is_same_grade(cell: Decision, export: Export) -> bool:
    is_in_the_platforms_scale = bool(export.sheet) or not export.out_of
    if is_in_the_platforms_scale and cell.points == export.grade:
        return True
    if not export.out_of:
        return False
    return cell.points == round(export.grade * cell.out_of / export.out_of, 2)


def _outcome(decision: Decision) -> tuple[object, ...]:
    return decision.action, round(decision.points / decision.out_of, 4), decision.parts


def short(id: str) -> str:
    """Return as much of an id as an instructor has to type."""
    return id[:8]


def described(decision: Decision) -> str:
    """Return a decision in words."""
    where = {COMMAND: "with decide", NBGRADER: "in nbgrader", ROSTER: "in a roster"}
    points = f"{rounded(decision.points)} of {rounded(decision.out_of)} points"
    what = {
        Action.POINTS: f"{points} were set",
        Action.ADJUST: f"manual scores of {rounded(decision.points)} points were set",
        Action.ACCEPT: f"{short(decision.target)} was accepted",
        Action.VOID: f"{short(decision.target)} was voided",
        Action.JOIN: "two students were joined",
        Action.SEPARATE: "two students were separated",
        Action.ERASE: "the student was erased",
    }[Action(decision.action)]
    text = f"{what} {where[decision.source]}"
    return f"{text} ({decision.note})" if decision.note else text
