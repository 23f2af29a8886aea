"""What the last hidden check adds to its own cases: the steps' runs, and the lab's searches."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from math import ceil
from typing import NamedTuple

from dsviz.check.explorer.explorer import long_recipes
from dsviz.check.explorer.model import STOPS
from dsviz.check.explorer.recipes import Recipe
from dsviz.check.verdict import Verdict
from dsviz.grading._search.runs import Search, crash_sample, sample
from dsviz.grading.lab import Check, Lab, Mark, with_classes_named

SAMPLE = 8  # recipes of a lab that the judge always runs itself
THOROUGH = 2.5  # times the normal number of runs, in each further part of a thorough search
PARTS = 2
FALLBACK = 4  # if a search does not finish, the judge runs one recipe for so many of its runs
MOST_FAILURES = 3  # without a breach; each may have meant waiting for an endless loop


class Proposal(NamedTuple):
    """What a search reports: that it `finished`, or else the run in which it stopped, if any."""

    finished: bool
    recipe: Recipe | None = None


def thorough_lab(lab: Lab) -> Lab:
    """Return a lab with further searches after its own, which can run side by side."""
    parts = [(part, one) for part in range(1, 1 + PARTS) for one in lab._searches]
    # What odd values and long runs find, they find in their first few runs.
    further = (
        replace(one, runs=one.runs if one.is_extreme else ceil(THOROUGH * one.runs), part=part)
        for part, one in parts
    )
    return replace(lab, _searches=(*lab._searches, *further), _thorough=True)


def last_hidden(lab: Lab) -> Check | None:
    """Return the check whose points depend on the search."""
    return next((one for one in reversed(lab.checks) if not one.visible), None)


def with_search(
    lab: Lab, check: Check, run: Callable[[Check], Mark], propose: Callable[[Search], Proposal]
) -> Mark:
    """Return the mark of a check. `run` is the judge, and nothing from `propose` is believed.

    A failure that is no breach does not end the search, because a breach would cost more.
    """
    mark = run(check)
    if check is not last_hidden(lab) or mark.breach:
        return mark
    searches = _Searches(lab, check, run, propose)
    failures = [mark] if not mark.holds and mark.report is None else []  # a cost is no obstacle
    for found in searches.marks():
        if found.breach or (found._needs_review and lab.is_declared):
            return found
        failures += [] if found.holds else [found]
        if len(failures) == MOST_FAILURES:
            break
    if failures:
        return replace(failures[0] if mark.holds else mark, _incomplete=True)
    if mark.holds and searches.runs:
        sentence = f"{mark.sentence[:-1]}, and a search of {searches.runs:,} more."
        mark = replace(mark, sentence=sentence)
    return replace(mark, _incomplete=searches.is_incomplete)


def with_shared_search(
    lab: Lab, marks: Sequence[Mark], search: Callable[[Check, Lab], Mark]
) -> list[Mark]:
    """Return the marks of a declared lab after its search, which judges all of them.

    After a violation, it starts again for the other checks, or they would pass untested. A failure
    that belongs to no one check, such as an exception, costs all of them.
    """
    marks, check = list(marks), last_hidden(lab)
    while check and (left := [mark.name for mark in marks if mark.holds]):
        waived = tuple(mark.name for mark in marks if not mark.holds)
        searches = (replace(one, waived=waived) if waived else one for one in lab._searches)
        found = search(check, replace(lab, _searches=tuple(searches)))
        named = set() if found.verdict is None else {found.verdict.check, found.verdict.label}
        hit = named.intersection(left) or left
        for place, mark in enumerate(marks):
            if mark.name in hit:
                points = mark.max * found.holds
                marks[place] = replace(found, name=mark.name, points=points, max=mark.max)
        if found.holds:
            break
    return marks


class _Searches:
    """The runs that follow a check's own, and how many of them have been judged."""

    def __init__(
        self,
        lab: Lab,
        check: Check,
        run: Callable[[Check], Mark],
        propose: Callable[[Search], Proposal],
    ) -> None:
        self._lab, self._check, self._run, self._propose = lab, check, run, propose
        self.runs, self.is_incomplete = 0, False

    def marks(self) -> Iterator[Mark]:
        """Yield a mark for each batch of runs."""
        lab = self._lab
        yield from map(self._run, step_runs(lab, self._check))
        if lab._hidden_runs:
            yield from map(self._run, lab._hidden_runs(lab, self._check))
        for search in lab._searches:
            yield from self._of(search)

    def _of(self, search: Search) -> Iterator[Mark]:
        seeds = self._lab.hidden_seeds
        finished, recipe = self._propose(search)
        if search.is_long and not finished:
            # Its runs do not depend on each other, so the judge can make the remaining ones.
            recipes = long_recipes(search, seeds[-1])
            done = recipes.index(recipe) if recipe in recipes else 0
            mark = self._replayed(search, recipes[done:])
            self.runs += search.runs - mark._cut_short
            yield mark
            return
        if _is_sampled(search) or not finished:
            count = -(-SAMPLE // sum(map(_is_sampled, self._lab._searches)))
            yield self._replayed(search, [*filter(None, [recipe]), *sample(seeds[0], count)])
        if finished:
            self.runs += search.runs
            return
        # The search crashed, was too slow, or saw a failure that the judge does not.
        count = search.runs // FALLBACK
        crashes = count // 3 if search.model.options(STOPS) else 0
        seed = seeds[0] + search.part
        recipes = sample(seed + 1, count - crashes) + crash_sample(seed, crashes)
        mark = self._replayed(search, recipes)
        self.runs += 2 * (count - mark._cut_short)
        self.is_incomplete = True
        yield mark

    def _replayed(self, search: Search, recipes: list[Recipe]) -> Mark:
        mark = self._run(search.replaying(self._check, recipes))
        self.is_incomplete |= bool(mark._cut_short)
        return mark


def _is_sampled(search: Search) -> bool:
    """The samples of these searches also guard the results of the others."""
    return not (search.is_extreme or search.part)


def step_runs(lab: Lab, check: Check, only: str | None = None) -> Iterator[Check]:
    """Yield the steps' checks, or one step's, for the finished classes. Only graded rules count."""

    def is_graded(verdict: Verdict) -> bool:
        rule = lab.rule(verdict)
        counts = rule is not None and not (rule.cost or rule.step_only)
        return counts and verdict.status == "violated"

    # A graded check can also know the classes by other names than the learner does.
    names = dict(zip((check._finished or check).needs, check.needs, strict=True))
    for step in lab.checks if lab._guide else ():
        wanted = step.step and only in (None, step.step) and step.step not in lab._superseded
        if wanted and step._finished:
            finished = with_classes_named(step._finished, names)
            yield replace(
                check,
                properties=finished.properties,
                cases=finished.cases,
                needs=finished.needs,
                fixed_seeds=finished.fixed_seeds,
                repeats=(),
                _counts=is_graded,
                _is_patient=True,
                _of_step=step,
            )
