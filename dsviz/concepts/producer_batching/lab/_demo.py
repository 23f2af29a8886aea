"""The run that lab 13 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.producer_batching.lab._cluster import cluster, few_records
from dsviz.grading.kit import (
    Benchmark,
    Demo,
)
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, arrives, in_flight, sent
from dsviz.sim.faults import Cut
from dsviz.sim.scenario import Scenario


def _lost_batch(classes: Classes) -> Scenario:
    made = few_records(classes, 1, 0, (10, 12, 14, 16, 30, 36))
    return replace(
        made, name="The finished producer", duration=115, faults=(Cut("p", "b", 45, 10),)
    )


def _records(classes: Classes) -> Scenario:
    return cluster(classes, 1, 300)


STOPS = (
    Stop(
        15.0,
        "Accumulate",
        "Each call of send() returns at once. Its record waits in the accumulator.",
    ),
    Stop(
        in_flight("produce"),
        "Full",
        "The fourth record fills the batch, so it leaves as one request.",
        highlight=("p", "produce"),
    ),
    Stop(
        sent("produce", seq=1),
        "Linger",
        "w5 has waited for 20 ms, so its batch leaves half empty. The network loses it.",
        delay=2,
    ),
    Stop(
        in_flight("produce", seq=1),
        "Retry",
        "After 40 ms without a reply, the producer sends the same batch with the same number.",
        highlight=("p", "produce"),
    ),
    Stop(
        arrives("ack", seq=1),
        "Acknowledged",
        "The log has every record once and in order. Only now does the application get “ok”.",
    ),
)
DEMO = Demo(_lost_batch, STOPS)
BENCHMARK = Benchmark(_records, "write", "record")
