"""From the results of checks to a grade: credit for finished steps, and a cap for broken rules."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from dsviz._prose import counted
from dsviz.grading.lab import Check, Lab, Mark, Result, _adjustment, passing

#: How the notes begin that only explain the arithmetic of a grade.
CAPPED, SCALED = "Your code breaks a rule of the lab", "Your course scales"


def scored(
    lab: Lab, marks: Sequence[Mark], answers: Sequence[Mark], run: Callable[[Check], Mark]
) -> Result:
    """Return the result for the marks of the code and of the questions. `run` runs a step's check.

    The points of the marks add up to the grade, because nbgrader adds them up by itself.
    """
    most = passing(lab.points) - 1
    earned, asked = sum(mark.points for mark in marks), sum(mark.max for mark in answers)
    credit, note = step_credit(lab, earned, asked, run)
    marks, notes = _adjusted(list(marks), credit), [note] if note else []
    excess = sum(mark.points for mark in (*marks, *answers)) - most
    if excess > 0 and any(mark.breach for mark in marks):
        marks = _adjusted(marks[::-1], -excess)[::-1]
        cap = f"so it gets at most {most} points, although it passes checks worth {most + excess}"
        notes.append(f"{CAPPED}, {cap}")
    if lab._custom.weights:
        notes.append(f"{SCALED} these {lab.points} points to a total of {lab.worth}")
    return Result(lab.slug, (*marks, *answers), tuple(notes))


def step_credit(
    lab: Lab, earned: float, asked: int, run: Callable[[Check], Mark]
) -> tuple[float, str]:
    """Return how much more than `earned` the finished steps are worth, with a note if anything.

    They cannot pass the lab, even together with the points of the questions that are `asked`.
    """
    steps = list(dict.fromkeys(check.step for check in lab.checks if check.step))
    most = passing(lab.points) - 1 - asked
    if lab._guide is None or earned >= most:
        return 0, ""
    checks = ([check for check in lab.checks if check.step == step] for step in steps)
    finished = [own[0].step for own in checks if all(run(check).holds for check in own)]
    worth = -(-most * len(finished) // len(steps))
    if (credit := worth - earned) <= 0:
        return 0, ""
    note = f"Your code earns {counted(worth, 'point')} for the steps whose checks pass"
    left = [lab._guide.step(step) for step in steps if step not in finished]
    named = "; ".join(f"step {one.number}, “{one.title}”" for one in left)
    note += f" ({len(finished)} of {len(steps)})"
    return credit, f"{note}. Still to do: {named}" if left else note


def _adjusted(marks: list[Mark], points: float) -> list[Mark]:
    """Add points to the first marks that lack some, or take them from the first that have some.

    Each mark that changes says why at the end of its sentence.
    """
    changed = []
    for mark in marks:
        change = max(-mark.points, min(points, mark.max - mark.points))
        new = replace(mark, points=mark.points + change, adjusted=mark.adjusted + change)
        changed.append(replace(new, sentence=mark.sentence + _adjustment(new)) if change else mark)
        points -= change
    return changed
