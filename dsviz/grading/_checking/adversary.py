"""An adversary that aims faults at what a submission does, not at fixed times.

A run is a pure function of its faults. So the adversary watches one run, picks an event such as
"s2 replies to s1", and runs again with a fault at exactly that moment. It can then aim a second
fault at the recovery from the first. The result is a list of ordinary faults, which can be shrunk
and replayed like any other.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from random import Random
from typing import NamedTuple, Protocol

from dsviz.check.explorer.model import INSTANT
from dsviz.grading.lab import Case
from dsviz.sim.faults import (
    Crash,
    Delay,
    Duplicate,
    Fault,
    Loss,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

FOLLOW_UP = 6  # a follow-up fault aims at one of this many next events of the node that was hit

#: Returns the scenario with these faults, long enough for a last fault that is over at this time.
Rebuild = Callable[[tuple[Fault, ...], float], Scenario]


class Target(NamedTuple):
    """Something that a node did: it sent a message to `dst`, or else wrote to its disk."""

    time: float
    node: str
    dst: str | None
    kind: str  # of the message, or the name of the file


class Move(Protocol):
    """One kind of fault that can be aimed at an event."""

    def fits(self, target: Target, victims: Collection[str]) -> bool:
        """Whether this move can be aimed at the target."""

    def faults(self, target: Target, random: Random) -> list[Fault]:
        """Return the faults that hit the target."""


@dataclass(frozen=True)
class _OnMessage:
    """A move against one message from or to a victim. `kinds` limits which; default all."""

    kinds: tuple[str, ...] = ()

    def fits(self, target: Target, victims: Collection[str]) -> bool:
        return (
            target.dst is not None
            and (target.node in victims or target.dst in victims)
            and (not self.kinds or target.kind in self.kinds)
        )


@dataclass(frozen=True)
class Lose(_OnMessage):
    """One message is lost."""

    def faults(self, target: Target, random: Random) -> list[Fault]:
        return [Loss(1.0, target.node, target.dst, target.time, INSTANT)]


@dataclass(frozen=True)
class Repeat(_OnMessage):
    """One message arrives twice."""

    def faults(self, target: Target, random: Random) -> list[Fault]:
        return [Duplicate(1.0, target.node, target.dst, target.time, INSTANT)]


@dataclass(frozen=True)
class Late(_OnMessage):
    """One message arrives late, by one of `ms`. Include delays that outlast a term or a lease."""

    ms: tuple[float, ...] = (40, 120, 350)

    def faults(self, target: Target, random: Random) -> list[Fault]:
        return [Delay(random.choice(self.ms), target.node, target.dst, target.time, INSTANT)]


@dataclass(frozen=True)
class _OnNode:
    """A move against a victim just after it acts, for one of `ms`. `nodes` limits the victims."""

    ms: tuple[float, ...] = (5, 60)
    nodes: tuple[str, ...] = ()

    def fits(self, target: Target, victims: Collection[str]) -> bool:
        return target.node in (self.nodes or victims)


@dataclass(frozen=True)
class Kill(_OnNode):
    """The node crashes, or with `power` loses its unsynced writes too, and restarts."""

    power: bool = False
    torn: bool = False

    def faults(self, target: Target, random: Random) -> list[Fault]:
        at, node = target.time + INSTANT, target.node
        stop = PowerLoss(node, at, self.torn) if self.power else Crash(node, at)
        return [stop, Restart(node, at + random.choice(self.ms))]


@dataclass(frozen=True)
class Freeze(_OnNode):
    """The node is paused."""

    def faults(self, target: Target, random: Random) -> list[Fault]:
        return [Pause(target.node, target.time + INSTANT, random.choice(self.ms))]


@dataclass(frozen=True)
class Isolate(_OnNode):
    """The node is cut off from the nodes `among`, by default from all."""

    among: tuple[str, ...] = ()

    def faults(self, target: Target, random: Random) -> list[Fault]:
        others = tuple(name for name in self.among if name != target.node)
        return [Partition(target.node, others, target.time + INSTANT, random.choice(self.ms))]


@dataclass(frozen=True)
class Adversary:
    """Makes `cases` runs, each with up to `depth` faults aimed at events of the `victims`.

    The first fault of each run goes through all pairs of a move and a kind of event in turn, so
    that a rare message is hit as often as a heartbeat. It aims at events from `since` to `until`
    ms. Each further fault aims at the `reach` ms after the previous one. `waives` names
    verdicts that do not count in these runs: deadlines that correct code can miss by bad luck.
    """

    victims: tuple[str, ...]
    moves: tuple[Move, ...]
    cases: int = 24
    depth: int = 2
    since: float = 0.0
    until: float = 300.0
    reach: float = 200.0
    waives: tuple[str, ...] = ()

    def upon(self, starts: Sequence[Case], rebuild: Rebuild | None = None) -> Iterator[Case]:
        """Yield the runs, which add faults to each of `starts` in turn.

        Without `rebuild` the scenario keeps its duration, which must leave time to recover.
        """
        for number in range(self.cases):
            start = starts[number % len(starts)]
            build = rebuild or partial(_with_faults, start.scenario)
            attack = partial(self._attack, start.seed, number, build)
            name = f"aimed faults, starting from “{start.name}”"
            yield replace(start, name=name, advice="", attack=attack, waived=self.waives)

    def _attack(
        self, seed: int, number: int, rebuild: Rebuild, trace: Trace, step: int
    ) -> Scenario | None:
        """Return the scenario of `trace` with one more fault, or None when the attack is over."""
        if step >= self.depth:
            return None
        random = Random(f"{seed}/adversary/{number}/{step}")
        faults = tuple(trace.faults)
        if step == 0:
            groups = self._groups(trace, _targets(trace, self.since, self.until))
            Random(f"{seed}/adversary").shuffle(groups)
            group = groups[number % len(groups)] if groups else None
        else:
            groups = self._groups(trace, self._aftermath(trace, faults[-1], random))
            group = random.choice(groups) if groups else None
        if group is None:
            return None
        move, targets = group
        faults += tuple(move.faults(random.choice(targets), random))
        return rebuild(faults, max(map(_over, faults)))

    def _aftermath(self, trace: Trace, last: Fault, random: Random) -> list[Target]:
        """Return what follows a fault. Half the time only how the node that it hit goes on."""
        targets = _targets(trace, last.at, _over(last) + self.reach)
        own = [target for target in targets if target.node in last.nodes][:FOLLOW_UP]
        return own if own and random.random() < 0.5 else targets

    def _groups(self, trace: Trace, targets: list[Target]) -> list[tuple[Move, list[Target]]]:
        """Return the targets by move, kind of event, and the roles of the nodes involved."""
        groups: dict[tuple[int, str, str, str], list[Target]] = {}
        for target in targets:
            kind = target.kind if target.dst else "disk"
            roles = trace.nodes[target.node], trace.nodes.get(target.dst or "", "")
            for place, move in enumerate(self.moves):
                if move.fits(target, self.victims):
                    groups.setdefault((place, kind, *roles), []).append(target)
        return [(self.moves[key[0]], groups[key]) for key in sorted(groups)]


def _targets(trace: Trace, since: float, until: float) -> list[Target]:
    """Return the messages that arrived and the disk writes of a period, in order."""
    found = []
    for time, _, what, node, peer, data, info, _ in trace.rows:
        if what == "deliver" and peer != node:
            found.append(Target(info, peer, node, data.kind))
        elif what == "write":
            found.append(Target(time, node, None, str(data)))
    within = (target for target in found if since <= target.time <= until)
    return sorted(within, key=lambda target: target.time)


def _over(fault: Fault) -> float:
    """Return when a fault stops mattering: for a delay, when the delayed message arrives."""
    return (fault.ends or fault.at) + (fault.ms if isinstance(fault, Delay) else 0)


def _with_faults(scenario: Scenario, faults: tuple[Fault, ...], over: float) -> Scenario:
    return replace(scenario, faults=faults)
