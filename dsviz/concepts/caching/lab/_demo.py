"""The run that lab 23 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.caching.lab._cluster import busy_shop, reads, shop, write
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _writer_crashes(classes: Classes) -> Scenario:
    made = shop(classes, [*reads((10, 16)), *reads((120,)), write(60)], 150)
    return replace(made, name="The finished cache", faults=(Crash("app2", 75),))


def _no_faults(classes: Classes) -> Scenario:
    return busy_shop(classes, 1, 300)


STOPS = (
    _stop("demo.lease", in_flight("miss")),
    _stop("demo.wait", in_flight("wait")),
    _stop("demo.hit", in_flight("hit")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.relay", arrives("delete")),
    _stop("demo.fresh", answered("users", result="$12")),
)
DEMO = Demo(_writer_crashes, STOPS)
BENCHMARK = Benchmark(_no_faults, "read")
