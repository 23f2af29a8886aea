"""The run that lab 04 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.concepts.quorum.lab._cluster import read
from dsviz.concepts.quorum.lab._situations import FINISHED
from dsviz.concepts.quorum.lab._steps import Run, write
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash, Cut, Delay
from dsviz.sim.scenario import Scenario

FAULTS = Run(
    "The finished store",
    115,
    {"c1": [write("w1", "k1", 0)], "c2": [read("k2", 60)]},
    (Cut("k1", "r3", at=12), Crash("r1", at=48), Delay(4.0, "r2", "k2")),
)
CALM = Run("writes", 400, {"c1": [write(f"w{i}", "k1", 60 * i) for i in range(1, 6)]})


def _finished(run: Run, classes: Classes) -> Scenario:
    return run.scenario({role: classes[name] for role, name in FINISHED.items()})


STOPS = (
    Stop(
        in_flight("fetch"),
        "Phase 1",
        "Client c1 writes w1 to the key x. Its coordinator, k1, first asks for the key's version.",
        highlight=("k1", "fetch"),
    ),
    Stop(
        in_flight("store"),
        "Phase 2",
        "k1 sends w1 with a higher version, the pair on the messages. The message to r3 is lost.",
        highlight=("k1", "store"),
    ),
    Stop(
        answered("c1"),
        "Written",
        "r1 and r2 have stored w1. Two of three are a majority, so k1 has answered c1.",
        highlight=("c1", "r1", "r2"),
    ),
    Stop(
        fault(Crash),
        "Crash",
        "r1 crashes. Of the replicas that are still up, only r2 has w1.",
        highlight=("r1", "r2"),
        delay=0.5,
    ),
    Stop(
        arrives("value", src="r2", dst="k2"),
        "Read",
        "c2 reads through k2, which hears from r3 and r2. It takes w1, with the higher version.",
        highlight=("k2", "r2", "r3"),
    ),
    Stop(
        answered("c2"),
        "Repaired",
        "k2 stored w1 on r3 before it answered c2, so every later read will find it.",
        highlight=("c2", "r2", "r3"),
    ),
)
DEMO = Demo(lambda classes: _finished(FAULTS, classes), STOPS)
BENCHMARK = Benchmark(lambda classes: _finished(CALM, classes), "write", key_value=True)
