"""Chooses what a lab runs as real processes, and how much to slow it down."""

from __future__ import annotations

from dataclasses import replace
from typing import cast

from dsviz.errors import DsvizError, listed
from dsviz.grading._lab_data.recording import guide_of
from dsviz.grading.lab import Case, Classes, Lab
from dsviz.sim.faults import Crash, PowerLoss
from dsviz.sim.node import Client, Node
from dsviz.sim.scenario import Scenario

#: The labs' timeouts are a few dozen ms, which an ordinary hiccup of a laptop would exceed.
TIME_SCALE = 5.0
LONGEST_MS = 8_000  # of real time, for a lab whose timeouts are long already


def time_scale_for(scenario: Scenario) -> float:
    """Return how many real ms one of a scenario's should last."""
    return min(TIME_SCALE, round(LONGEST_MS / scenario.duration, 1))


def situations(lab: Lab, classes: Classes) -> dict[str, Case]:
    """Return the scripted runs of the visible checks by name, each with its properties."""
    found: dict[str, Case] = {}
    graded = (check for check in lab.checks if check.visible and check.points)
    for check in sorted(graded, key=lambda check: -check.points):
        for case in lab.cases(check, classes, hidden=False):
            if case.attack is None and case.name not in found:
                scenario = replace(case.scenario, checks=check.properties)
                found[case.name] = replace(case, scenario=scenario)
    return found


def situation(lab: Lab, classes: Classes, name: str | None = None) -> Case:
    """Return one of them: by default, the first in which a process is killed."""
    cases = situations(lab, classes)
    if name is None:
        return max(cases.values(), key=_kills)
    if name not in cases:
        raise DsvizError(f"there is no situation {name!r}; choose {listed(map(repr, cases))}")
    return cases[name]


def _kills(case: Case) -> bool:
    return any(isinstance(fault, Crash | PowerLoss) for fault in case.scenario.faults)


def servers(lab: Lab, classes: Classes) -> dict[str, Node]:
    """Return a lab's cluster without its clients."""
    nodes = cast(dict[str, Node], guide_of(lab).benchmark.scenario(classes).nodes)
    return {name: node for name, node in nodes.items() if not isinstance(node, Client)}
