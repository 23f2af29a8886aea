"""The run that lab 00 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.your_first_node.lab._cluster import shop
from dsviz.concepts.your_first_node.lab._situations import SALES
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, dropped, fault, in_flight
from dsviz.sim.faults import Cut, PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _one_sale(classes: Classes) -> Scenario:
    faults = (Cut("s1", "client", 14.5, 5), PowerLoss("s1", 30), Restart("s1", 42))
    return replace(shop((5,), 1, classes, 1, 0, 75), name="The finished shop", faults=faults)


def _sales(classes: Classes) -> Scenario:
    return shop(SALES, 3, classes, 1, 0, 20)


STOPS = (
    _stop("demo.request", in_flight("add")),
    _stop("demo.lost-reply", dropped("added")),
    _stop("demo.power-failure", fault(PowerLoss)),
    _stop("demo.retry", in_flight("add")),
    _stop("demo.counted-once", answered("user", "sale")),
)
DEMO = Demo(_one_sale, STOPS)
BENCHMARK = Benchmark(_sales, "sale")
