"""Lab 17 · A transaction coordinator.

The learner writes the coordinator of transactions over two partitions, and the partitions.
"""

from __future__ import annotations

from dsviz.concepts.exactly_once.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.exactly_once.lab._properties import RULES
from dsviz.concepts.exactly_once.lab._search import SEARCHES
from dsviz.concepts.exactly_once.lab._situations import GRADED, HIDDEN
from dsviz.concepts.exactly_once.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "17-exactly-once",
    "A transaction coordinator",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    choices=read_questions(__file__, "choices"),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
