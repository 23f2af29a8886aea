"""The run that lab 15 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.offset_management.lab._cluster import EVERY, cluster, records_of
from dsviz.concepts.offset_management.lab._steps import short_log
from dsviz.content._wording import Narration
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, in_flight
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_stop = Narration(__file__)


def _handover(classes: Classes) -> Scenario:
    return replace(
        short_log(classes, 1, 0, ("c1", "c2")), name="The finished consumers", duration=150
    )


def _alone(classes: Classes) -> Scenario:
    return cluster("Consumer", ("c1",), classes, 1, 300)


def _latencies(trace: Trace) -> list[float]:
    """Return how long each record took from its arrival in the log to the end of its work."""
    arrived = {offset: place * EVERY for place, (offset, _) in enumerate(records_of(trace))}
    return [
        event.time - arrived[event.data.offset] for event in trace.select("deliver", kind="done")
    ]


STOPS = (
    _stop("demo.in-parallel", in_flight("work", offset=12)),
    _stop("demo.safe-commit", in_flight("commit", sent_at=lambda ms: ms >= 60)),
    _stop("demo.revoke", in_flight("revoke")),
    _stop("demo.release", in_flight("released")),
    _stop("demo.handover", arrives("records", dst="c2")),
)
DEMO = Demo(_handover, STOPS)
BENCHMARK = Benchmark(_alone, "record", latencies=_latencies)
