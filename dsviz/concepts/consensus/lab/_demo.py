"""The run that lab 11 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, fault, in_flight, shows
from dsviz.sim.faults import Crash
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario


def _failover(classes: Classes) -> Scenario:
    operations = (
        Op("write", "log", "a", "s1", 72),
        Op("write", "log", "b", "s2", 215),
        Op("read", "log", to="s2", at=240),
    )
    nodes = {"client": Client(operations=operations), **dict.fromkeys(SERVERS, classes["Raft"]())}
    return Scenario("The finished cluster", nodes, 270, Network(2.0), (Crash("s1", 110),))


def _writes(classes: Classes) -> Scenario:
    writes = tuple(Op("write", "log", f"w{i}", "s1", 80 + 10 * i) for i in range(50))
    nodes = {"client": Client(operations=writes), **dict.fromkeys(SERVERS, classes["Raft"]())}
    return Scenario("50 writes", nodes, 620, Network(2.0))


STOPS = (
    Stop(
        in_flight("request_vote", src="s1"),
        "Election",
        "The timer of s1 expires first, so s1 becomes a candidate and asks for votes.",
        highlight=("s1", "request_vote"),
    ),
    Stop(
        shows("s1", state="leader"),
        "Leader",
        "With a second vote, s1 has a majority and becomes the leader of term 1.",
        highlight=("s1",),
        delay=0.5,
    ),
    Stop(
        in_flight("append_entries", entries=bool),
        "Replication",
        "The client writes a. The leader appends it to its log and sends it to the followers.",
        highlight=("append_entries", ("s1", 1)),
    ),
    Stop(
        answered("client", "write"),
        "Committed",
        "A majority has stored a, so the leader has committed it and acknowledged the write.",
        highlight=("client", "a"),
    ),
    Stop(
        fault(Crash),
        "Crash",
        "The leader crashes. Without its heartbeats, the followers' election timers run down.",
        delay=30,
    ),
    Stop(
        shows("s2", state="leader"),
        "New leader",
        "s2 wins the election for term 2. Its log already has the acknowledged write.",
        highlight=("s2", ("s2", 1)),
        delay=0.5,
    ),
    Stop(
        answered("client", "read"),
        "Nothing lost",
        "The client has written b to the new leader, and its read returns both a and b.",
        highlight=("client", "a", "b"),
    ),
)
DEMO = Demo(_failover, STOPS, heartbeats=True)
BENCHMARK = Benchmark(_writes, "write")
