"""What the last hidden check adds to its own cases: the steps' runs, and the lab's searches."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.grading._notebook.lab_versions import with_classes_named
from dsviz.grading._search.runs import Recipe, Search, sample
from dsviz.grading.lab import Check, Lab, Mark

SAMPLE = 8  # recipes of a lab that the judge always runs itself
THOROUGH = 10  # times the normal number of runs
FALLBACK = 4  # if a search does not finish, the judge runs one recipe for so many of its runs


class Proposal(NamedTuple):
    """What a search reports: that it `finished`, or else the run in which it stopped, if any."""

    finished: bool
    recipe: Recipe | None = None


def thorough_lab(lab: Lab) -> Lab:
    """Return a lab whose searches make the same runs, and then go on."""
    searches = tuple(replace(one, runs=THOROUGH * one.runs) for one in lab._searches)
    return replace(lab, _searches=searches, _thorough=True)


def last_hidden(lab: Lab) -> Check | None:
    """Return the check whose points depend on the search."""
    return next((one for one in reversed(lab.checks) if one.points and not one.visible), None)


def with_search(
    lab: Lab, check: Check, run: Callable[[Check], Mark], propose: Callable[[Search], Proposal]
) -> Mark:
    """Return the mark of a check. `run` is the judge, and nothing from `propose` is believed."""
    mark = run(check)
    only_slow = mark.report is not None and not mark.breach
    if check is not last_hidden(lab) or not (mark.holds or only_slow):
        return mark
    for further in step_runs(lab, check):
        if not (found := run(further)).holds:
            return found
    searched = 0
    for search in lab._searches:
        finished, recipe = propose(search)
        if search.is_extreme and finished:  # the other searches' samples already guard the result
            searched += search.runs
            continue
        recipes = [*filter(None, [recipe]), *sample(lab.hidden_seeds[0], _sample_size(lab))]
        if not (found := run(search.replaying(check, recipes))).holds:
            return found
        if finished:
            searched += search.runs
            continue
        if search.is_long:  # it has probably hit a limit
            continue
        # The search crashed, or saw a failure that the judge does not, as with shared state.
        recipes = sample(lab.hidden_seeds[0] + 1, search.runs // FALLBACK)
        if not (found := run(search.replaying(check, recipes))).holds:
            return found
        searched += 2 * len(recipes)
    if not (mark.holds and searched):
        return mark
    return replace(mark, sentence=f"{mark.sentence[:-1]}, and a search of {searched:,} more.")


def _sample_size(lab: Lab) -> int:
    return -(-SAMPLE // sum(not one.is_extreme for one in lab._searches))


def step_runs(lab: Lab, check: Check, only: str | None = None) -> Iterator[Check]:
    """Yield the steps' checks, or one step's, for the finished classes. Only graded rules count."""

    def is_graded(verdict: Verdict) -> bool:
        rule = lab.rule(verdict)
        return verdict.status == "violated" and rule is not None and not rule.cost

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
            )
