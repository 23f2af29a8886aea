"""The run that lab 08 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from dsviz.concepts.leader_follower_replication.lab._steps import FAILOVER, Elections, small
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, fault, holds, in_flight
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.sim.scenario import Scenario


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
    Stop(
        in_flight("entries", entries=bool),
        "Replication",
        "The leader, a, has appended the write w1 to its log, and sends it to the followers.",
        highlight=("a", "entries"),
    ),
    Stop(
        answered("app", "write"),
        "Acknowledged",
        "A follower has confirmed w1, so it is on two disks, and the leader has replied ok.",
        highlight=("app", "w1"),
    ),
    Stop(
        fault(Crash),
        "Crash",
        "The leader crashes. Its messages with w2 were lost, so w2 was never acknowledged.",
        highlight=("a", "w2"),
        delay=1,
    ),
    Stop(
        holds("b", "w3"),
        "New leader",
        "The controller has promoted c, in epoch 2. It has written w3 where a still has w2.",
        highlight=("c", "w3"),
        delay=0.5,
    ),
    Stop(
        holds("a", "w3"),
        "Logs agree",
        "The former leader is back as a follower. It has replaced w2 with w3, and the app never "
        "gets a reply for w2.",
        highlight=("a", "w3"),
        delay=1.5,
    ),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write")
