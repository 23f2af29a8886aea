"""The run that lab 12 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.producer_acks.lab._steps import small
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault, in_flight
from dsviz.sim.faults import Crash
from dsviz.sim.scenario import Scenario


def _failover(classes: Classes) -> Scenario:
    made = small((10, 45), 230, classes, asks="")
    return replace(made, name="The finished partition", faults=(Crash("b1", 55),))


def _writes(classes: Classes) -> Scenario:
    return small(range(10, 510, 10), 540, classes, asks="")


STOPS = (
    Stop(
        in_flight("records", records=bool),
        "Replication",
        "The leader, b1, has appended the record w1, and sends it to the followers that fetch it.",
        highlight=("b1", "records"),
    ),
    Stop(
        answered("app", "write"),
        "Committed",
        "The whole ISR has w1, so the high watermark has passed it, and the app has its ok.",
        highlight=("app", "w1"),
    ),
    Stop(
        fault(Crash),
        "Crash",
        "The leader crashes with the only copy of w2, which it has not acknowledged.",
        highlight=("b1", "w2"),
        delay=1,
    ),
    Stop(
        arrives("role", epoch=2, dst="b2"),
        "New leader",
        "The heartbeats of b1 have stopped. The controller has removed it from the ISR, so b2 "
        "leads in epoch 2.",
        highlight=("ctl", "b2"),
        delay=0.5,
    ),
    Stop(
        answered("app", "write", value="w2"),
        "Retried",
        "The producer has sent w2 again, to b2. Both members of the new ISR have it, so it is "
        "acknowledged.",
        highlight=("app", "w2"),
    ),
)
DEMO = Demo(_failover, STOPS)
BENCHMARK = Benchmark(_writes, "write", "record")
