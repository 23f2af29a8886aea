"""An instructor's hidden tests. Only the judge has their cells, and never the search's process."""

import json
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from inspect import signature
from math import ceil
from typing import Any, NamedTuple

from dsviz.check.explorer.mutations import Observed, Plan
from dsviz.check.explorer.recipes import Recipe
from dsviz.errors import DsvizError, listed
from dsviz.grading._declared.declaration import Declaration, result_of
from dsviz.grading._declared.measuring import positions_of, successes_of
from dsviz.grading._declared.search import CALM, Rules, no_bugs
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading._search.runs import NAME, Search
from dsviz.grading.lab import Case, Check, Classes, Lab, Property
from dsviz.grading.run import bounded, run_check
from dsviz.sim.garbage import garbage_seldom
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

VARIABLE = "_hidden_tests"
MOST_BUDGET = 10


@dataclass(frozen=True)
class HiddenTests:
    """What `hidden_tests` returns. Each wrong answer lists the classes that it replaces."""

    scenarios: Sequence[Callable[..., Scenario]] = ()
    wrong: Sequence[Sequence[type[Node]]] = ()
    budget: float = 1

    def __repr__(self) -> str:
        return f"Hidden tests (scenarios: {len(self.scenarios)}, wrong answers: {len(self.wrong)})"


def hidden_tests(
    scenarios: Sequence[Callable[..., Scenario]] = (),
    wrong: Sequence[type[Node] | Sequence[type[Node]]] = (),
    budget: float = 1,
) -> HiddenTests:
    """Add tests that students do not see to the lab of this notebook.

    `scenarios` are functions like the lab's own. Each of `wrong` is a subclass of one of the
    solution's classes, or a tuple of such. `budget` multiplies the number of runs in the search.
    """
    if not isinstance(scenarios, list | tuple) or not all(map(callable, scenarios)):
        raise DsvizError("`scenarios` is a list of functions of the students' classes")
    given = wrong if isinstance(wrong, list | tuple) else [None]
    answers: list[Any] = [one if isinstance(one, list | tuple) else (one,) for one in given]
    if not all(answer and all(isinstance(one, type) for one in answer) for answer in answers):
        raise DsvizError("`wrong` is a list of subclasses of the solution's classes")
    if type(budget) not in (int, float) or not 1 <= budget <= MOST_BUDGET:
        raise DsvizError(f"`budget` is a number from 1 to {MOST_BUDGET}")
    return HiddenTests(scenarios, answers, budget)


class Scripted(NamedTuple):
    """A hidden scenario, with what judges it."""

    cases: Callable[[Classes, Sequence[int]], Iterator[Case]]
    properties: tuple[Property, ...]


class Catch(NamedTuple):
    """A run in which a wrong answer fails: its exact faults, and the recipe that chose them."""

    plan: Plan
    recipe: Recipe

    def cases(self, search: Search, classes: Classes) -> Iterator[Case]:
        """Yield both, because the recipe aims the faults at what another design does."""
        yield Case(NAME, search.scenario(classes, self.plan), self.plan.seed)
        yield search.case(classes, self.recipe)


#: By the lab's code and the seed. A class's grades share them, and each may take a whole search.
_catches: dict[str, Catch | None] = {}


class Hidden:
    """The hidden tests of a lab, after their cells have run. Raises DsvizError."""

    def __init__(self, lab: Lab, declaration: Declaration, rules: Rules) -> None:
        namespace = result_of(lab._custom.hidden)
        tests: HiddenTests = namespace[VARIABLE]
        self._declaration, self._measured = declaration, lab._custom.measured
        self._solution = {name: namespace[name] for name in declaration.classes}
        self._scripted = [self._from_function(function) for function in tests.scenarios]
        self.search = replace(rules.search, runs=ceil(tests.budget * rules.search.runs))
        self._lab = replace(lab, _searches=(self.search,))
        #: The classes of each wrong answer, with its name.
        self.wrong = [
            (" with ".join(one.__name__ for one in answer), self._with_the_solution(answer))
            for answer in tests.wrong
        ]

    def __call__(self, lab: Lab, last: Check) -> Iterator[Check]:
        """Yield the last check of a grade with each hidden scenario, and with each catch."""
        waived = lab._searches[0].waived
        for check in self._scenarios(last):
            yield _waiving(check, waived)
        for number in range(len(self.wrong)):
            if check_of_catch := self._caught_by_the_search(number, lab.hidden_seeds[-1]):
                yield _waiving(check_of_catch, waived)

    def failures(self, seed: int) -> Iterator[tuple[str, str]]:
        """Yield each wrong answer's name, and how it fails in a thorough grade, or else ""."""
        for number, (name, classes) in enumerate(self.wrong):
            caught = filter(None, [self._caught_by_the_search(number, seed)])
            yield name, self._first_failure(classes, *caught)

    def _scenarios(self, last: Check) -> list[Check]:
        return [replace(last, cases=one.cases, properties=one.properties) for one in self._scripted]

    def _first_failure(self, classes: Classes, *more: Check) -> str:
        """Return how trusted classes fail in the runs that everyone gets, or in `more`."""
        lab = self._lab
        for check in (*lab.checks, *self._scenarios(lab.checks[-1]), *more):
            if not (mark := run_check(lab, check, classes, hidden=True, explain=False)).holds:
                return mark.sentence
        return ""

    def _caught_by_the_search(self, number: int, seed: int) -> Check | None:
        """Return a check with the run that a wrong answer needs, if it passes all fixed runs."""
        custom, classes = self._lab._custom, self.wrong[number][1]
        key = json.dumps([custom.hidden, custom.program, custom.measured, number, seed])
        if key not in _catches:
            searches = () if self._first_failure(classes) else thorough_lab(self._lab)._searches
            _catches[key] = _catch_of(classes, searches, seed)
        if (catch := _catches[key]) is None:
            return None
        return replace(
            self.search.replaying(self._lab.checks[-1], [catch.recipe] * 2),
            cases=lambda classes, seeds: catch.cases(self.search, classes),
        )

    def _with_the_solution(self, answer: Sequence[type[Node]]) -> Classes:
        classes = dict(self._solution)
        for wrong in answer:
            homes = (n for base in wrong.__mro__ for n, c in self._solution.items() if c is base)
            if (name := next(homes, None)) is None:
                raise DsvizError(
                    f"the wrong answer {wrong.__name__} has to be a subclass of one of "
                    f"{listed(self._solution)}"
                )
            classes[name] = wrong
        return classes

    def _from_function(self, function: Callable[..., Scenario]) -> Scripted:
        name = getattr(function, "__name__", repr(function))
        taken = signature(function).parameters.keys() - {"seed"}
        advice = (
            f"the hidden scenario {name} has to take the students' classes "
            f"({listed(self._solution)}) as parameters, and make its nodes from those"
        )
        if not taken or not taken <= self._solution.keys():
            raise DsvizError(advice)
        own = Declaration(function, self._declaration.points, ())
        if any(type(one) in self._solution.values() for one in own.outline(0).nodes.values()):
            raise DsvizError(advice)
        if not own.outline(0).checks:
            raise DsvizError(f"the hidden scenario {name} has no checks; give it the lab's")
        positions = positions_of(own, bounded(own.scenario(self._solution, 0), 0)[0], False)
        measured = {**self._measured, "checks": {k: v for k, v in positions.items() if v}}
        measured["calm"] = successes_of(own, Rules(own, measured), self._solution)
        rules = Rules(own, measured)

        def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
            for seed in range(CALM, 2 * CALM):  # the rule of progress leaves these seeds alone
                scenario = own.scenario(classes, seed)
                over = max((fault.at for fault in scenario.faults), default=0)
                duration = max(scenario.duration, over + rules.recovery)
                yield Case("a hidden scenario", replace(scenario, duration=duration), seed)
            for seed in range(CALM):  # or code that never answers would pass it
                yield Case("a hidden scenario without faults", rules.calm(classes, seed), seed)

        return Scripted(cases, (no_bugs, *rules.checks.values(), rules.progress))


def _waiving(check: Check, waived: tuple[str, ...]) -> Check:
    def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
        return (replace(case, waived=waived) for case in check.cases(classes, seeds))

    return replace(check, cases=cases)


@garbage_seldom()
def _catch_of(classes: Classes, searches: Sequence[Search], seed: int) -> Catch | None:
    """Return the first run in which the searches of a grade with this seed fail these classes."""
    for search in searches:
        explorer = Explorer(search, lambda: classes, seed)
        if not all(explorer.passes() for _ in range(search.runs)):
            plan = search.first(explorer.recipe[0])
            for step in explorer.recipe[1:]:
                scenario = search.scenario(classes, plan)
                seen = Observed(scenario, bounded(scenario, plan.seed)[0], search.probes)
                plan = search.after(plan, seen, step)
            return Catch(plan, explorer.recipe)
    return None
