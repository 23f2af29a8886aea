"""The explorer, with the grader as its judge."""

from __future__ import annotations

from collections.abc import Callable

from dsviz.check.explorer.explorer import Explorer as BaseExplorer
from dsviz.grading._search.runs import NAME, Search
from dsviz.grading.lab import _LIMITS, Case, Check, Classes
from dsviz.grading.run import judged
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


class Explorer(BaseExplorer):
    """One search of a lab under way."""

    def __init__(self, search: Search, load: Callable[[], Classes], seed: int) -> None:
        self._judging = _Judge(search)  # a method would make a cycle, which keeps all the traces
        super().__init__(search, load, seed, self._judging)

    @property
    def cut_short(self) -> int:
        """How many long runs were not judged to their end."""
        return self._judging.cut_short


class _Judge:
    def __init__(self, search: Search) -> None:
        self._check = search.replaying(Check(NAME, 0, (), lambda classes, seeds: (), ()), ())
        self._waived = search.waived
        self.cut_short = 0

    def __call__(self, scenario: Scenario, seed: int) -> Trace | None:
        trace, verdict = judged(self._check, Case(NAME, scenario, seed, waived=self._waived))
        if not verdict.ok:
            return None
        self.cut_short += verdict.check == _LIMITS
        return trace
