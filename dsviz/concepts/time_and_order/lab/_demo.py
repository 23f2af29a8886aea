"""The run that lab 21 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.time_and_order.lab._cluster import Script, busy_chat, reads
from dsviz.concepts.time_and_order.lab._scripts import FAST, QUESTION, REPLY
from dsviz.content._wording import Narration
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import answered, arrives
from dsviz.sim.faults import Loss
from dsviz.sim.scenario import Scenario

_stop = Narration(__file__)


def _lost_question(classes: Classes) -> Scenario:
    made = Script((QUESTION,), (*reads("b", 25), REPLY))(classes, 1, 0)
    faults = (FAST, Loss(1.0, "a", "c", 0, 30))
    return replace(made, name="The finished chat", duration=130, faults=faults)


def _calm(classes: Classes) -> Scenario:
    return busy_chat(classes, 1, 300)


STOPS = (
    _stop("demo.question", answered("Alice", "write")),
    _stop("demo.reply", answered("Bob", "write")),
    _stop("demo.buffered", arrives("post", src="b", dst="c")),
    _stop("demo.delivered", arrives("post", src="a", dst="c")),
)
DEMO = Demo(_lost_question, STOPS)
BENCHMARK = Benchmark(_calm, "write", "post")
