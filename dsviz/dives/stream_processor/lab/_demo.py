"""The run that lab D opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import Narration
from dsviz.dives.stream_processor.lab._cluster import SOURCES, cluster, payments
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, fault, in_flight
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_stop = Narration(__file__)


def _worker_crashes(classes: Classes) -> Scenario:
    faults = (Crash("w2", 85), Restart("w2", 105))
    return replace(cluster(classes, 1, 0), name="The finished job", duration=260, faults=faults)


def _calm(classes: Classes) -> Scenario:
    return cluster(classes, 1, 100)


def _latencies(trace: Trace) -> list[float]:
    """Return the time from the arrival of each payment to the commit of its result."""
    arrived = {name: at for source in SOURCES for at, name, _ in payments(source, trace.seed)}
    writes = {one.data.tx: one.data.results for one in trace.select("deliver", kind="write")}
    return [
        commit.time - arrived[line[0]]
        for commit in trace.select("deliver", kind="commit")
        for line in writes.pop(commit.data.tx, ())
    ]


STOPS = (
    _stop("demo.trigger", in_flight("trigger")),
    _stop("demo.pre-commit", arrives("write", src="w2")),
    _stop("demo.commit", arrives("committed")),
    _stop("demo.crash", fault(Crash)),
    _stop("demo.restore", arrives("restore", epoch=2, dst="w2")),
    _stop("demo.exactly-once", arrives("committed")),
)
DEMO = Demo(_worker_crashes, STOPS)
BENCHMARK = Benchmark(_calm, "payment", latencies=_latencies)
