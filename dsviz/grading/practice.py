"""Practice: a lab's visible checks on the learner's own classes, in the learner's own kernel.

Quick, and the counterexample can be played, because the classes are at hand. For the same reason
it is no mark: whoever owns the kernel owns the result. Marks come from `dsviz.grading.grade`.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from dsviz.check.shared_state import SharedState
from dsviz.errors import DsvizError, listed
from dsviz.grading._feedback.reporter import Diagnose, Reporter
from dsviz.grading._in_kernel.dry_run import objection
from dsviz.grading._in_kernel.step_classes import with_lab_names
from dsviz.grading._notebook.lab_versions import Version1Error, names_in, require_current
from dsviz.grading.grade import Progress, mark_answers
from dsviz.grading.lab import Check, Lab, Mark, all_labs, lab_named, table
from dsviz.grading.run import Runs, run_check
from dsviz.grading.submission import source_of, submitted
from dsviz.sim._watchdog import StuckHandlerError
from dsviz.sim.node import Node

#: Shows a counterexample: called as ``play(scenario, seed=..., title=..., at=...)``,
#: where `at` is the moment in ms at which it goes wrong, or None.
Play = Callable[..., Any]


def check(
    *work: Any,
    lab: str | None = None,
    step: str | None = None,
    play: Play | None = None,
    cells: Sequence[Mapping[str, Any]] | None = None,
) -> Any:
    """Print what the visible checks of a lab say, and play the first counterexample.

    `work` are the classes to judge, or a dictionary with the answers to the lab's questions.
    `step` runs what belongs to one step of the lab instead. Returns what `play` returns for the
    first counterexample, else None. An unfinished lab is told "not yet", not an exception.
    `cells` are those of the notebook: what holds is then tried as the judge will have it.
    """
    try:
        chosen = _lab(lab, work, cells)
        work = with_lab_names(chosen, work)
        classes = [item for item in work if isinstance(item, type)]
        shared = SharedState(classes)
        marks = _marks(chosen, work, step, cells)
        if warning := shared.warning():
            print(warning, end="\n\n")
        refused = _refused(chosen, work, step, marks, cells)
    except Version1Error as error:  # no further work would help
        _say(f"not graded: {error}.", False)
        return None
    except DsvizError as error:
        _say(f"not yet: {error}", False)
        return None
    if refused is not None:
        marks = [mark for mark in marks if not mark.holds]
        print(table(marks) + "\n\n" if marks else "", end="")
        _say(f"not yet: {refused}.", False)
    else:
        _say(table(marks), all(mark.ok for mark in marks))
    if refused is None and step is None and any(isinstance(item, type) for item in work):
        print("\n" + _summary(chosen, marks))
    shown = next(filter(_can_be_played, marks), None)
    return None if shown is None or play is None else _played(shown, play)


def _can_be_played(mark: Mark) -> bool:
    """Whether a mark has a failing run that ends: a player would never finish an endless loop."""
    endless = mark.verdict is not None and mark.verdict.check == "comes to rest"
    return mark.counterexample is not None and not endless and not mark._needs_review


def _refused(
    lab: Lab,
    work: tuple[Any, ...],
    step: str | None,
    marks: list[Mark],
    cells: Sequence[Mapping[str, Any]] | None,
) -> str | None:
    """Say why the judge would refuse what holds here, or return None."""
    held = {mark.name for mark in marks if mark.holds}
    if cells is None or not held:
        return None
    classes = {item.__name__: item for item in work if isinstance(item, type)}
    passed = [one for one in _chosen(lab, step) if one.name in held] if classes else []
    given = [item for item in work if isinstance(item, dict)]
    return objection(cells, lab, classes, passed, given)


class NotPassedError(DsvizError):
    """Tells nbgrader that checks did not pass."""

    def _render_traceback_(self) -> list[str]:
        return str(self).splitlines()  # IPython shows this in place of lines of our code


def _say(text: str, passed: bool) -> None:
    """Print what a learner reads. nbgrader's button "Validate", which runs the notebook anew,
    takes everything for a success but an exception, so there it gets one."""
    if not passed and os.environ.get("NBGRADER_VALIDATING"):
        raise NotPassedError(text)
    print(text)


def _lab(slug: str | None, work: tuple[Any, ...], cells: Sequence[Mapping[str, Any]] | None) -> Lab:
    """Return the lab meant: named, or the only one that asks for the classes."""
    classes = [item for item in work if isinstance(item, type)]
    known = {base.__name__ for cls in classes for base in cls.__mro__}
    known |= names_in(source_of(dict(cell)) for cell in cells or ())
    known |= {key for item in work if isinstance(item, dict) for key in item}
    lab = _lab_asking_for(classes) if slug is None else lab_named(slug)
    require_current(lab, known, {})
    return lab


def _lab_asking_for(classes: Sequence[type]) -> Lab:
    names = {cls.__name__ for cls in classes}
    fitting = [lab for lab in all_labs().values() if names and names <= set(lab.classes)]
    if len(fitting) != 1:
        raise DsvizError(
            f"could not tell which lab to check; name it, as in lab={next(iter(all_labs()))!r}"
        )
    return fitting[0]


def _marks(
    lab: Lab,
    work: tuple[Any, ...],
    step: str | None,
    cells: Sequence[Mapping[str, Any]] | None,
    diagnose: Diagnose | None = None,
    progress: Progress | None = None,
) -> list[Mark]:
    classes = {c.__name__: c for c in work if isinstance(c, type) and issubclass(c, Node)}
    answers = [item for item in work if isinstance(item, dict)]
    strange = [item for item in work if item not in classes.values() and item not in answers]
    if strange:
        raise DsvizError(f"{strange[0]!r} is neither a Node subclass nor a dictionary of answers")
    runs = Runs()
    author = Reporter.of(classes)
    if cells is not None and classes:
        author = Reporter(
            submitted({"cells": [dict(cell) for cell in cells]}, lab).code(), diagnose
        )
    checks = _chosen(lab, step) if classes else []
    marks: list[Mark] = []
    for one in checks:
        marks.append(_mark(lab, one, classes, runs, author))
        if progress is not None:
            progress(len(marks), len(checks))
    for given in answers:
        marks += [mark_answers(questions, given) for questions in lab.asked(given)]
    if not marks:
        raise DsvizError(f"there is nothing to check; pass the classes {listed(lab.classes)}")
    return marks


def _chosen(lab: Lab, step: str | None) -> list[Check]:
    if step is None:
        return [one for one in lab.checks if one.visible and one.points]
    chosen = [one for one in (*lab._warm_ups, *lab.checks) if one.step == step]
    if not chosen:
        steps = dict.fromkeys(one.step for one in lab.checks if one.step)
        raise DsvizError(f"step={step!r} is not a step of this lab; the steps are {listed(steps)}")
    return chosen


def _mark(
    lab: Lab,
    one: Check,
    classes: dict[str, type[Node]],
    runs: Runs,
    author: Reporter,
    explain: bool = True,
) -> Mark:
    missing = [name for name in one.needs if name not in classes]
    if missing:
        said = f"not yet: pass the class {listed(missing)} to check()."
        if unknown := [name for name in classes if name not in lab.classes]:
            said += f" The grader finds a class by its name, so rename {listed(unknown)}."
        return one.failed(said)
    try:
        return run_check(lab, one, classes, hidden=False, runs=runs, author=author, explain=explain)
    except StuckHandlerError:  # every other check would wait for the same loop
        raise
    except DsvizError as error:  # an option that a class does not have, and the like
        return one.failed(f"not yet: {error}.")


def _summary(lab: Lab, marks: list[Mark]) -> str:
    got, most = sum(mark.points for mark in marks), sum(mark.max for mark in marks)
    hidden = sum(one.points for one in lab.checks if not one.visible)
    text = (
        f"{got} of {most} points from the visible checks. "
        + f"Another {hidden} come from hidden checks. " * bool(hidden)
        + "\nGrading uses different random seeds, so code that passes here can still fail."
    )
    if any(mark.breach for mark in marks):
        text += "\nCode that breaks a rule cannot pass the lab, whatever other checks it passes."
    return text


def _played(mark: Mark, play: Play) -> Any:
    case, at = mark.counterexample, None if mark.verdict is None else mark.verdict.at
    return play(case.scenario, seed=case.seed, title=f"{case.name} (seed {case.seed})", at=at)
