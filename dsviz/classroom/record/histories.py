"""Puts the facts about each student's cells in order, and replays them."""

from __future__ import annotations

from collections import defaultdict
from math import inf, nextafter

from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.decisions import (
    ROSTER,
    KeepPlatform,
    KeepRecord,
    in_force,
)
from dsviz.classroom.record.facts import Cell, Export, Facts
from dsviz.classroom.record.history import (
    History,
)
from dsviz.classroom.record.rulings import ByHand
from dsviz.classroom.record.scoring import Scores
from dsviz.classroom.record.version_4 import from_version_4

Step = Cell | Export | KeepRecord | KeepPlatform


def next_turn(facts: Facts, now: float) -> float:
    """Return a time after that of every step so far, even if a clock has been wrong.

    This is the hybrid logical clock of lesson 21.
    """
    turns = [one.turn for one in facts.cells.values()]
    turns += (one.turn for one in facts.exports.values())
    turns += (one.time for one in facts.decisions.values() if isinstance(one, Step))
    return max(now, nextafter(max(turns, default=0), inf))


def histories_of(facts: Facts, scores: Scores) -> dict[Pair, History]:
    """Return the history of each student and lab that a roster or an export is about."""
    of = scores.students.of
    steps: dict[Pair, list[tuple[float, str, Step]]] = defaultdict(list)
    earlier: dict[Pair, list[Cell | Export]] = defaultdict(list)
    by_hand: dict[Pair, list[ByHand]] = defaultdict(list)
    found: list[tuple[str, Cell | Export]] = [*facts.cells.items(), *facts.exports.items()]
    for id, one in sorted(found, key=lambda item: item[0]):
        sheet, student = facts.sheets.get(one.sheet), of(one.who)
        lab = one.lab if isinstance(one, Export) else sheet.lab if sheet else ""
        if student and one.turn and sheet:
            steps[student, lab].append((one.turn, id, one))
        elif student and lab and not one.turn:
            earlier[student, lab].append(one)
    for id, decision in facts.decisions.items():
        if isinstance(decision, Step) and (student := of(decision.who)):
            steps[student, decision.lab].append((decision.time, id, decision))
    for decision in in_force(facts.decisions).values():
        if isinstance(decision, ByHand) and (student := of(decision.who)):
            by_hand[student, decision.lab].append(decision)
            if decision.source == ROSTER:
                earlier.setdefault((student, decision.lab), [])
    histories = {}
    for pair in {*steps, *earlier}:
        history = History()
        if pair in earlier:
            history = from_version_4(earlier[pair], by_hand[pair], scores.by_pair.get(pair), facts)
        for _, _, step in sorted(steps[pair], key=lambda one: one[:2]):
            _apply(history, step, facts)
        histories[pair] = history
    return histories


def _apply(history: History, step: Step, facts: Facts) -> None:
    if isinstance(step, KeepRecord):
        history.keep_record(step)
    elif (sheet := facts.sheets.get(step.sheet)) is None:
        return
    elif isinstance(step, Cell):
        history.read(step, sheet)
    elif isinstance(step, Export):
        history.export(step, sheet)
    else:
        history.keep_platform(step, sheet)
