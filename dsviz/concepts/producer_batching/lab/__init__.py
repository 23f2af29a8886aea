"""Lab 13 · A batching producer.

The learner writes a producer that sends records in batches, and keeps its limits on time and
memory whatever the broker does.
"""

from __future__ import annotations

from dsviz.concepts.producer_batching.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.producer_batching.lab._search import SEARCHES
from dsviz.concepts.producer_batching.lab._situations import GRADED, HIDDEN, RULES
from dsviz.concepts.producer_batching.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "13-producer-batching",
    "A batching producer",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
    superseded=("flush",),  # it also times a flush, which rule 9 does not
)
