"""Combines the decisions about one student's lab, and finds where they conflict."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from dsviz.classroom.record.decisions import ROSTER, Accept, AdjustPoints, Decision, SetPoints, Void

ByHand = SetPoints | AdjustPoints


@dataclass
class Rulings:
    """What has been decided about one student's lab."""

    points: ByHand | None = None
    accepted: set[str] = field(default_factory=set)
    voided: set[str] = field(default_factory=set)
    disputed: set[str] = field(default_factory=set)  # by one who accepted it, and one who voided it
    conflict: str = ""  # about the points


def rulings_of(decisions: Sequence[Decision], works: Mapping[str, str]) -> Rulings:
    """Combine the decisions in force about one student's lab, which come the oldest first."""
    rulings = Rulings()
    points: list[ByHand] = []
    for decision in decisions:
        if isinstance(decision, Accept):
            rulings.accepted.add(works.get(decision.target, decision.target))
        elif isinstance(decision, Void):
            rulings.voided.add(works.get(decision.target, decision.target))
        elif isinstance(decision, ByHand) and decision.source != ROSTER:
            points.append(decision)
    if len({_outcome(one) for one in points}) > 1:
        rulings.conflict = f"Decisions conflict: {'; '.join(map(str, points))}"
    elif points:
        rulings.points = points[-1]
    rulings.disputed = rulings.accepted & rulings.voided
    rulings.accepted -= rulings.disputed
    rulings.voided -= rulings.disputed
    return rulings


def _outcome(decision: ByHand) -> tuple[object, ...]:
    parts = decision.parts if isinstance(decision, AdjustPoints) else None
    return round(decision.points / decision.out_of, 4), parts
