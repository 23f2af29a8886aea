"""Lab 10 · A read model that survives crashes and rebuilds.

The learner writes an order service with an outbox, and a read model that counts loyalty points.
"""

from __future__ import annotations

from dsviz.concepts.cqrs.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.cqrs.lab._hints import HINTS
from dsviz.concepts.cqrs.lab._properties import RULES
from dsviz.concepts.cqrs.lab._search import SEARCHES
from dsviz.concepts.cqrs.lab._situations import GRADED, HIDDEN
from dsviz.concepts.cqrs.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "10-cqrs",
    "A read model that survives crashes and rebuilds",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
    superseded=("once",),  # it expects a restart to empty the table, which step 8 saves
)
