"""The run that the capstone opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.dives.your_own_etcd.lab._clients import Session
from dsviz.dives.your_own_etcd.lab._cluster import bursts, store
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario


def _catch_up_and_fail_over(classes: Classes) -> Scenario:
    operations = (
        Op("cas", "lock", (None, "ann"), at=80),
        *(Op("put", "x", value, at=125) for value in range(1, 6)),
        Op("get", "lock", to="s2", at=360),
    )
    scenario = store("The finished store", classes, {"c1": Session(operations=operations)}, 390, 3)
    return scenario.branch(Crash("s2", 120), Restart("s2", 195), Crash("s1", 250))


def _load(classes: Classes) -> Scenario:
    return bursts(classes, 1, 0).up_to(240)


STOPS = (
    Stop(
        answered("c1", "cas"),
        "Applied",
        "The client c1 takes a lock. The leader, s1, has committed the request and applied it.",
        highlight=("c1", "s1"),
    ),
    Stop(
        answered("c1", "put", value=5),
        "Compacted",
        "While s2 is down, the others take snapshots and discard the start of their logs.",
        highlight=("s1", "s3"),
    ),
    Stop(
        in_flight("install_snapshot"),
        "Snapshot",
        "s2 is back, but it needs an entry that is gone. The leader sends it a snapshot instead.",
        highlight=("s2", "install_snapshot"),
    ),
    Stop(
        arrives("install_snapshot"),
        "Caught up",
        "s2 now has the same data as the leader, without having seen any of the puts.",
        highlight=("s2",),
        delay=3,
    ),
    Stop(fault(Crash), "Crash", "The leader crashes, and s2 will be elected.", delay=20),
    Stop(
        answered("c1", "get"),
        "Nothing lost",
        "The new leader answers from the data that it received: the lock is still taken.",
        highlight=("c1", "s2"),
    ),
)
DEMO = Demo(_catch_up_and_fail_over, STOPS)
BENCHMARK = Benchmark(_load, "put", key_value=True)
