"""The run that lab 04 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.concepts.quorum.lab._cluster import read
from dsviz.concepts.quorum.lab._situations import FINISHED
from dsviz.concepts.quorum.lab._steps import Run, write
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash, Cut, Delay
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)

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
    _stop("demo.phase-1", in_flight("fetch")),
    _stop("demo.phase-2", in_flight("store")),
    _stop("demo.written", answered("c1")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.read", arrives("value", src="r2", dst="k2")),
    _stop("demo.repaired", answered("c2")),
)
DEMO = Demo(lambda classes: _finished(FAULTS, classes), STOPS)
BENCHMARK = Benchmark(lambda classes: _finished(CALM, classes), "write", key_value=True)
