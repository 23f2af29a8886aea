"""Lab 01 · A store that never changes.

The learner writes the store, which keeps versions of a list and deletes those that are no longer
needed, and the writer, which appends to the list without losing or duplicating an item.
"""

from __future__ import annotations

from dsviz.concepts.immutability.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.immutability.lab._hints import HINTS
from dsviz.concepts.immutability.lab._properties import RULES
from dsviz.concepts.immutability.lab._search import SEARCHES
from dsviz.concepts.immutability.lab._situations import GRADED, HIDDEN
from dsviz.concepts.immutability.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "01-immutability",
    "A store that never changes",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
    visible_seeds=(1, 2, 3),
)
