"""Turns a counterexample into a mark that tells the student what to do about it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import partial

from dsviz.content._steps import Step, is_problem
from dsviz.errors import listed
from dsviz.grading._checking import budgets
from dsviz.grading._diagnosis.dependencies import Dependencies
from dsviz.grading._diagnosis.exceptions import _whose_line, explain_exception
from dsviz.grading._diagnosis.origin import _Origin, _Rerun, _Search
from dsviz.grading._diagnosis.outline import Outline, code_of_classes
from dsviz.grading._feedback.evidence import (
    as_sentence,
    built_in_faults,
    events_in_words,
    faults_in_words,
)
from dsviz.grading._feedback.hint_fit import fits
from dsviz.grading._feedback.names import with_subject_named
from dsviz.grading._feedback.report import Report
from dsviz.grading.kit.explain import cause_in_another_process
from dsviz.grading.lab import Cause, Check, Classes, Failure, Lab, Mark

Diagnose = Callable[[Failure], Cause | None]


class Reporter:
    """Builds the report of a failure from a submission's cells and a way to find its cause."""

    def __init__(self, code: Mapping[str, str], diagnose: Diagnose | None = None) -> None:
        self._code = code
        self._diagnose = diagnose or (lambda failure: cause_in_another_process(code, failure))
        self._causes: dict[str, Cause | None] = {}  # several checks may fail in the same run

    @classmethod
    def of(cls, classes: Classes) -> Reporter:
        """Return a reporter for the cells that these classes were made from."""
        return cls(code_of_classes(classes))

    def mark(self, failure: Failure, rerun: _Rerun | None = None) -> Mark:
        """Return the mark of a check that failed. Finding the failure's origin needs `rerun`."""
        lab, check, _, _, case, trace, verdict = failure
        facts, hint = lab.told(case, trace, verdict)
        outline = Outline(self._code)
        slip = explain_exception(case.scenario, trace, verdict, check.needs, outline)
        said = verdict.sentence.removesuffix(".") + (f", because {facts}" if facts else "")
        violation = f"{slip.violation or said}."
        if not slip.violation and (whose := _whose_line(case.scenario, trace, verdict, self._code)):
            violation += f" {whose}"
        found, rule = self._cause(failure), lab.rule(verdict)
        hint = hint if hint and fits(hint, failure, found) else slip.hint
        cause = _in_words(lab, found, outline, with_difference=not facts) if found else ""
        cause = _in_the_labs_terms(lab, cause)
        hint = hint if found else _with_its_steps(lab, hint)
        origin = _Search(failure, outline, rerun).origin() if rerun else _Origin()
        blamed = (found.part, *found.helpers) if found else ()
        events = events_in_words(
            case.scenario, trace, verdict, check.needs, outline, origin.events, self._users(blamed)
        )
        events = tuple(_in_the_labs_terms(lab, event) for event in events)
        step = step_of_run(lab, check)
        run = f"seed {case.seed} in a run of step {step.number}, {case.name}" if step else str(case)
        named = partial(with_subject_named, lab, trace)
        faults = (*built_in_faults(case.scenario, verdict), *faults_in_words(trace))
        # Then no one event is to blame, or the instructor's check does not say which.
        is_vague = verdict.check == budgets.NAME or (
            lab.is_declared and not (verdict.events or verdict.operations)
        )
        report = Report(
            rule=rule.number if rule else None,
            title="a handler raised an exception"
            if verdict.check == "no errors"
            else verdict.title,
            violation=named(as_sentence(violation, trace)),
            run=run,
            faults=tuple(map(named, faults)),
            events=() if is_vague else events,
            cause=cause,
            hint=hint,
            origin=named(_in_the_labs_terms(lab, origin.sentence)),
            _blamed=blamed,
        )
        timeless = verdict.at is not None and " ms" not in violation + cause
        when = f" at {verdict.at:,.0f} ms" if timeless else ""
        broken = f"Rule {rule.number} is broken{when}." if rule else ""
        sentence = " ".join(filter(None, (f"{run}: {violation}", broken, cause, hint)))
        mark = check.failed(sentence, case, trace, verdict, hint)
        return replace(mark, report=report, breach=lab.is_breach(check, verdict))

    def _users(self, parts: Collection[str]) -> set[str]:
        """Return the methods that belong to one of these parts, or may call it."""
        if not parts:
            return set()
        code = Dependencies(self._code)
        members = {name for part in parts for name in code.members(part)}
        return {name for name in code.definitions if members & code.reached_from([name])}

    def _cause(self, failure: Failure) -> Cause | None:
        if failure.verdict.check == "no errors" or not self._code:  # the error names its own line
            return None
        if is_problem(failure.lab.slug):  # a free design shares no method with the reference
            return None
        key = f"{failure.case}: {failure.verdict.sentence}"
        if key not in self._causes:
            # A step's or a search's few runs cannot tell a bug that is already known from another.
            if failure.check._counts and self._causes:
                return None
            self._causes[key] = self._diagnose(failure)
        return self._causes[key]


def step_of_run(lab: Lab, check: Check) -> Step | None:
    """Return the step whose runs a check repeats with the finished classes, if it does."""
    return lab._guide.step(check._of_step.step or "") if lab._guide and check._of_step else None


def _step_of(lab: Lab, cause: Cause) -> Step | None:
    """Return the step in which the learner wrote the blamed code, if it is all from one."""
    if lab._guide is None:
        return None
    parts = (cause.part, *cause.helpers)
    steps = {lab._guide.step_of(part.partition(".")[0]) for part in parts}
    return steps.pop() if len(steps) == 1 else None


def _see(step: Step) -> str:
    return f"See step {step.number} and its hints."


def _with_its_steps(lab: Lab, hint: str) -> str:
    """Say which steps a hint is about, for a report that has no cause to name one."""
    ids = next((one._steps for one in lab.hints if one.advice == hint), ())
    if not ids or lab._guide is None:
        return hint
    steps = [lab._guide.step(id) for id in ids]
    if len(steps) == 1:
        return f"{hint} {_see(steps[0])}"
    return f"{hint} See steps {listed(str(one.number) for one in steps)}."


def _in_the_labs_terms(lab: Lab, text: str) -> str:
    for field, term in lab._terms:
        text = text.replace(field, term)
    return text


def _in_words(lab: Lab, cause: Cause, outline: Outline, with_difference: bool) -> str:
    text = f"The failure disappears when {cause.part} alone is replaced by a correct one."
    if cause.helpers:
        # Otherwise a helper would be the only method that is named.
        methods = outline.own_methods(cause.part) if cause.part in outline.classes else ()
        own = f" ({', '.join(one.node.name for one in methods)})" if methods else ""
        text = (
            f"The cause is in {cause.part}{own} or in code that it uses: "
            f"{' and '.join(cause.helpers)}. The failure disappears with a correct version, but "
            "that does not show which of them is at fault."
        )
    if cause.difference and with_difference:
        text += f" The two runs differ here: {cause.difference}."
    if step := _step_of(lab, cause):
        text += f" {_see(step)}"
        # A correct class can make up for a bug in one that it extends.
        if lab._guide and any(map(lab._guide.step_of, outline.lineage(cause.part)[1:])):
            text += " If that step is right, check the earlier ones whose classes it extends."
    return text
