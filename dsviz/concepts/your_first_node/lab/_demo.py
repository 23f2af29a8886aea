"""The run that lab 00 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.your_first_node.lab._cluster import shop
from dsviz.concepts.your_first_node.lab._situations import SALES
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, dropped, fault, in_flight
from dsviz.sim.faults import Cut, PowerLoss, Restart
from dsviz.sim.scenario import Scenario


def _one_sale(classes: Classes) -> Scenario:
    faults = (Cut("s1", "client", 14.5, 5), PowerLoss("s1", 30), Restart("s1", 42))
    return replace(shop((5,), 1, classes, 1, 0, 75), name="The finished shop", faults=faults)


def _sales(classes: Classes) -> Scenario:
    return shop(SALES, 3, classes, 1, 0, 20)


STOPS = (
    Stop(
        in_flight("add"),
        "Request",
        "The user has entered a sale of 5 dollars, and the client sends it to the server s1.",
        highlight=("client", "add"),
    ),
    Stop(
        dropped("added"),
        "Lost reply",
        "s1 has added the sale to its total and saved it on disk, but its reply is lost.",
        highlight=("s1", "added"),
    ),
    Stop(
        fault(PowerLoss),
        "Power failure",
        "s1 loses power. Everything in its memory is gone, and only its disk is left.",
        highlight=("s1",),
        delay=4,
    ),
    Stop(
        in_flight("add"),
        "Retry",
        "s1 has restarted and read its disk. The client still has no reply, so it tries again.",
        highlight=("client", "add", "s1"),
    ),
    Stop(
        answered("user", "sale"),
        "Counted once",
        "s1 recognized the retry and only repeated its reply. The total is still 5 dollars.",
        highlight=("user", "s1"),
    ),
)
DEMO = Demo(_one_sale, STOPS)
BENCHMARK = Benchmark(_sales, "sale")
