"""Lab 05 · Each purchase is charged once, and has one entry in the ledger.

The learner writes the checkout service between a database and a payment provider, and the
customer's app, which retries a payment until it gets a response.
"""

from __future__ import annotations

from dsviz.concepts.idempotence.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.idempotence.lab._hints import HINTS
from dsviz.concepts.idempotence.lab._properties import RULES
from dsviz.concepts.idempotence.lab._search import SEARCHES
from dsviz.concepts.idempotence.lab._situations import GRADED, HIDDEN
from dsviz.concepts.idempotence.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "05-idempotence",
    "Charged once",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
    superseded=("charge", "send", "retry", "key", "timeout"),  # their runs have no database
    visible_seeds=(1, 2, 3),
)
