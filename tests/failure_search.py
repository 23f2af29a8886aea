"""Finds a situation that a wrong answer fails and a right one does not, made as small as it gets.

Faults are drawn by chance until there is one; then they are made few and short. What comes out is
the text of a `Situation`, to be pasted into the lab. `tests/find.py` is the command.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from dsviz.check.random_search.chaos import USUAL, Schedule
from dsviz.check.random_search.reduce import smaller
from dsviz.check.verdict import Verdict
from dsviz.grading.kit.declare import Setting
from dsviz.grading.lab import Classes
from dsviz.grading.run import bounded
from dsviz.sim.faults import Fault
from dsviz.sim.node import Client

SHRINK_RUNS = 400
SEEDS = range(1, 21)  # at which a situation is tried again, to see whether it lives by luck


@dataclass(frozen=True)
class Found:
    """A situation that tells a wrong answer from a right one."""

    faults: tuple[Fault, ...]  # their times count from the moment at which it begins
    sentence: str  # what is wrong there
    sure: int  # how many of `SEEDS` refuse the wrong answer

    def __str__(self) -> str:
        lines = "".join(f"        {_source(fault)},\n" for fault in self.faults)
        return f'Situation(\n    "…",\n    "…?",\n    lambda at: [\n{lines}    ],\n)'


def _source(fault: Fault) -> str:
    later = f"at + {fault.at:g}" if fault.at else "at"
    return repr(fault).replace(f"at={fault.at:g}", f"at={later}", 1).replace("'", '"')


@dataclass(frozen=True)
class Search:
    """Looks for runs that `wrong` fails and `right` survives."""

    setting: Setting
    wrong: Classes
    right: Classes

    def tells(self, seed: int, faults: Sequence[Fault]) -> bool:
        """Whether a run tells the wrong answer from the right one."""
        if broken(self.setting, self.right, seed, faults) is not None:
            return False
        return broken(self.setting, self.wrong, seed, faults) is not None

    def fewest(self, seed: int, faults: tuple[Fault, ...]) -> tuple[Fault, ...]:
        """Return the fewest and shortest of these faults that still tell."""
        calm = self.setting.cluster(self.right, seed, self.setting.begin)
        last = max(fault.ends or fault.at for fault in faults)
        # Without clients: the setting makes their work anew for each run.
        nodes = {n: node for n, node in calm.nodes.items() if not isinstance(node, Client)}
        case = replace(calm, nodes=nodes, faults=faults, duration=last + 1)
        found = smaller(case, lambda one: self.tells(seed, one.faults), SHRINK_RUNS)
        few: tuple[Fault, ...] = found.scenario.faults
        return few

    def pasted(self, few: tuple[Fault, ...], begin: float) -> Found | None:
        """Return the situation that begins then, if it still tells at some seeds."""
        faults = tuple(dict.fromkeys(_from(fault, begin) for fault in few))
        at = {n: tuple(_from(one, -self.setting.moment(n)) for one in faults) for n in SEEDS}
        sure = [n for n in SEEDS if self.tells(n, at[n])]
        verdict = broken(self.setting, self.wrong, sure[0], at[sure[0]]) if sure else None
        return None if verdict is None else Found(faults, verdict.sentence, len(sure))


def find(
    setting: Setting,
    wrong: Classes,
    right: Classes,
    tries: int = 3000,
    kinds: Sequence[str] = USUAL,
) -> Found | None:
    """Return a situation that `wrong` fails and `right` survives; None after so many tries."""
    search = Search(setting, wrong, right)
    nodes = setting.cluster(right, 0, setting.begin).nodes.items()
    written = tuple(name for name, node in nodes if type(node).__name__ in setting.classes)
    storm = Schedule(tuple(kinds), (1, 4), written, since=0.15, until=0.8, longest=0.5)
    for seed in range(1, tries + 1):
        drawn = setting.drawn(storm, right, seed)
        if search.tells(seed, drawn):
            few = search.fewest(seed, drawn)
            first = min((fault.at for fault in few), default=0.0)  # it may fail without any fault
            # Its first fault strikes at once, or as long after the beginning as it did.
            found = search.pasted(few, first) or search.pasted(few, min(setting.begin, first))
            if found is not None:
                return found
    return None


def _from(fault: Fault, begin: float) -> Fault:
    """Return the fault with times that count from `begin`, in whole ms."""
    moved: dict[str, float] = {"at": round(fault.at - begin)}
    lasts = getattr(fault, "duration", None)
    if lasts:
        moved["duration"] = max(1, round(lasts))
    return replace(fault, **moved)  # type: ignore[type-var]


def broken(
    setting: Setting, classes: Classes, seed: int, faults: Sequence[Fault]
) -> Verdict | None:
    """Return the first promise that these classes break in a run, or None."""
    case = setting.case(classes, "search", seed, faults)
    trace, _ = bounded(case.scenario, case.seed)
    return next((found for judge in setting.promises if not (found := judge(trace)).ok), None)
