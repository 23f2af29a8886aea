"""The run that lab 05 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.idempotence.lab._cluster import cluster
from dsviz.concepts.idempotence.lab._steps import shop
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario


def _crash_during_a_payment(classes: Classes) -> Scenario:
    made = shop(classes, 1, 0)
    nodes = {name: node for name, node in made.nodes.items() if name != "audit"}
    faults = (Crash("api1", 31),)
    return replace(made, name="The finished service", nodes=nodes, duration=100, faults=faults)


def _purchases(classes: Classes) -> Scenario:
    return cluster(classes, 1, 150)


STOPS = (
    Stop(
        in_flight("pay"),
        "Request",
        "The buyer has tapped Pay. The app sends the payment to api1, with an idempotency key.",
        highlight=("app", "pay"),
    ),
    Stop(
        in_flight("written"),
        "Started",
        "Before any money moves, api1 records the key and the amount in the database.",
        highlight=("db", "written"),
    ),
    Stop(
        fault(Crash),
        "Crash",
        "The provider has charged the card, but api1 crashes before it gets the receipt.",
        highlight=("api1", "psp", "charges"),
        delay=0.5,
    ),
    Stop(
        in_flight("conflict"),
        "Retry",
        "The app retries on api2, which finds the unfinished payment in the database.",
        highlight=("api2", "db", "conflict"),
    ),
    Stop(
        arrives("charged", dst="api2"),
        "Same key",
        "api2 calls the provider with the same key, and gets the receipt without a second charge.",
        highlight=("api2", "psp", "charges"),
    ),
    Stop(
        answered("buyer"),
        "Paid once",
        "The buyer has the receipt. There is one charge, and one entry in the ledger.",
        highlight=("buyer", "charges", "ledger"),
    ),
)
DEMO = Demo(_crash_during_a_payment, STOPS)
BENCHMARK = Benchmark(_purchases, "buy", "purchase")
