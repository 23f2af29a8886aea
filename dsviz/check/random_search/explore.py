"""Many runs of one scenario: how often does a check fail, and which run shows it best?

`sweep` counts over seeds. `hunt` also makes up fault schedules, stops at the first run that
violates a check, and makes that run small enough to be understood.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterable
from concurrent.futures import Executor
from dataclasses import dataclass, field
from math import sqrt
from typing import Any

from dsviz.check._evidence import verdict_of
from dsviz.check.random_search._arguments import check_schedules, seeds_of, sweep_check
from dsviz.check.random_search._runs import Run, Runs
from dsviz.check.random_search.found import Found, NotFound, runs_of
from dsviz.check.random_search.reduce import smaller, with_effective_restarts
from dsviz.check.random_search.workers import awaited, in_order, show_progress
from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError
from dsviz.trace import _exception_note, _with_note

__all__ = ["Found", "NotFound", "Sweep", "hunt", "sweep", "wilson"]

Check = Callable[[Any], Verdict]
#: Seeds that a smaller counterexample may move to.
_OTHER_SEEDS = range(8)
#: Makes the faults of a run: (scenario, seed) -> faults. See
#: `dsviz.check.random_search.chaos.Schedule`.
Schedules = Callable[[Any, int], tuple]


def wilson(hits: int, total: int, z: float = 1.96) -> tuple[float, float]:
    """Return the Wilson score interval for a proportion (95 % for z = 1.96).

    Source: E. B. Wilson, "Probable Inference, the Law of Succession, and Statistical Inference",
    JASA 22 (1927). With no trial at all, everything is possible: (0, 1).
    """
    if total == 0:
        return 0.0, 1.0
    p, square = hits / total, z * z / total
    centre = (p + square / 2) / (1 + square)
    spread = z * sqrt(p * (1 - p) / total + square / (4 * total)) / (1 + square)
    return max(0.0, centre - spread), min(1.0, centre + spread)


@dataclass(frozen=True)
class Sweep:
    """What a check said over many seeds."""

    check: str
    runs: int
    failing: tuple[int, ...]  # seeds, in the order tried
    undecided: tuple[int, ...]
    example: Verdict | None  # the verdict of the first failing seed
    label: str = ""  # shown instead of `check`, as in a `Verdict`
    raised: tuple[int, ...] = ()  # seeds at which a handler raised an exception
    error: str | None = None  # a sentence about the first of those exceptions
    _evidence: Runs | None = field(default=None, repr=False, compare=False)
    _other_checks: int = field(default=0, repr=False, compare=False)  # that the scenario has

    @property
    def rate(self) -> float:
        """The share of runs that violate the check."""
        return len(self.failing) / self.runs if self.runs else 0.0

    @property
    def interval(self) -> tuple[float, float]:
        """The 95 % Wilson interval of `rate`."""
        return wilson(len(self.failing), self.runs)

    def __repr__(self) -> str:
        low, high = self.interval
        text = (
            f"The check “{self.label or self.check}” failed in {len(self.failing)} of "
            f"{runs_of(self.runs)} ({self.rate:.1%}; 95% confidence interval {low:.1%} to "
            f"{high:.1%})."
        )
        if self.undecided:
            text += f" It was undecided in {runs_of(len(self.undecided))}."
        if self.failing:
            text += f" The first failing seed is {self.failing[0]}."
            text = " ".join([text, *(self._evidence.checks.undecided() if self._evidence else ())])
        elif self._evidence:
            others = "The scenario's other checks were not run; pass one as check=."
            return self._evidence.report(text, others if self._other_checks else "")
        if self.raised:
            text += f" In {runs_of(len(self.raised))}, a node stopped because of its own code."
            text += f" Seed {self.raised[0]}: {self.error}"
        return text


def sweep(scenario: Any, seeds: Iterable[int] = range(200), check: Any = None) -> Sweep:
    """Run a scenario once a seed and return how often `check` was violated.

    `scenario` is a `Scenario`; `check` one of its checks (default: the first). In a notebook that
    somebody has open, a sweep that takes longer shows how far it is. Without a failure, the
    result says what was tested, and gives no rate if nothing was.
    """
    seeds, judge = seeds_of(seeds), sweep_check(scenario, check)
    failing, undecided, example, name, label = [], [], None, "check", ""
    evidence = Runs()
    for seed in awaited(seeds):
        trace = scenario.run(seed)
        verdict = verdict_of(judge, trace)
        run = Run.of(scenario, trace, [verdict], trace.faults)
        evidence.add(seed, run)
        name, label = verdict.check, verdict.label
        if verdict.status == "violated":
            failing.append(seed)
            example = example or _with_note(verdict, run.exception)
        elif verdict.status != "ok":
            undecided.append(seed)
    raised = tuple(seed for seed, _ in evidence.exceptions)
    error = evidence.exceptions[0][1] if raised else None
    others = len(scenario.checks) - 1 if check is None else 0
    found = tuple(failing), tuple(undecided), example, label, raised, error
    return Sweep(name, evidence.count, *found, evidence, others)


# Hunting --------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Job:
    """What a worker needs to judge a seed."""

    scenario: Any
    checks: tuple[Check, ...]
    schedules: Schedules | None

    def of(self, seed: int) -> tuple[Any, tuple]:
        """The scenario of this seed: the script's own faults, then those made up.

        Also returns the faults that the search relies on: those of the schedule, if it has one.
        """
        scenario = self.scenario(seed) if callable(self.scenario) else self.scenario
        if self.schedules is None:
            return scenario, scenario.faults
        made = tuple(self.schedules(scenario, seed))
        return dataclasses.replace(scenario, faults=(*scenario.faults, *made)), made

    def checks_of(self, scenario: Any) -> tuple[Check, ...]:
        """What to judge a run of this scenario by."""
        checks = self.checks or scenario.checks
        if not checks:
            raise DsvizError(
                "check: the scenario has no checks; pass one, for example check=linearizable"
            )
        return tuple(checks)


@dataclass(frozen=True)
class _Seen:
    """What one run showed."""

    violated: int | None  # number of the first check that is violated
    verdict: Verdict | None
    undecided: bool
    run: Run


def hunt(
    scenario: Any,
    seeds: Iterable[int] = range(200),
    schedules: Schedules | None = None,
    check: Check | Iterable[Check] | None = None,
    executor: Executor | None = None,
    progress: bool = False,
    count_all: bool = False,
    shrink_budget: int = 2_000,
    smallest_of: int = 1,
) -> Found | NotFound:
    """Look for a run that violates a check, and make it small.

    `scenario` is a `Scenario`, or a function that makes one for a seed. Each seed is one run, with
    the scenario's own faults and those that ``schedules(scenario, seed)`` makes (default: none;
    `dsviz.check.random_search.chaos.Schedule` is a generator). `check` is one check or several
    (default: all of the scenario's). The answer is the first failing run in the order of `seeds`,
    whatever the executor and however many workers it has; `count_all` goes through all seeds and
    lists every failing one. About `shrink_budget` more runs at most, in this process, make it
    small. With `smallest_of` more than one, so many failing runs are made small and the smallest is
    the answer, since what cannot be left out of one may not be needed in another. Raises DsvizError
    when there is nothing to check.
    """
    if smallest_of < 1:
        raise DsvizError(f"smallest_of={smallest_of!r} must be 1 or more")
    seeds = seeds_of(seeds)
    check_schedules(schedules)
    checks = () if check is None else (check,) if callable(check) else tuple(check)
    job = _Job(scenario, checks, schedules)
    total = len(seeds) if hasattr(seeds, "__len__") else None  # type: ignore[arg-type]
    results = in_order(_judged, job, seeds, executor)
    if progress:
        results = show_progress(results, total, "hunting")
    else:
        results = awaited(results, "hunting", total)
    runs, best, failing, undecided, raised, error = 0, None, [], [], [], None
    checked: dict[str, None] = {}
    evidence = Runs(has_schedule=schedules is not None)
    for seed, seen in results:
        runs += 1
        checked |= dict.fromkeys(finding.title for finding in seen.run.findings)
        evidence.add(seed, seen.run)
        if seen.undecided:
            undecided.append(seed)
        if seen.run.error is not None:
            raised.append(seed)
            error = error or seen.run.error
        if seen.verdict is not None:
            failing.append(seed)
            wanted = len(failing) <= smallest_of and (best is None or best.size > 1)
            if wanted:
                found = _shrunk(job, seed, seen, runs, shrink_budget)
                best = found if best is None or found.size < best.size else best
            if not count_all and (len(failing) == smallest_of or best.size <= 1):
                break
    if best is None:
        tried = tuple(checked), evidence.has_schedule and evidence.with_faults > 0, evidence
        return NotFound(job.scenario, runs, tuple(undecided), tuple(raised), error, *tried)
    if evidence.exceptions and not _exception_note(best.trace):
        best = dataclasses.replace(best, _raised=evidence.raised())
    seen_in_all = {"failing": failing, "undecided": undecided, "raised": raised}
    return dataclasses.replace(best, **{name: tuple(seeds) for name, seeds in seen_in_all.items()})


def _judged(job: _Job, seed: int) -> _Seen:
    """Run a seed and judge it: the first check that is violated counts."""
    scenario, faults = job.of(seed)
    checks = job.checks_of(scenario)
    trace = scenario.run(seed)
    undecided, violated, found, verdicts = False, None, None, []
    for number, judge in enumerate(checks):
        verdict = verdict_of(judge, trace)
        verdicts.append(verdict)
        if verdict.status == "violated":
            violated, found = number, verdict
            break
        undecided = undecided or verdict.status != "ok"
    run = Run.of(scenario, trace, verdicts, faults)
    return _Seen(violated, found, undecided and found is None, run)


def _shrunk(job: _Job, seed: int, seen: _Seen, runs: int, budget: int) -> Found:
    original, _ = job.of(seed)
    checks = job.checks_of(original)
    search = _Shrinking(checks[seen.violated or 0], seed)
    start = search.cut_short(original, seen.verdict.at if seen.verdict else None)
    result = smaller(start, search.fails, budget)
    search.others = _OTHER_SEEDS
    again = smaller(result.scenario, search.fails_somewhere, (budget - result.runs) // 9)
    small = search.in_full(again.scenario, original)
    tidy = with_effective_restarts(small, small.run(search.seed))
    small = tidy if search.fails(tidy) else small
    small = dataclasses.replace(small, checks=checks)
    trace = small.run(search.seed, views=bool(small._cast))  # for display names
    verdict = _with_note(search.judge(trace), _exception_note(trace))
    minimal = result.minimal and again.minimal
    return Found(small, search.seed, verdict, runs, search.runs, minimal, seed, original=original)


class _Shrinking:
    """Runs candidates for a smaller counterexample, and counts the runs."""

    def __init__(self, judge: Check, seed: int) -> None:
        self.judge, self.seed, self.runs = judge, seed, 0
        self.others: Iterable[int] = ()

    def fails(self, candidate: Any) -> bool:
        """Whether it fails under the seed that counts now."""
        return self._fails(candidate, self.seed)

    def fails_somewhere(self, candidate: Any) -> bool:
        """Whether it fails under that seed or one of a few others, which counts from now on.

        An operation that is taken away shifts the latencies of those after it on the same links;
        so what is left may need other latencies to fail, and those of a small seed will do.
        """
        for seed in (self.seed, *self.others):
            if self._fails(candidate, seed):
                self.seed = seed
                return True
        return False

    def _fails(self, candidate: Any, seed: int) -> bool:
        self.runs += 1
        return verdict_of(self.judge, candidate.run(seed)).status == "violated"

    def cut_short(self, scenario: Any, at: float | None) -> Any:
        """Return a run that ends when the violation is certain, if it is one then too."""
        if at is None or at + 1.0 >= scenario.duration:
            return scenario
        faults = tuple(fault for fault in scenario.faults if fault.at <= at)
        short = dataclasses.replace(scenario, duration=at + 1.0, faults=faults)
        return short if self.fails(short) else scenario

    def in_full(self, small: Any, original: Any) -> Any:
        """Return the run at its first length again, if it still fails."""
        full = dataclasses.replace(small, duration=original.duration)
        return full if self.fails(full) else small
