"""The run that capstone C opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.dives.ordering_service.lab._cluster import cluster
from dsviz.dives.ordering_service.lab._steps import shop
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives
from dsviz.sim.scenario import Scenario


def _two_orders(classes: Classes) -> Scenario:
    return replace(shop(classes, 1, 0, {1: 8, 2: 11}, 210), name="The finished shop")


def _sale(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    Stop(
        answered("buyers", value="o2"),
        "Held",
        "Orders o1 and o2 arrived at different services, and hold seats 1 and 2.",
        highlight=("store",),
    ),
    Stop(
        arrives("mail", order="o2"),
        "Confirmed",
        "o2 is paid and confirmed, and its buyer has an email. The provider is silent about o1.",
        highlight=("psp", "post"),
        delay=0.5,
    ),
    Stop(
        arrives("refund"),
        "Compensated",
        "The hold of o1 has expired. The saga has released it, and now refunds the charge.",
        highlight=("cashier", "psp"),
        delay=0.5,
    ),
    Stop(
        arrives("mail", order="o1"),
        "Finished",
        "The refund is recorded as an event, and the buyer of o1 has an email without a seat.",
        highlight=("store", "post"),
        delay=0.5,
    ),
)
DEMO = Demo(_two_orders, STOPS)
BENCHMARK = Benchmark(_sale, "order", "order")
