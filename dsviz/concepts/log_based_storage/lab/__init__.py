"""Lab 19 · Crash-safe compaction.

The learner writes a store that appends to segments, compacts them, and recovers from a crash.
"""

from __future__ import annotations

from dsviz.concepts.log_based_storage.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.log_based_storage.lab._properties import RULES
from dsviz.concepts.log_based_storage.lab._search import SEARCHES
from dsviz.concepts.log_based_storage.lab._situations import GRADED, HIDDEN
from dsviz.concepts.log_based_storage.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "19-log-based-storage",
    "Crash-safe compaction",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
