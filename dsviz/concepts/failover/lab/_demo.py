"""The run that lab 03 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.failover.lab._cluster import small
from dsviz.concepts.failover.lab._steps import cut_off
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault, in_flight
from dsviz.sim.faults import Delay, Partition
from dsviz.sim.scenario import Scenario


def _failover(classes: Classes) -> Scenario:
    faults = (cut_off(50), Delay(130, "s1", "storage", 125, 60))
    made = small((20, 130), (), classes, 1, 0)
    return replace(made, name="The finished cluster", faults=faults, duration=310)


def _writes(classes: Classes) -> Scenario:
    return small(range(22, 522, 10), (), classes, 1, 0)


STOPS = (
    Stop(
        in_flight("vote"),
        "Votes",
        "The monitors vote for s1 in epoch 1. Two of the three votes give it a lease of 150 ms.",
        highlight=("s1", "vote"),
    ),
    Stop(
        answered("app", "write"),
        "Acknowledged",
        "The leader, s1, has appended w1 to the storage's log, and has replied ok.",
        highlight=("app", "w1"),
    ),
    Stop(
        fault(Partition),
        "Cut off",
        "s1 can no longer reach the monitors, so it cannot renew its lease. Before the lease ends, "
        "it will send one more write, w2, which the network delays.",
        highlight=("s1",),
        delay=1,
    ),
    Stop(
        arrives("log", epoch=2),
        "New leader",
        "The votes for s1 have expired. s2 has won them in epoch 2, and has read the log.",
        highlight=("s2",),
        delay=0.5,
    ),
    Stop(
        in_flight("fenced"),
        "Fenced",
        "The delayed write from s1 has arrived. The storage refuses it, because it is from epoch "
        "1. The app has already retried w2 at s2.",
        highlight=("storage", "fenced"),
    ),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write")
