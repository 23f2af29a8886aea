"""Makes and judges one run of `hunt` or `sweep`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check._evidence import verdict_of
from dsviz.check.exceptions import no_exceptions
from dsviz.check.random_search._runs import Run
from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError
from dsviz.sim.faults import Fault
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

Check = Callable[[Trace], Verdict]
#: Makes the faults of a run from its scenario and its seed, as a `Schedule` does.
Schedules = Callable[[Scenario, int], Any]


@dataclass(frozen=True)
class Seen:
    """What one run showed. A failed one has its `scenario`, and the first `check` that failed."""

    run: Run
    undecided: bool = False
    verdict: Verdict | None = None
    check: Check = no_exceptions
    scenario: Scenario | None = None


@dataclass(frozen=True)
class Job:
    """What a worker needs to judge a seed."""

    scenario: Scenario | Callable[[int], Scenario]
    checks: tuple[Check, ...]
    schedules: Schedules | None = None

    def given(self, seed: int) -> Scenario:
        """Return the user's scenario for a seed."""
        scenario = self.scenario(seed) if callable(self.scenario) else self.scenario
        if not isinstance(scenario, Scenario):
            raise DsvizError(
                f"scenario: {scenario!r} is not a Scenario; pass one, or a function that returns "
                "one for a seed"
            )
        return scenario

    def checks_of(self, scenario: Scenario) -> tuple[Check, ...]:
        """Return what to judge a run of this scenario by."""
        if not (self.checks or scenario.checks):
            raise DsvizError(
                "check: the scenario has no checks; pass one, for example check=linearizable"
            )
        return self.checks or tuple(scenario.checks)

    def scheduled(self, seed: int) -> tuple[Scenario, tuple[Fault, ...]]:
        """Return a seed's scenario with all its faults, and those that the search relies on."""
        scenario = self.given(seed)
        if self.schedules is None:
            return scenario, scenario.faults
        made = self.schedules(scenario, seed)
        if made is None:
            raise DsvizError("schedules: the function returned None; return a list of faults")
        faults = (made,) if isinstance(made, Fault) else tuple(made)
        return replace(scenario, faults=(*scenario.faults, *faults)), faults

    def seen(
        self, scenario: Scenario, seed: int, faults: Sequence[Fault], trace: Trace | None = None
    ) -> Seen:
        """Judge a run. An exception comes first, because it may be why a check fails."""
        checks, verdicts = self.checks_of(scenario), list[Verdict]()
        with naming_the_run(scenario, seed):
            trace = scenario.run(seed) if trace is None else trace
            for check in (no_exceptions, *checks):
                verdict = verdict_of(check, trace)
                verdicts += [] if check is no_exceptions else [verdict]
                if verdict.status == "violated":
                    run = Run.of(scenario, trace, verdicts, faults)
                    return Seen(run, False, verdict, check, scenario)
        undecided = any(verdict.status != "ok" for verdict in verdicts)
        return Seen(Run.of(scenario, trace, verdicts, faults), undecided)


def seen_at(job: Job, seed: int) -> Seen:
    """Make and judge a seed's run, in any process. Its scenario and its check stay behind."""
    scenario, faults = job.scheduled(seed)
    seen = job.seen(scenario, seed, faults)
    return seen if seen.verdict is None else Seen(seen.run, False, seen.verdict)


@contextmanager
def naming_the_run(scenario: Scenario, seed: int) -> Iterator[None]:
    """Say in which run an error came up, so that it can be repeated."""
    try:
        yield
    except Exception as error:
        place = f"the run with seed={seed}, faults={list(scenario.faults)!r}"
        place += f" and a duration of {scenario.duration:g} ms"
        if isinstance(error, DsvizError):
            error.add_note(f"This happened in {place}.")
            raise
        raise DsvizError(
            f"a check raised {type(error).__name__}: {error}, in {place}; if a run gives it "
            'nothing to check, return an "undecided" Verdict'
        ) from error
