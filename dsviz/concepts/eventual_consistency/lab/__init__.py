"""Lab 07 · A cart that merges.

The learner writes a replica of a shopping cart: an OR-set with session tokens that survives a
power loss.
"""

from __future__ import annotations

from dsviz.concepts.eventual_consistency.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.eventual_consistency.lab._properties import RULES
from dsviz.concepts.eventual_consistency.lab._search import SEARCHES
from dsviz.concepts.eventual_consistency.lab._situations import GRADED, HIDDEN
from dsviz.concepts.eventual_consistency.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "07-eventual-consistency",
    "A cart that merges",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
    visible_seeds=(1, 2, 3),
)
