"""Finds the part of a submission that causes a failure, by experiment.

One method, function or class at a time is replaced by the reference's. A part is blamed only
if it is the only one whose replacement makes the failing run pass, and the other runs of the check
too. Even then the fault may be in code that the part depends on (see `related_code`): a
suspect helper is named together with the part, and a suspect partner means that it is not named.
Without a reference, or without such a part, nothing is blamed.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from functools import partial
from itertools import islice
from typing import NamedTuple

from dsviz.errors import DsvizError
from dsviz.grading._diagnosis.related_code import Suspects, first_difference
from dsviz.grading._diagnosis.substitution import Swap, class_swaps, method_swaps
from dsviz.grading.kit import packed
from dsviz.grading.kit.deeds import Deed
from dsviz.grading.kit.difference import difference
from dsviz.grading.lab import Case, Cause, Check, Classes, Failure
from dsviz.grading.run import Runner, Runs, Stopped, _first_violation, bounded, judged, one_by_one
from dsviz.grading.source import compiled, executed
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

CONFIRMING_RUNS = 15  # a replacement may only change the timing, and so dodge one run by luck
MOST_HELPERS = 2  # a longer list would consist mostly of correct code

#: Loads cells, and gives the classes that a check needs together with a way to run its cases.
Loader = Callable[[Mapping[str, str], Check], AbstractContextManager[tuple[Classes, Runner]]]


@contextmanager
def in_this_process(code: Mapping[str, str], check: Check) -> Iterator[tuple[Classes, Runner]]:
    """A `Loader` for code that is trusted."""
    namespace = executed(compiled(code))
    if not all(name in namespace for name in check.needs):
        raise DsvizError("a class is missing")
    yield {name: namespace[name] for name in check.needs}, one_by_one


class Cure(NamedTuple):
    """A swap that makes a failure disappear, and where the two runs differ."""

    swap: Swap
    first: Deed | None
    difference: str


class Blame:
    """Looks for the causes of one submission's failures."""

    def __init__(self, code: Mapping[str, str], load: Loader) -> None:
        self._code, self._load = code, load
        self._runs: dict[str, Runs] = defaultdict(Runs)  # by swapped part: checks share many runs

    def __call__(self, failure: Failure) -> Cause | None:
        reference = packed.solution_of(failure.lab)
        cleared: set[str] = set()
        try:
            for make in (method_swaps, class_swaps):
                swaps = make(self._code, reference, failure.check.needs)
                cures = list(islice(self._cures(failure, swaps, cleared), 2))
                if len(cures) == 1 and (cause := self._cause(cures[0], reference, cleared)):
                    return cause
        except RecursionError:  # code that is nested too deeply to be rewritten
            pass
        return None

    def runs_of(self, swap: Swap) -> Runs:
        """Return the runs that have been made with this swap."""
        return self._runs[swap.part]

    def _cures(self, failure: Failure, swaps: Iterable[Swap], cleared: set[str]) -> Iterator[Cure]:
        """Yield the swaps that cure the failure. Add to `cleared` those that leave it as it is."""
        for swap in swaps:
            lab, check, runs = failure.lab, failure.check, self.runs_of(swap)
            try:
                with self._load(swap.code, check) as (classes, runner):
                    scenario = with_classes(failure.case.scenario, classes)
                    small = replace(failure.case, scenario=scenario)
                    cured, verdict = judged(check, small, runs)
                    if not verdict.ok:
                        verdict = _first_violation(lab, check, small, cured, verdict, runs)
                        if verdict.check == failure.verdict.check:
                            cleared.add(swap.part)
                        continue
                    cases = list(lab.cases(check, classes, failure.hidden))
                    if not _all_pass(check, _confirming(cases, failure.position), runner, runs):
                        continue
                    cure = _compared(failure, swap, small, cured)
            except (Stopped, Exception):  # parts of two designs may not fit together at all
                continue
            yield cure

    def _cause(self, cure: Cure, reference: Mapping[str, str], cleared: set[str]) -> Cause | None:
        """Return as much as the only cure establishes."""
        suspects = Suspects(self._code, reference, cure.swap)
        helpers, partners = suspects.helpers(cleared), suspects.partners(cure.first)
        if partners or len(helpers) > MOST_HELPERS:
            return None
        return Cause(cure.swap.part, cure.difference, tuple(sorted(helpers)))


def _confirming(cases: list[Case], failed: int) -> list[Case]:
    """Return the case that failed, before it was shrunk, and others from all over the check."""
    return [*cases[failed : failed + 1], *cases[:: len(cases) // CONFIRMING_RUNS + 1]]


def _all_pass(check: Check, cases: list[Case], runner: Runner, runs: Runs) -> bool:
    results = runner(partial(judged, check, runs=runs), cases)
    return all(not isinstance(result, Stopped) and result[1].ok for _, result in results)


def with_classes(scenario: Scenario, classes: Classes) -> Scenario:
    """Return the scenario with each node whose class has one of these names made of that class."""
    nodes = {
        name: classes[type(node).__name__](**vars(node)) if type(node).__name__ in classes else node
        for name, node in scenario.nodes.items()
    }
    return replace(scenario, nodes=nodes)


def _compared(failure: Failure, swap: Swap, small: Case, cured: Trace) -> Cure:
    """Find where the failing run departs from the run with the part replaced."""
    scenario, needs = small.scenario, failure.check.needs
    written = [name for name, node in scenario.nodes.items() if type(node).__name__ in needs]

    def plain(trace: Trace) -> Trace:
        return Trace.from_jsonl(trace.to_jsonl())

    def calm() -> Trace:
        return plain(bounded(replace(scenario, faults=()), small.seed)[0])

    failed, cured = plain(failure.trace), plain(cured)
    words = difference(failed, cured, calm, written, failure.verdict.operations, failure.verdict)
    return Cure(swap, first_difference(failed, cured, written), words)
