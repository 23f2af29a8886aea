"""The run that lab 24 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.rate_limiting.lab._cluster import Flow, cluster
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import arrives, fault, shows
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _partition(classes: Classes) -> Scenario:
    made = cluster((Flow("g1", 8), Flow("g2", 205)), classes, 1, 0)
    faults = (Partition("g1", "coord", 180),)
    return replace(made, name="The finished limiter", duration=600, faults=faults)


def _steady(classes: Classes) -> Scenario:
    return cluster((Flow("g1"), Flow("g2")), classes, 1, 0)


STOPS = (
    _stop("demo.a-share", arrives("grant", dst="g1", share=40)),
    _stop("demo.partition", fault(Partition)),
    _stop("demo.g2-waits", arrives("grant", dst="g2", asked_at=250)),
    _stop("demo.lease-ends", shows("g1", share=10)),
    _stop("demo.handover", shows("g2", share=40)),
)
DEMO = Demo(_partition, STOPS)
BENCHMARK = Benchmark(_steady, "get", "request")
