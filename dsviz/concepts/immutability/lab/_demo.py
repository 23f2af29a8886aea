"""The run that lab 01 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.immutability.lab._cluster import ScriptedReader, shopping
from dsviz.concepts.immutability.lab._steps import done, read
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives, in_flight
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _two_writers_and_a_slow_reader(classes: Classes) -> Scenario:
    made = shopping({"ann": {"milk": 20}, "bob": {"tea": 21}}, 180, classes, 1, 0)
    reader = ScriptedReader(script=(read(5), read(150, 1), done(165, 1)))
    return replace(made, name="The finished store", nodes={**made.nodes, "r1": reader})


def _appends(classes: Classes) -> Scenario:
    writes = {
        name: {f"{name}{i}": float(first + 60 * i) for i in range(10)}
        for name, first in (("ann", 20), ("bob", 21))
    }
    made = shopping(writes, 650, classes, 1, 0)
    return replace(made, nodes={name: node for name, node in made.nodes.items() if name != "r1"})


STOPS = (
    _stop("demo.snapshot", arrives("page", dst="r1")),
    _stop("demo.new-version", in_flight("published", dst="w1")),
    _stop("demo.conflict", in_flight("outdated")),
    _stop("demo.retry", answered("bob")),
    _stop("demo.slow-reader", arrives("page", dst="r1")),
    _stop("demo.clean-up", arrives("done", src="r1")),
)
DEMO = Demo(_two_writers_and_a_slow_reader, STOPS)
BENCHMARK = Benchmark(_appends, "write")
