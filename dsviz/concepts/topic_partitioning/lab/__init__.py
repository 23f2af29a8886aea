"""Lab 14 · Order that survives growth.

The learner writes a producer that chooses each record's partition, and a consumer that preserves
per-key order while the topic grows from three partitions to four and then five.
"""

from __future__ import annotations

from dsviz.concepts.topic_partitioning.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.topic_partitioning.lab._hints import HINTS
from dsviz.concepts.topic_partitioning.lab._properties import RULES
from dsviz.concepts.topic_partitioning.lab._search import SEARCHES
from dsviz.concepts.topic_partitioning.lab._situations import GRADED, HIDDEN
from dsviz.concepts.topic_partitioning.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "14-topic-partitioning",
    "Order that survives growth",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
    superseded=("partition",),  # it expects the given hash
    hints=HINTS,
    _terms=(("what=mark", "a barrier"),),  # saved notebooks compare with that value, so it stays
)
