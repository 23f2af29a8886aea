"""The run that lab 02 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.checkpointing.lab._cluster import LATER, PERIOD, cluster
from dsviz.concepts.checkpointing.lab._steps import small_job
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, fault, holds, in_flight
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_stop = Narration(__file__)


def _power_loss(classes: Classes) -> Scenario:
    faults = (PowerLoss("op", 200), Restart("op", 215))
    made = small_job(classes, 1, 0)
    return replace(made, name="The finished operator", duration=290, faults=faults)


def _busy(classes: Classes) -> Scenario:
    return cluster(classes, 1, 240)


def _latencies(trace: Trace) -> list[float]:
    """Return how long each barrier took from its later log to the sink."""
    barriers = trace.select("deliver", node="sink", kind="barrier")
    return [event.time - PERIOD * event.data.n - max(LATER.values()) for event in barriers]


STOPS = (
    _stop("demo.sums", arrives("entries", src="b")),
    _stop("demo.alignment", holds("op", "cat 7")),
    _stop("demo.checkpoint", in_flight("barrier")),
    _stop("demo.power-loss", fault(PowerLoss)),
    _stop("demo.recovery", in_flight("fetch")),
    _stop("demo.exactly-once", arrives("barrier", n=2)),
)
DEMO = Demo(_power_loss, STOPS)
BENCHMARK = Benchmark(_busy, "checkpoint", latencies=_latencies)
