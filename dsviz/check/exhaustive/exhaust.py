"""Every order in which things can happen in a small cluster, until one breaks a promise.

The node classes are those that the simulator runs, unchanged. Messages arrive in any order, late
or never; timers fire whenever they like, each a bounded number of times; nodes crash and restart
if asked to. What was found in *all* states of that world is a proof for it, and what was found
in some of them is not: a result says which, and `Explored.verdict` is ``ok`` only for the first.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from dsviz.check._result import Result
from dsviz.check.exhaustive._coverage import Coverage, unknown_timers, unused_checks
from dsviz.check.exhaustive._judge import Judge as _Judge
from dsviz.check.exhaustive._judge import named as _named
from dsviz.check.exhaustive.counterexample import Counterexample, played, retraced
from dsviz.check.exhaustive.search import Limits, Search, Stopped, View
from dsviz.check.exhaustive.world import Action, Bound, World
from dsviz.check.linearizability import linearizable
from dsviz.check.random_search.shrink import shrink
from dsviz.check.shared_state import refusing_shared_state
from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError
from dsviz.sim.values import plain_number
from dsviz.texts import progress_stream

__all__ = ["Counterexample", "Explored", "View", "exhaust"]

Invariant = Callable[[View], Any]
Check = Callable[[Any], Verdict]
_SHRINK_TRIES = 500


@dataclass(frozen=True)
class Explored(Result):
    """What a search came to.

    `complete` is True when every state within the bounds was looked at. `states` counts different
    states of the whole cluster, `transitions` the steps between them, `depth` the longest shortest
    way, `handlers` the different local transitions (each is run twice, to see whether it does the
    same). `counterexample` is None when nothing is violated. `undecided` counts pasts of clients
    that a judge could not decide. Test ``result.ok``.
    """

    name: str
    complete: bool
    states: int
    transitions: int
    depth: int
    handlers: int
    undecided: int
    bounds: str
    begins: str
    counterexample: Counterexample | None
    _coverage: Coverage | None = field(default=None, repr=False, compare=False)

    def _violation(self) -> Verdict | None:
        if self.counterexample is None:
            return None
        text = self.counterexample.sentence
        return Verdict(self.name, "violated", text, self.counterexample.trace.duration)

    def _is_conclusive(self) -> bool:
        """Only after all states were seen and decided, and nothing was left unchecked."""
        has_gaps = self._coverage is not None and self._coverage.has_gaps()
        return self.complete and not self.undecided and not has_gaps

    def _title(self) -> str:
        return self.name

    def __str__(self) -> str:
        states, bounds = f"{self.states:,} states {self.begins}", f"Bounds: {self.bounds}."
        if self.counterexample is not None:
            return f"Found a violation after searching {states}. {bounds}\n{self.counterexample}"
        if self.complete:
            text = f"Searched all {states} and found no violation"
            if self.undecided:
                text += f", but {self.undecided:,} histories could not be decided"
        else:
            text = (
                f"No violation found in the first {states}. The search stopped at its limit, so "
                "the remaining states were not checked"
            )
        text = f"{text}. {bounds}"
        return self._coverage.report(text, self.complete) if self._coverage else text

    __repr__ = __str__


def exhaust(
    scenario: Any,
    invariants: Invariant | Iterable[Invariant] = (),
    checks: Check | Iterable[Check] | None = None,
    *,
    timers: Bound | Mapping[str, Bound] = 1,
    crashes: int = 0,
    power_losses: int = 0,
    duplicates: int | None = 0,
    stages: Sequence[Callable[[View], Any]] = (),
    max_states: int = 2_000_000,
    progress: bool = False,
) -> Explored:
    """Search all states of a scenario's cluster, breadth first, and stop at the first violation.

    - `invariants` look at a `View` of each state: ``lambda view: view["r1"].x <= view["r2"].x``.
      They hold when they return True; False or a sentence says that they do not. They may also
      return a `Verdict`, and nothing else. A node that is down is None.
    - `checks` judge what the clients saw (default: `linearizable`, when there are clients).
      The scenario's own checks are not run unless they are passed here, and the result names them.
    - `timers`: how often each timer may fire at each node; one number for all, or a mapping from
      names (1 for those not named). None: any number of times. A client's ``timeout`` does not
      fire unless it is named.
    - `crashes`, `power_losses`: how many in the whole cluster, of nodes that are not clients.
      A node that is down may restart at any time. With one of them, nodes also die in the middle
      of a handler, while a disk syncs.
    - `duplicates`: how many messages may arrive once more. None: any number, of every message.
      No bound is needed for losses: a message that is never delivered is a lost one.
    - `stages`: search breadth first for a state where the first one is true, from there for the
      second, and only then for a violation: it reaches deep states, and says where it began.
    - `max_states`: the limit of each stage; a search that meets it has *sampled* the states.

    An error raised by a node's own code is a violation. Raises DsvizError for a scenario with
    faults, and for nodes whose code does not do the same thing twice.
    """
    if not hasattr(scenario, "nodes"):
        raise DsvizError(f"scenario: exhaust takes a Scenario, not {scenario!r}")
    if scenario.faults:
        raise DsvizError(
            "scenario: an exhaustive search has no clock, so it cannot use scheduled faults; "
            "pass dataclasses.replace(scenario, faults=()) and crashes=1 instead"
        )
    limits = Limits(*map(plain_number, (crashes, power_losses, duplicates)))
    with refusing_shared_state(scenario):
        return _explored(scenario, invariants, checks, timers, limits, stages, max_states, progress)


def _explored(
    scenario: Any,
    invariants: Invariant | Iterable[Invariant],
    checks: Check | Iterable[Check] | None,
    timers: Bound | Mapping[str, Bound],
    limits: Limits,
    stages: Sequence[Callable[[View], Any]],
    max_states: int,
    progress: bool,
) -> Explored:
    search = Search(World(scenario, timers), limits)
    judge = _Judge(search, _each(invariants), _history_checks(scenario, checks), checks is None)
    show = _Progress(scenario.name) if progress else None
    state, taken = search.start()[0], []
    for number, goal in enumerate(stages, 1):
        stopped = search.run(state, _goal(search, goal), max_states, show or _quiet)
        if stopped.state is None:
            how = "none of the" if stopped.complete else "none of the first"
            raise DsvizError(
                f"stages: {how} {search.states:,} states reaches stage {number} ({_named(goal)}); "
                "loosen the bounds or change the stage"
            )
        if search.raised_at:
            found, stages = stopped, stages[: number - 1]
            break
        taken += search.path(stopped.state)
        state = stopped.state
    else:
        found = search.run(state, judge, max_states, show or _quiet, judge.looks_at)
    if show:
        show.close()
    judge.coverage.has_messages = any(one.what == "message" for one in search.world.envelopes)
    judge.coverage.omissions += unused_checks(scenario.checks, judge.used)
    judge.coverage.omissions += unknown_timers(timers, scenario.nodes.values())
    begins = "; then ".join(_named(goal) for goal in stages)
    begins = begins and f"reachable after these stages ({begins})"
    return Explored(
        scenario.name, found.complete, search.states, search.transitions, search.depth,
        search.world.calls, judge.undecided, _bounds(timers, search.limits), begins or
        f"of {scenario.name}", _counterexample(search, judge, taken, found), judge.coverage,
    )  # fmt: skip


def _counterexample(
    search: Search, judge: _Judge, before: list[Action], found: Stopped
) -> Counterexample | None:
    if found.state is None:
        return None
    if search.raised_at:
        state, raising = search.raised_at
        actions = [*before, *search.path(state), raising]
    else:
        actions = before + search.path(found.state)
    if before:  # a way in stages has detours
        actions = _without_detours(search, judge, actions, found.why)
    trace, steps = played(search, actions)
    return Counterexample(_sentence(found.why), steps, trace)


def _without_detours(search: Search, judge: _Judge, actions: list[Action], why: Any) -> list:
    """Return a part of the actions that still ends in the same violation."""

    def until_violated(some: tuple[Action, ...]) -> list[Action] | None:
        taken, states = retraced(search, list(some))
        for number, state in enumerate(states):
            if isinstance(why, str) and judge(state) == why:
                return taken[:number]
        return None

    if until_violated(tuple(actions)) is None:
        return actions
    kept = shrink(actions, lambda some: until_violated(some) is not None, _SHRINK_TRIES)
    return until_violated(kept) or actions


def _sentence(why: Any) -> str:
    if isinstance(why, str):
        return why
    node, error = why
    return f"{node} stops because its code raised {error.splitlines()[-1]}."


def _each(value: Any) -> tuple:
    every = (value,) if callable(value) or isinstance(value, str) else tuple(value)
    for one in every:
        if not callable(one):
            raise DsvizError(f"{one!r} is no invariant or check; pass the function itself")
    return every


def _history_checks(scenario: Any, checks: Check | Iterable[Check] | None) -> tuple[Check, ...]:
    if checks is not None:
        return _each(checks)
    clients = any(hasattr(node, "next_operation") for node in scenario.nodes.values())
    return (linearizable,) if clients else ()


def _goal(search: Search, goal: Callable[[View], Any]) -> Callable[[int], Any]:
    return lambda state: True if goal(View(search, state)) else None


def _bounds(timers: Any, limits: Limits) -> str:
    if isinstance(timers, Mapping):
        times = ", ".join(f"{name!r} {_often(bound)}" for name, bound in timers.items())
        text = f"timer limits per node: {times}, others once" if times else _each_timer(1)
    else:
        text = _each_timer(timers)
    duplicates = "unlimited" if limits.duplicates is None else limits.duplicates
    return (
        f"{text}; crashes: {limits.crashes}; power losses: {limits.power_losses}; "
        f"duplicate messages: {duplicates}"
    )


def _each_timer(bound: Bound) -> str:
    return f"each timer may fire {_often(bound)} per node"


def _often(bound: Bound) -> str:
    return "any number of times" if bound is None else "once" if bound == 1 else f"{bound} times"


def _quiet(states: int) -> None:
    pass


class _Progress:
    """A counter of states."""

    def __init__(self, name: str) -> None:
        from tqdm import tqdm

        looks = {"unit": " states", "leave": False, "file": progress_stream()}
        self._bar = tqdm(desc=f"searching {name}", **looks)

    def __call__(self, states: int) -> None:
        self._bar.update(max(0, states - self._bar.n))

    def close(self) -> None:
        self._bar.close()
