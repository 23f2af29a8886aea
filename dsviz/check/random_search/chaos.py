"""Fault schedules made by chance: what goes wrong, where and when, for a seed.

A schedule is data and a pure function of (schedule, scenario, seed). Fault number *i* draws from
a random stream of its own, so asking for one more fault changes none of the others, and no draw
is shared with the run that the faults are injected into.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import MISSING, dataclass, fields
from numbers import Integral
from random import Random
from typing import Any

from dsviz.errors import DsvizError, listed
from dsviz.sim.faults import FAULTS, Crash, DiskFailure, Fault, Partition, PowerLoss, Restart
from dsviz.sim.node import Client
from dsviz.sim.scenario import Scenario

__all__ = ["EVERYTHING", "USUAL", "Schedule"]

#: What every protocol for an asynchronous network has to survive when it syncs its disk: nothing
#: lies, nothing is broken for good, and no clock is trusted.
USUAL = tuple(
    name
    for name in (
        "Crash", "PowerLoss", "Pause", "Slow", "Partition", "Cut", "Loss", "Duplicate", "Reorder",
        "Delay", "DiskStall",
    )
    if name in FAULTS
)  # fmt: skip

#: All faults there are. A restart is no fault of its own here: it follows each crash. Bit rot
#: strikes a file, and which files there are only the system's own schedule can know.
EVERYTHING = tuple(name for name in FAULTS if name not in ("Restart", "BitRot"))


#: Faults after which a node has to be started again.
_STOPPING = ("Crash", "PowerLoss", "DiskFailure")


@dataclass(frozen=True)
class Schedule:
    """Makes a list of faults for a scenario and a seed: ``Schedule()(scenario, seed)``.

    - `kinds`: fault classes or their names; each fault is one of them, equally likely.
    - `count`: (fewest, most) faults, or one number; a restart belongs to its crash and is not
      counted.
    - `nodes`: whom they may hit (default: every node that is not a client). Links are those
      between these nodes.
    - `since`: the share of the run after which the first fault may begin, `until` the share at
      which all of them are over: the rest is calm, so a system has time to recover.
    - `longest`: the longest duration of a fault, as a share of the run.
    - `torn`: half of the power losses leave single sectors of what was not synced.
    - `files`: beginnings of the names of files; a failing disk fails to sync those of one of them.
    - `recovery`: how many ms a node needs after a restart. Half of them are then interrupted
      by a second fault that stops the node, and it is started once more.

    Raises DsvizError for an unknown kind or node, and for shares that are out of order.
    """

    kinds: tuple[str, ...] = USUAL
    count: tuple[int, int] = (1, 4)
    nodes: tuple[str, ...] | None = None
    since: float = 0.0
    until: float = 0.7
    longest: float = 0.3
    torn: bool = False
    files: tuple[str, ...] = ("",)
    recovery: float = 0.0

    def __post_init__(self) -> None:
        kinds = (self.kinds,) if isinstance(self.kinds, str | type | Fault) else self.kinds
        object.__setattr__(self, "kinds", tuple(getattr(one, "__name__", one) for one in kinds))
        if isinstance(self.count, Integral):
            object.__setattr__(self, "count", (self.count, self.count))
        unknown = set(self.kinds) - set(EVERYTHING)
        if unknown or not self.kinds:
            raise DsvizError(
                f"kinds={tuple(self.kinds)!r}: choose among the faults {listed(EVERYTHING)}"
                + ("; a restart follows every crash" if "Restart" in unknown else "")
            )
        low, high = self.count
        if not 0 <= low <= high:
            raise DsvizError(f"count={self.count!r} must be (minimum, maximum), each 0 or more")
        if not 0 <= self.since < self.until <= 1 or not 0 < self.longest <= 1:
            raise DsvizError(
                f"since={self.since:g}, until={self.until:g}, longest={self.longest:g}: these are "
                "fractions of the run; use 0 <= since < until <= 1 and 0 < longest <= 1"
            )

    def __call__(self, scenario: Scenario, seed: int) -> tuple[Fault, ...]:
        """Return the faults for this seed, in order of time."""
        names = self._targets(scenario)
        low, high = self.count
        how_many = low + int(Random(f"{seed}/chaos/count").random() * (high - low + 1))
        made: list[Fault] = []
        for number in range(how_many):
            draw = _Draw(Random(f"{seed}/chaos/{number}").random, scenario.duration, self, names)
            made += draw.fault()
        return tuple(sorted(made, key=lambda fault: fault.at))

    def _targets(self, scenario: Scenario) -> tuple[str, ...]:
        if self.nodes is None:
            nodes = scenario.nodes.items()
            return tuple(name for name, node in nodes if not isinstance(node, Client))
        names = tuple(self.nodes)
        if isinstance(self.nodes, str) and not set(names) <= set(scenario.nodes):
            names = (self.nodes,)  # one name, unless each letter is a node, as in "abc"
        unknown = set(names) - set(scenario.nodes)
        if unknown:
            raise DsvizError(
                f"nodes: there is no {listed(unknown)}; the nodes are {listed(scenario.nodes)}"
            )
        return names


class _Draw:
    """The draws that make one fault."""

    def __init__(
        self,
        random: Callable[[], float],
        length: float,
        plan: Schedule,
        names: Sequence[str],
    ) -> None:
        self.random, self.length, self.plan, self.names = random, length, plan, names

    def fault(self) -> list[Fault]:
        """Return one fault, with the restarts that belong to it, and what interrupts them."""
        kinds = [kind for kind in self.plan.kinds if self._possible(kind)]
        if not kinds:
            return []
        kind = FAULTS[self.pick(kinds)]
        begin, last = self.plan.since * self.length, self.plan.until * self.length
        at = self.time(begin, last)
        lasts = self.time(0.01 * self.length, self.plan.longest * self.length)
        ends = min(at + lasts, last)
        if kind.__name__ not in _STOPPING:
            return [kind(**self._fields(kind, at, _grid(ends - at, self.length)))]
        hit = self.some(len(self.names)) if kind is PowerLoss else (self.pick(self.names),)
        made = self._stop(kind, hit, at, _grid(ends, self.length))
        in_time = ends + 2 * self.plan.recovery <= last
        if self.plan.recovery and in_time and self.random() < 0.5:
            made = self._interrupted(made, hit, _grid(ends, self.length))
        return made

    def _stop(
        self, kind: type[Fault], hit: tuple[str, ...], at: float, again: float
    ) -> list[Fault]:
        """Return the faults that stop these nodes, and start them again."""
        restarts = [Restart(name, again) for name in hit]
        if kind is Crash:
            return [*(Crash(name, at) for name in hit), *restarts]
        if kind is PowerLoss:
            torn = self.plan.torn and self.random() < 0.5
            return [PowerLoss(hit, at, torn), *restarts]
        # Who takes a failed sync seriously stops.
        lasts = None if self.random() < 0.5 else again - at
        file = self.pick(self.plan.files)
        return [*(DiskFailure(name, at, lasts, file) for name in hit), *restarts]

    def _interrupted(self, made: list[Fault], hit: tuple[str, ...], start: float) -> list[Fault]:
        """Return the same faults with a second stop during the recovery that begins at `start`."""
        kind = FAULTS[self.pick([name for name in self.plan.kinds if name in _STOPPING])]
        # A disk that fails does so from the first moment on: all may be over in one handler.
        at = start if kind is DiskFailure else self.time(start, start + self.plan.recovery)
        second = self._stop(kind, hit, at, _grid(start + 2 * self.plan.recovery, self.length))
        return [*second, *made] if kind is DiskFailure else [*made, *second]

    def _possible(self, kind: str) -> bool:
        """Whether there are enough nodes for it: a link has two ends, a partition two sides."""
        return len(self.names) >= (2 if FAULTS[kind].hits_links else 1)

    def _fields(self, kind: type[Fault], at: float, lasts: float) -> dict[str, Any]:
        """Return a value for each field of a fault that is known by its name."""
        given: dict[str, Any] = {}
        names = {item.name for item in fields(kind)}  # type: ignore[arg-type]
        if {"src", "dst"} <= names:
            given["src"], given["dst"] = self.link()
        if kind is Partition:
            given["a"], given["b"] = self.sides()
        for item in fields(kind):  # type: ignore[arg-type]
            if item.name in given:
                continue
            make = self._MAKERS.get(item.name)
            if item.name == "at":
                given["at"] = at
            elif item.name == "duration":
                given["duration"] = lasts
            elif make is not None:
                given[item.name] = make(self)
            elif item.default is MISSING and item.default_factory is MISSING:
                raise DsvizError(
                    f"kinds: {kind.__name__} needs {item.name!r}, which a Schedule cannot choose; "
                    "write a function (scenario, seed) -> faults instead"
                )
        return given

    # Choices: each one a draw ------------------------------------------------------------------

    def pick(self, options: Sequence[Any]) -> Any:
        """Return one of the options."""
        return options[int(self.random() * len(options))]

    def some(self, most: int) -> tuple[str, ...]:
        """Return between 1 and `most` of the nodes."""
        left, chosen = list(self.names), []
        for _ in range(1 + int(self.random() * most)):
            chosen.append(left.pop(int(self.random() * len(left))))
        return tuple(chosen)

    def link(self) -> tuple[str, str]:
        """Return a sender and a receiver."""
        src = self.pick(self.names)
        return src, self.pick([name for name in self.names if name != src])

    def sides(self) -> tuple[tuple[str, ...], tuple[str, ...]]:
        """Return the sides of a partition: half the time from everybody, clients included."""
        a = self.some(len(self.names) - 1)
        alone = self.random() < 0.5
        return a, () if alone else tuple(name for name in self.names if name not in a)

    def time(self, low: float, high: float) -> float:
        """Return a time in ms with three or four digits, not more: it will be read."""
        return _grid(low + (high - low) * self.random(), self.length)

    def share(self) -> float:
        return self.pick((0.05, 0.2, 0.5))

    def delay(self) -> float:
        return self.time(0.002 * self.length, 0.1 * self.length)

    _MAKERS = {  # noqa: RUF012
        "node": lambda self: self.pick(self.names),
        "targets": lambda self: self.some(len(self.names)),
        "p": share,
        "ms": delay,
        "factor": lambda self: self.pick((2.0, 5.0, 20.0)),
        "ppm": lambda self: self.pick((-100_000.0, -1_000.0, 1_000.0, 100_000.0)),
    }


def _grid(ms: float, length: float) -> float:
    """Return `ms` on a grid of about a ten-thousandth of the run, at most 1 ms wide."""
    step = 1.0
    while step * 2_000 > length and step > 0.001:
        step /= 10
    return round(round(ms / step) * step, 6)
