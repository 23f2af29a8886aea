"""Runs a check of a stepwise lab, and shows its result above a player of the learner's run."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial, wraps
from typing import Any

from dsviz.answers import keep
from dsviz.check.shared_state import SharedState
from dsviz.check.verdict import Verdict
from dsviz.content._steps import Step, is_problem, progress_key
from dsviz.errors import DsvizError
from dsviz.grading import practice
from dsviz.grading._feedback.names import with_subject_named
from dsviz.grading._feedback.reporter import Reporter, _step_of
from dsviz.grading._in_kernel.dry_run import _holds_in_the_grader
from dsviz.grading._in_kernel.given_code import update_given_code
from dsviz.grading._in_kernel.program import without_markers
from dsviz.grading._in_kernel.step_classes import Cells, defining_cells, relink, with_lab_names
from dsviz.grading._lab_data import designs
from dsviz.grading._lab_data.recording import guide_of, labels_of
from dsviz.grading._notebook.check_records import output_metadata
from dsviz.grading._questions.finder import Answer
from dsviz.grading._questions.rules import titles
from dsviz.grading.kit import packed
from dsviz.grading.lab import Case, Failure, Lab, Mark, Property
from dsviz.grading.submission import submitted
from dsviz.lesson._lab import _frontend
from dsviz.lesson._lab._questions import quiz
from dsviz.lesson._lab._wording import (
    not_ready,
    step_outcome,
    total_outcome,
    unfinished,
    with_replacements,
)
from dsviz.narration import Stop
from dsviz.sim.node import Node
from dsviz.trace import Trace
from dsviz.widgets.kit._check_result import CheckResult, Diagnosis, Help, Outcome
from dsviz.widgets.player import Player

NO_CAUSE = (
    "No single method explains this failure. Either two methods are involved, or your design "
    "differs too much from the solution's for them to be compared."
)

_helps: dict[tuple[str, str], Help] = {}  # hints stay open when a check is run again


class _RecordedResult(CheckResult):
    """A result with metadata, which the frontend saves with the output."""

    _metadata: dict[str, Any]

    def _repr_mimebundle_(self, **kwargs: Any) -> Any:
        data, metadata = super()._repr_mimebundle_(**kwargs)
        return data, {**metadata, **self._metadata}


class _FailurePlayer(Player):
    """Plays a run whose first failure has been explained. A later exception may follow from it."""

    _notes_exceptions = False


def stepwise_lab_of(slug: str | None, work: tuple[Any, ...], cells: Cells | None) -> Lab | None:
    """Return the lab that a call of `check` means, if that is a stepwise one."""
    try:
        lab = practice._lab(slug, work, cells)
    except DsvizError:  # the plain check explains it
        return None
    return lab if lab._guide is not None else None


def node_classes(
    lab: Lab, work: tuple[Any, ...], cells: Cells | None = None
) -> dict[str, type[Node]]:
    """Return the learner's classes by name, each with the latest version of the earlier steps."""
    work = with_lab_names(lab, work)
    classes = {c.__name__: c for c in work if isinstance(c, type) and issubclass(c, Node)}
    relink(lab, classes.values())
    update_given_code(lab, classes.values(), cells)
    return classes


def code_in(lab: Lab, cells: Cells | None, classes: dict[str, type[Node]]) -> dict[str, str]:
    """Return the learner's cells as the grader would run them."""
    found = cells or defining_cells(lab, classes.values())
    return submitted({"cells": [dict(cell) for cell in found]}, lab).code()


def player_of(
    lab: Lab,
    case: Case,
    properties: Sequence[Property],
    failure: tuple[Trace, Verdict] | None = None,
) -> Player:
    """Return a player of one run. After a `failure`, it shows only the property that failed."""
    at, stops, name = None, [], case.name
    if failure is not None:
        trace, verdict = failure
        first = next((one for one in properties if one(trace) == verdict), None)
        properties, at = properties if first is None else (first,), verdict.at
        if case._faults_removed or name == "no faults":  # that name would read as praise
            name = "a run in which no fault is injected"
        if verdict.check == "no errors" and at is not None:
            node = trace.event(verdict.events[0]).node
            properties, stops = (
                (),
                [Stop(at, "Exception", f"{node} raises an exception and stops.")],
            )
    scenario = replace(case.scenario, checks=tuple(properties), _labels=labels_of(lab))
    kind = _FailurePlayer if failure else Player
    player = kind(scenario, seed=case.seed, title=f"Your code: {name}", at=at, stops=stops)
    player._has_still = False
    return player


def counterexample_player(lab: Lab, mark: Mark) -> Player | None:
    """Return a player of a mark's failing run, which names the rule as the result above does."""
    case, trace, verdict = mark.counterexample, mark.trace, mark.verdict
    if verdict is None or not (case and trace and practice._can_be_played(mark)):
        return None

    def named(found: Verdict) -> Verdict:
        rule = lab.rule(found)
        found = replace(found, sentence=with_subject_named(lab, trace, found.sentence))
        title = titles(lab).get(rule.number) if rule else None
        return replace(found, label=title.replace("`", "")) if title else found

    def renaming(check: Property) -> Property:
        return wraps(check, updated=())(lambda run: named(check(run)))

    return player_of(lab, case, [*map(renaming, case.scenario.checks)], (trace, named(verdict)))


def check_stepwise(lab: Lab, work: tuple[Any, ...], step: str | None, cells: Cells | None) -> Any:
    """Display the result of a step's check, or of the graded ones, and return the player."""
    classes, work = node_classes(lab, work, cells), with_lab_names(lab, work)
    record = _record(lab, work, classes, cells) if cells else {}
    if cells:  # from here on, the cells are read as the grader will read them
        cells = [*cells, {"cell_type": "code", "outputs": [{"metadata": record}]}]
    failures: list[Failure] = []
    current, marks, player = None, list[Mark](), None
    try:
        current = guide_of(lab).step(step) if step is not None else None
        outcome = not_ready(lab, current, classes, cells or ())
        if outcome is None:
            # Finding the cause takes seconds, so it waits until the learner asks.
            known = cells or defining_cells(lab, classes.values())
            shared = SharedState(classes.values())
            marks = practice._marks(
                lab, work, step, known, failures.append, _frontend.show_progress
            )
            warning = shared.warning()
            is_in_doubt = warning and all(mark.holds for mark in marks)
            if is_in_doubt and not _holds_in_the_grader(known, lab, practice._chosen(lab, step)):
                outcome = unfinished(current)
            else:
                outcome = _outcome(lab, work, current, marks, cells)
            if warning:
                outcome = outcome._replace(sentences=(warning, *outcome.sentences))
            player = _player(lab, step, classes, marks)
    except DsvizError as error:
        outcome = unfinished(current, f"{error}.")
    if current and current in guide_of(lab).steps and outcome.status == "passed":
        keep(progress_key(lab.slug, current), True)
    code = code_in(lab, cells, classes)
    cause = diagnosis(lab, code, failures[0]) if failures and outcome.status == "failed" else None
    if cells and classes:
        others = submitted({"cells": [dict(cell) for cell in cells]}, lab)._replacements
        used = {base.__name__ for cls in classes.values() for base in cls.__mro__}
        outcome = with_replacements(
            outcome, [one for one in others if one.name in used and not one.modifies]
        )
    result = _RecordedResult(outcome, _help(lab, current, code) if current else None, cause)
    # Code that only misses a cost, such as speed, passes the lab too.
    costs_only = step is None and marks and all(m.holds or _is_cost(m) for m in marks)
    accepted = outcome.status == "passed" or (outcome.status == "failed" and costs_only)
    result._metadata = record if accepted else {}
    if outcome.status != "passed" and os.environ.get("NBGRADER_VALIDATING"):
        raise practice.NotPassedError(repr(result))
    _frontend.display(result)
    asks = step is None and not is_problem(lab.slug)
    if asks and outcome.status == "passed" and player is not None:
        _frontend.display(quiz(lab, code, partial(_play, player)))
    return player


def _play(player: Player, answer: Answer) -> None:
    """Show the run of a question in the player that the check has left below it."""
    violated = [one for one in answer.check.properties if one(answer.trace) == answer.verdict]
    scenario = replace(answer.case.scenario, checks=tuple(violated[:1]))
    title = f"Your code with the change: rule {answer.rule} is broken"
    player._start_over(scenario, answer.case.seed, title, answer.verdict.at)


def _record(
    lab: Lab, work: tuple[Any, ...], classes: dict[str, type[Node]], cells: Cells
) -> dict[str, Any]:
    asked = (one.variable for item in work if isinstance(item, dict) for one in lab.asked(item))
    return output_metadata(cells, classes.values(), [*classes, *asked])


def _is_cost(mark: Mark) -> bool:
    return mark.verdict is not None and mark.verdict.status == "violated" and not mark.breach


def _outcome(
    lab: Lab, work: tuple[Any, ...], step: Step | None, marks: list[Mark], cells: Cells | None
) -> Outcome:
    if step is not None:
        return step_outcome(lab, step, marks)
    # Starting the sandbox is slow, so only the graded checks are rehearsed in it.
    refused = practice._refused(lab, work, None, marks, cells)
    return unfinished(None, f"{refused}.") if refused else total_outcome(lab, marks)


def _player(
    lab: Lab, step: str | None, classes: dict[str, type[Node]], marks: list[Mark]
) -> Player | None:
    """Return a player of the first failing run, or of the first run if all of them passed."""
    for mark in marks:
        if (player := counterexample_player(lab, mark)) is not None:
            return player
    if not classes or not all(mark.holds for mark in marks):
        return None
    check = practice._chosen(lab, step)[0]
    return player_of(lab, next(lab.cases(check, classes, hidden=False)), check.properties)


def diagnosis(lab: Lab, code: dict[str, str], failure: Failure) -> Callable[[], Diagnosis] | None:
    """Return a function that looks for the cause of a failure, or None where that is impossible."""

    def find() -> Diagnosis:
        reporter = Reporter(code)
        report, cause = reporter.mark(failure).report, reporter._cause(failure)
        if report is None or cause is None:
            return Diagnosis(NO_CAUSE)
        withdrawn = "" if report.hint else lab.told(failure.case, failure.trace, failure.verdict)[1]
        if step := _step_of(lab, cause):
            return Diagnosis(report.cause, withdrawn, step.number, _help(lab, step, code))
        return Diagnosis(report.cause, withdrawn)

    has_processes = sys.platform != "emscripten"  # a browser has none
    comparable = packed.has_solution(lab.slug) and not is_problem(lab.slug)
    return find if has_processes and comparable else None


def _help(lab: Lab, step: Step, code: dict[str, str]) -> Help:
    def solution() -> str:
        if is_problem(lab.slug):  # the core's solution must not give the twist's away
            return designs.source_of(lab.slug, designs.OBVIOUS if step.classes else "a")
        return without_markers(packed.read(packed.place(lab.slug), step.id)[step.id])

    has_solution = packed.has_solution(lab.slug) and step in guide_of(lab).steps
    fresh = Help(step.hints, solution if has_solution else None)
    found = _helps.setdefault((lab.slug, step.id), fresh)
    found.yours = without_markers(code.get("design" if is_problem(lab.slug) else step.id, ""))
    return found
