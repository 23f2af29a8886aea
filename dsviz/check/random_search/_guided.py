"""The runs of `hunt` without a schedule, which the explorer chooses. Times are in ms."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from math import ceil

from dsviz.check.exceptions import NAME as NO_ERRORS
from dsviz.check.explorer.allowed import Allowed, Kinds
from dsviz.check.explorer.derived import LONGER, derived_search
from dsviz.check.explorer.explorer import Explorer
from dsviz.check.explorer.timing import observe
from dsviz.check.random_search._handlers import Handlers
from dsviz.check.random_search._job import Job, Seen, naming_the_run
from dsviz.check.verdict import holds_for_any_workload
from dsviz.sim.garbage import garbage_seldom
from dsviz.sim.kernel import Kernel
from dsviz.sim.scenario import Scenario
from dsviz.trace import CLIENT_EVENTS, Trace

_OBSERVED = 5  # runs without faults, which show the timing
_WORK = 900_000  # events that take about 10 CPU-seconds, counting …
_SETUP = 150  # … this many for choosing and starting each run
_FEWEST, _MOST = 300, 5_000  # runs of the default budget
_MOST_EVENTS = 100_000  # that waiting for a slow timer may take


class Guided:
    """One search under way. `seeds` is its budget, which by default depends on a run's size."""

    def __init__(self, job: Job, kinds: Kinds, seeds: Sequence[int] | None) -> None:
        self._job = job
        self._given: Callable[[int], Scenario] = lru_cache(maxsize=_OBSERVED)(job.given)
        calm = [(self._given(seed), seed) for seed in (seeds or range(_OBSERVED))[:_OBSERVED]]
        with naming_the_run(*calm[0]):
            self._timing = observe(calm)
        runs = min(max(_FEWEST, round(_WORK // (self._timing.events + _SETUP), -2)), _MOST)
        self.seeds = range(runs) if seeds is None else seeds
        nodes = {name: node for scenario, _ in calm for name, node in scenario.nodes.items()}
        self._allowed, self._handlers = Allowed(kinds, nodes), Handlers(nodes)
        self._adds_reads = all(map(holds_for_any_workload, job.checks_of(calm[0][0])))

    def scope(self) -> str:
        """Say which faults were allowed."""
        return str(self._allowed)

    def unreached(self) -> str:
        """Name the handlers that have not run."""
        return self._handlers.unreached()

    def __iter__(self) -> Iterator[tuple[int, Seen]]:
        """Yield each run's seed and what it showed, up to the first failure."""
        made: list[tuple[int, Seen]] = []

        def judge(scenario: Scenario, number: int) -> Trace | None:
            seed = self._seed(number)
            trace, seen = self._judged(scenario, seed)
            made.append((seed, seen))
            return trace if seen.verdict is None else None

        if not self.seeds:
            return
        # A failure of the scenario as it is written should be reported as that.
        first = self._job.seen(self._given(self.seeds[0]), self.seeds[0], ())
        yield self.seeds[0], first
        search = derived_search(
            lambda classes, number: self._given(self._seed(number)),
            self._allowed,
            self._timing,
            self._adds_reads,
        )
        explorer = Explorer(search, dict, self.seeds[0], judge)
        is_passing = first.verdict is None
        with garbage_seldom():
            for _ in range(len(self.seeds) - 1 if is_passing else 0):
                is_passing = explorer.passes()
                yield made.pop()
                if not is_passing:
                    return

    def _seed(self, number: int) -> int:
        """A function that makes the scenario gets only the user's own seeds."""
        return self.seeds[number % len(self.seeds)]

    def _judged(self, scenario: Scenario, seed: int) -> tuple[Trace, Seen]:
        with naming_the_run(scenario, seed):
            trace = self._run(scenario, seed)
        if trace.duration != scenario.duration:
            scenario = replace(scenario, duration=trace.duration)
        seen = self._job.seen(scenario, seed, scenario.faults, trace)
        if seen.verdict is None or seen.verdict.check == NO_ERRORS:
            return trace, seen
        if holds_for_any_workload(seen.check):
            return trace, seen
        with naming_the_run(scenario, seed):  # the nodes may only have needed more time
            longer = self._run_out(scenario, seed)
        scenario = replace(scenario, duration=longer.duration)
        return trace, self._job.seen(scenario, seed, scenario.faults, longer)

    def _run_out(self, scenario: Scenario, seed: int) -> Trace:
        """Run for much longer, and until even the slowest timers have fired a few times."""
        kernel = self._handlers.kernel(scenario, seed)
        end = scenario.duration + LONGER * ceil(self._timing.recovery + self._timing.longest)
        for _ in range(LONGER):
            happened = len(kernel.run_on(end))
            due = kernel.last_due()
            if due <= end or happened * due / end > _MOST_EVENTS:
                break
            end = ceil(due + self._timing.recovery)
        return self._ended(kernel, scenario, seed, end)

    def _run(self, scenario: Scenario, seed: int) -> Trace:
        """Run until the clients have done their work, and the servers have recovered from it."""
        timing, kernel = self._timing, self._handlers.kernel(scenario, seed)
        end = scenario.duration
        planned = sum(len(getattr(node, "operations", ())) for node in scenario.nodes.values())
        ends = 2 * max(planned, timing.operations)  # a workload may be endless
        limit = end + (min(ends // 2, LONGER) + 1) * timing.patience + timing.until
        while ends and end < limit:
            records = kernel.run_on(end)
            events = [row for row in records if type(row) is tuple and row[2] in CLIENT_EVENTS]
            is_waiting = 2 * sum(row[2] == "invoke" for row in events) > len(events)
            if len(events) < ends and is_waiting:
                end += ceil(max(timing.patience / 4, 1))
                continue
            last = events[:ends][-1][0] if events else 0.0
            if (settled := round(last + timing.recovery)) <= end:
                break
            end = settled
        return self._ended(kernel, scenario, seed, end)

    def _ended(self, kernel: Kernel, scenario: Scenario, seed: int, end: float) -> Trace:
        kernel.run(end)
        trace = Trace(scenario.name, seed, end, kernel.roles, scenario.faults, kernel.hand_over())
        self._handlers.note(trace)
        kernel.dismantle()
        return trace
