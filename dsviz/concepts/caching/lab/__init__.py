"""Lab 23 · A cache that neither stays stale nor stampedes.

The learner writes the app servers, the cache's leases, and a relay that delivers invalidations
from the database's outbox.
"""

from __future__ import annotations

from dsviz.concepts.caching.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.caching.lab._properties import RULES
from dsviz.concepts.caching.lab._search import SEARCHES
from dsviz.concepts.caching.lab._situations import GRADED, HIDDEN
from dsviz.concepts.caching.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "23-caching",
    "Fresh, without a stampede",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
    superseded=("read", "write"),  # their cache has no leases
)
