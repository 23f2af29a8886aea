"""Finds the changes to a solution that break a rule, and the runs that confirm an answer."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from itertools import chain, islice, zip_longest
from random import Random

from dsviz.check.verdict import Verdict
from dsviz.grading._diagnosis.blame import with_classes
from dsviz.grading._feedback.evidence import as_sentence, built_in_faults, faults_in_words
from dsviz.grading._feedback.names import with_subject_named
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._lab_data.recording import guide_of
from dsviz.grading._questions import fault_kinds, rules
from dsviz.grading._questions.changes import Change, changes, runnable
from dsviz.grading._questions.fault_kinds import kinds_of
from dsviz.grading._search.judging import last_hidden, step_runs
from dsviz.grading._search.runs import sample
from dsviz.grading.lab import Case, Check, Classes, Lab
from dsviz.grading.run import Runs, Stopped, played, run_check
from dsviz.sim.faults import Crash, Fault, PowerLoss
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

COUNT = 3
PUBLIC_SEED = "notebook"
MOST_CHANGES = 150  # that are tried in the runs of their own step
MOST_WIDELY = 5  # that are then tried in a sample of the graded checks' runs
WIDE_SAMPLE = 25  # runs, because all of them can take as long as grading
MOST_TRIES = 100  # runs in which an answer is looked for
MOST_SHRUNK = 3  # of those, because shrinking one takes about as many runs again
MOST_ANSWERS = 5  # in a key

#: Executes cells, and gives the classes with these names.
Loader = Callable[[Mapping[str, str], Sequence[str]], AbstractContextManager[Classes]]
Trial = tuple[Check, Case]


@dataclass(frozen=True, eq=False)
class Answer:
    """A run in which the changed code breaks a rule, and the learner's own code does not."""

    rule: int
    kinds: tuple[str, ...]
    story: str
    faults: tuple[str, ...]
    check: Check
    case: Case
    trace: Trace
    verdict: Verdict


@dataclass(frozen=True)
class Question:
    """If `answer` has kinds, the changed code passes all of the checks' runs that have none."""

    change: Change
    answer: Answer


class Finder:
    """Makes the questions about one solution. `own` are its classes, as `load` gives them."""

    #: Errors that say nothing about a change, so that it must not be skipped because of them.
    fatal: tuple[type[Exception], ...] = ()

    def __init__(self, lab: Lab, code: Mapping[str, str], load: Loader, own: Classes) -> None:
        self._lab, self._code, self._load, self._own = lab, code, load, own
        self._graded = [one for one in lab.checks if one.visible and one.points]
        self._rules = rules.titles(lab)
        self._changes = changes(guide_of(lab), code)
        self._found: dict[tuple[Change, bool], Question | None] = {}
        #: The changes that fail without faults, and whether they at least pass the first such run.
        self._needs_no_fault: dict[Change, bool] = {}
        self._own_runs = Runs()

    def kinds(self, question: Question) -> list[str]:
        """Return the kinds of fault to choose from: those of the lab, unless none is needed."""
        if not question.answer.kinds:
            return []
        cases = (case for _, case in self._trials(self._all_checks(), self._own))
        found = {kind for case in cases for kind in kinds_of(case.scenario)}
        found |= set(question.answer.kinds)
        found |= {kind for one in self._lab._searches for kind in fault_kinds.kinds_in(one)}
        return [kind for kind in fault_kinds.LABELS if kind in found]

    def works(self) -> bool:
        """Whether the unchanged code passes a run without faults."""
        trials = islice(filter(_is_calm, self._trials(self._graded, self._own)), 1)
        return all(played(*trial, self._own_runs)[1].ok for trial in trials)

    def questions(self, seed: str, avoided: Collection[Change] = ()) -> Iterator[Question]:
        """Yield questions about different lines, the best first. Each is made when it is needed."""
        lines = {(one.cell, one.line) for one in avoided}
        order = [one for one in self._changes if (one.cell, one.line) not in lines]
        Random(seed).shuffle(order)
        del order[MOST_CHANGES:]
        asked: list[Change] = []

        def is_new(change: Change, step: bool = False) -> bool:
            same_cell = (one for one in asked if one.cell == change.cell)
            return not any(step or one.line == change.line for one in same_cell)

        def survives(change: Change) -> bool:
            return not (self._question(change) or change in self._needs_no_fault)

        def least_obvious_first() -> Iterator[Change]:
            yield from sorted(order, key=lambda one: not self._needs_no_fault.get(one))

        candidates = chain(
            (self._question(one) for one in order if is_new(one, step=True)),
            (self._question(one) for one in order if is_new(one)),
            (self._question(one, True) for one in islice(filter(survives, order), MOST_WIDELY)),
            (self._without_faults(one) for one in least_obvious_first() if is_new(one, step=True)),
            (self._without_faults(one) for one in least_obvious_first() if is_new(one)),
        )
        for question in candidates:
            if question and is_new(question.change):
                asked.append(question.change)
                yield question

    def confirm(self, question: Question, rule: int, kind: str | None) -> Answer | None:
        """Look for a run that breaks this rule, and that needs this kind of fault or else none."""
        known = question.answer

        def fits(kinds: tuple[str, ...]) -> bool:
            return kind in kinds if kind else not kinds

        if known.rule == rule and fits(known.kinds):
            return known
        with self._changed(question.change) as classes:
            trials, runs = self._likely(known, kind, classes), Runs()
            trials = (one for one in trials if fits(kinds_of(one[1].scenario)) or one[1].attack)
            failures = self._failures(islice(trials, MOST_TRIES), runs, lambda one: one == rule)
            answers = (self._shrunk(one, classes, runs) for one in islice(failures, MOST_SHRUNK))
            return next((one for one in answers if one and fits(one.kinds)), None)

    def answers(self, question: Question) -> list[Answer]:
        """Return a question's answer, and others from the runs that have one kind of fault."""
        first = question.answer
        found, runs = {(first.rule, first.kinds): first}, Runs()
        with self._changed(question.change) as classes:
            for check, case in islice(self._likely(first, None, classes), MOST_TRIES // 2):
                kinds = kinds_of(case.scenario)
                if case.attack or not (kinds == first.kinds or len(kinds) == bool(first.kinds)):
                    continue
                while len(found) < MOST_ANSWERS:
                    known = {rule for rule, its in found if its == kinds}
                    wanted = self._counting(check, (self._rules.keys() - known).__contains__)
                    if not (answer := self._unshrunk(wanted, case, runs)):
                        break
                    found[answer.rule, kinds] = answer
        return list(found.values())

    # Trying a change ----------------------------------------------------------------------------

    def _question(self, change: Change, widely: bool = False) -> Question | None:
        """Return a question if the change breaks a rule, but only in runs with faults."""
        if (change, widely) not in self._found:
            try:
                answer = self._with_faults(change, widely)
            except self.fatal:
                raise
            except (Stopped, Exception):  # the checks do not expect what a change can lead to
                answer, self._needs_no_fault[change] = None, False
            self._found[change, widely] = Question(change, answer) if answer else None
        return self._found[change, widely]

    def _with_faults(self, change: Change, widely: bool) -> Answer | None:
        checks = self._graded if widely else self._step_checks(change.cell)
        with self._changed(change) as classes:
            runs, calm = Runs(), filter(_is_calm, self._trials(self._all_checks(), classes))

            def passes(trials: Iterable[Trial]) -> bool:
                return all(played(self._counting(c), case, runs)[1].ok for c, case in trials)

            # Most changes fail every run, so the first one without faults comes before the rest.
            if subtle := passes(islice(calm, 1)):
                trials: Iterable[Trial] = self._trials(checks, classes)
                if widely:
                    every = list(trials)
                    trials = Random(0).sample(every, min(WIDE_SAMPLE, len(every)))
                failure = next(self._failures(trials, runs), None)
                if failure is None:
                    return None
                if not _is_calm(failure) and passes(calm):
                    answer = self._shrunk(failure, classes, runs)
                    if answer and answer.kinds:
                        return answer
        self._needs_no_fault[change] = subtle
        return None

    def _without_faults(self, change: Change) -> Question | None:
        if change not in self._needs_no_fault:
            return None
        try:
            with self._changed(change) as classes:
                runs, calm = Runs(), filter(_is_calm, self._trials(self._all_checks(), classes))
                failure = next(self._failures(calm, runs), None)
                answer = self._shrunk(failure, classes, runs) if failure else None
        except self.fatal:
            raise
        except (Stopped, Exception):
            return None
        return Question(change, answer) if answer else None

    def _changed(self, change: Change) -> AbstractContextManager[Classes]:
        return self._load(runnable(self._code, change), list(self._own))

    # Runs ---------------------------------------------------------------------------------------

    def _step_checks(self, step: str | None = None) -> list[Check]:
        check = last_hidden(self._lab) or self._graded[-1]
        return list(step_runs(self._lab, check, step))

    def _all_checks(self) -> list[Check]:
        return [*self._graded, *self._step_checks()]

    def _trials(self, checks: Iterable[Check], classes: Classes) -> Iterator[Trial]:
        return ((one, case) for one in checks for case in self._lab.cases(one, classes, False))

    def _likely(self, known: Answer, kind: str | None, classes: Classes) -> Iterator[Trial]:
        """Yield the known run, then in turns the checks' runs and random ones of this kind."""
        scenario = with_classes(known.case.scenario, classes)
        yield known.check, replace(known.case, scenario=scenario)
        if kind == "crash":
            yield known.check, replace(known.case, scenario=_with_crashes(scenario))
        sources = [self._trials(self._all_checks(), classes)]
        for search in (one for one in self._lab._searches if not one.is_extreme):
            if kind in fault_kinds.kinds_in(search):
                limited = fault_kinds.limited_to(search, kind or "")
                check = limited.replaying(self._graded[0], sample(0, MOST_TRIES))
                sources.append(self._trials([check], classes))
        yield from filter(None, chain.from_iterable(zip_longest(*sources)))

    def _rule(self, verdict: Verdict) -> int | None:
        """Return the rule that a verdict shows broken, unless it is only about an exception."""
        rule = self._lab.rule(verdict) if verdict.status == "violated" else None
        return rule.number if rule and rule.number in self._rules else None

    def _counting(self, check: Check, wanted: Callable[[int], bool] = lambda rule: True) -> Check:
        """Return a check that fails only on a violation of a wanted rule, or on an exception."""

        def counts(verdict: Verdict) -> bool:
            if verdict.status != "violated" or (check._counts and not check._counts(verdict)):
                return False
            rule = self._rule(verdict)
            return rule is None or wanted(rule)

        return replace(check, _counts=counts)

    def _failures(
        self, trials: Iterable[Trial], runs: Runs, wanted: Callable[[int], bool] = lambda rule: True
    ) -> Iterator[Trial]:
        for check, planned in trials:
            counting = self._counting(check, wanted)
            _, verdict, case = played(counting, planned, runs)
            if self._rule(verdict):
                yield counting, case

    def _shrunk(self, failure: Trial, classes: Classes, runs: Runs) -> Answer | None:
        check, case = failure
        alone = replace(check, cases=lambda classes, seeds: [case], repeats=())
        runs.shrunk.clear()  # its keys do not tell which rules count
        reporter = Reporter(self._code, lambda failure: None)
        mark = run_check(self._lab, alone, classes, False, lambda: 0.0, runs=runs, author=reporter)
        if mark.verdict is None or not (mark.report and mark.counterexample and mark.trace):
            return None
        story = f"{mark.report.violation} {mark.report.origin}".rstrip()
        return self._answer(story, check, mark.counterexample, mark.trace, mark.verdict)

    def _unshrunk(self, check: Check, case: Case, runs: Runs) -> Answer | None:
        trace, verdict, case = played(check, case, runs)
        return self._answer(as_sentence(verdict.sentence, trace), check, case, trace, verdict)

    def _answer(
        self, story: str, check: Check, case: Case, trace: Trace, verdict: Verdict
    ) -> Answer | None:
        """Return an answer, unless the unchanged code fails this run too."""
        unchanged = replace(case, scenario=with_classes(case.scenario, self._own))
        rule = self._rule(verdict)
        if rule is None or not played(check, unchanged, self._own_runs)[1].ok:
            return None
        kinds = kinds_of(case.scenario)
        faults = (*built_in_faults(case.scenario, verdict), *faults_in_words(trace))
        faults = tuple(with_subject_named(self._lab, trace, one) for one in faults)
        story = with_subject_named(self._lab, trace, story)
        return Answer(rule, kinds, story, faults, check, case, trace, verdict)


def class_names(lab: Lab) -> list[str]:
    """Return the classes that a `Finder` needs."""
    checks = (check._finished if check.step else check for check in lab.checks)
    return sorted({name for one in checks if one for name in one.needs} & set(lab.classes))


def _is_calm(trial: Trial) -> bool:
    return not (trial[1].attack or kinds_of(trial[1].scenario))


def _with_crashes(scenario: Scenario) -> Scenario:
    """Return a scenario in which each power failure is only a crash."""
    faults: list[Fault] = []
    for one in scenario.faults:
        faults += [Crash(node, one.at) for node in one.nodes] if type(one) is PowerLoss else [one]
    return replace(scenario, faults=tuple(faults))
