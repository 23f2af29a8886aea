"""The run that lab 08 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from dsviz.concepts.leader_follower_replication.lab._steps import FAILOVER, Elections, small
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, fault, holds, in_flight
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _without_reader(classes: Classes, writes: Sequence[float], elections: Elections) -> Scenario:
    made = small(writes, elections, classes, 1, 0)
    return replace(made, nodes={name: one for name, one in made.nodes.items() if name != "reader"})


def _failover(classes: Classes) -> Scenario:
    made = _without_reader(classes, (20, 42, 95), FAILOVER)
    faults = (Cut("a", "b", 40, 12), Cut("a", "c", 40, 12), Crash("a", 52), Restart("a", 112))
    return replace(made, name="The finished cluster", faults=faults)


def _writes(classes: Classes) -> Scenario:
    return _without_reader(classes, range(20, 520, 10), ())


STOPS = (
    _stop("demo.replication", in_flight("entries", entries=bool)),
    _stop("demo.acknowledged", answered("app", "write")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.new-leader", holds("b", "w3")),
    _stop("demo.logs-agree", holds("a", "w3")),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write")
