"""Lab 22 · A multiversion store that is serializable.

The learner writes snapshot reads, validation at commit, and a commit that is durable and can be
repeated. The clients belong to the grader.
"""

from __future__ import annotations

from dsviz.concepts.transactions.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.transactions.lab._properties import RULES
from dsviz.concepts.transactions.lab._search import SEARCHES
from dsviz.concepts.transactions.lab._situations import GRADED, HIDDEN
from dsviz.concepts.transactions.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "22-transactions",
    "A serializable store",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
)
