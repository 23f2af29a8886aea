"""Lab 21 · A chat whose timestamps and feeds respect causality.

The learner writes a chat server with a hybrid logical clock that survives a restart, and with
causal delivery that survives lost messages and power failures.
"""

from __future__ import annotations

from dsviz.concepts.time_and_order.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.time_and_order.lab._properties import RULES
from dsviz.concepts.time_and_order.lab._search import SEARCHES
from dsviz.concepts.time_and_order.lab._situations import GRADED, HIDDEN
from dsviz.concepts.time_and_order.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "21-time-and-order",
    "Time and order",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
)
