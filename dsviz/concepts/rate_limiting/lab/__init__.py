"""Lab 24 · Three gateways keep one rate limit through a partition.

The learner writes the gateway, which refills a token bucket at its share of the limit, and the
coordinator, which leases those shares to the gateways that have traffic.
"""

from __future__ import annotations

from dsviz.concepts.rate_limiting.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.rate_limiting.lab._properties import RULES
from dsviz.concepts.rate_limiting.lab._search import SEARCHES
from dsviz.concepts.rate_limiting.lab._situations import GRADED, HIDDEN
from dsviz.concepts.rate_limiting.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "24-rate-limiting",
    "One limit through a partition",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
)
