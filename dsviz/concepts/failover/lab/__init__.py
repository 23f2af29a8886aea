"""Lab 03 · Leases and fencing.

The learner writes a storage that fences former leaders, the monitors that grant votes, and a
server that leads while it holds a majority of them.
"""

from __future__ import annotations

from dsviz.concepts.failover.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.failover.lab._hints import HINTS
from dsviz.concepts.failover.lab._properties import RULES
from dsviz.concepts.failover.lab._search import SEARCHES
from dsviz.concepts.failover.lab._situations import AGAIN, HARMLESS, HIDDEN, ONE, SURVIVES
from dsviz.concepts.failover.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "03-failover",
    "Leases and fencing",
    (*CHECKS, HARMLESS, ONE, AGAIN, SURVIVES, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
    visible_seeds=(1, 2, 3),
)
