"""A lab's search, and the cases with which the judge replays its recipes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from random import Random

from dsviz.check.explorer.mutations import Observed
from dsviz.check.explorer.recipes import SEEDS, Recipe
from dsviz.check.explorer.recipes import Search as BaseSearch
from dsviz.check.verdict import Verdict
from dsviz.grading.lab import _LIMITS, Case, Check, Classes
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

NAME = "random faults"


@dataclass(frozen=True)
class Search(BaseSearch):
    """One of the `SEARCHES` in ``lab/_search.py``. Verdicts with an id in `waived` do not count."""

    waived: tuple[str, ...] = ()
    is_extreme: bool = False  # see the module `extremes`

    @property
    def is_long(self) -> bool:
        """Whether its runs are so long that correct code may hit the sandbox's limits."""
        return _LIMITS in self.waived

    def case(self, classes: Classes, recipe: Sequence[int]) -> Case:
        """Return the case that replays a recipe, one mutation after another."""
        plans = [self.first(recipe[0])]

        def attack(trace: Trace, step: int) -> Scenario | None:
            if step + 1 == len(recipe):
                return None
            seen = Observed(self.scenario(classes, plans[step]), trace, self.probes)
            plans[step + 1 :] = [self.after(plans[step], seen, recipe[step + 1])]
            return self.scenario(classes, plans[-1])

        return Case(NAME, self.scenario(classes, plans[0]), recipe[0], "", attack, self.waived)

    def replaying(self, check: Check, recipes: Sequence[Recipe]) -> Check:
        """Return a check with the name and the points of `check` that replays these recipes."""

        def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
            return (self.case(classes, recipe) for recipe in recipes)

        check = replace(check, properties=self.properties, cases=cases, repeats=())
        return replace(
            check, _replays=(self.name, recipes), _is_long=self.is_long, _counts=_decided
        )


def _decided(verdict: Verdict) -> bool:
    """Random faults can leave a property with nothing to judge, which is not the code's fault."""
    return verdict.status != "undecided"


def sample(seed: int, count: int) -> list[Recipe]:
    """Return recipes of two runs each, which are the same whatever a search has reported."""
    random = Random(f"{seed}/sample")
    return [(random.randrange(SEEDS), random.randrange(SEEDS)) for _ in range(count)]


def crash_sample(seed: int, count: int) -> list[Recipe]:
    """Like `sample`, but each recipe stops a node at a crash point of a run without faults."""
    random = Random(f"{seed}/crashes")
    return [
        (SEEDS + random.randrange(SEEDS), random.randrange(SEEDS, SEEDS**2)) for _ in range(count)
    ]
