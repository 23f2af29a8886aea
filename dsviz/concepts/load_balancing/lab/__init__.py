"""Lab 06 · A resilient load balancer.

The learner writes how a balancer chooses a server, when it ejects one, and when it retries.
"""

from __future__ import annotations

from dsviz.concepts.load_balancing.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.load_balancing.lab._properties import RULES
from dsviz.concepts.load_balancing.lab._search import SEARCHES
from dsviz.concepts.load_balancing.lab._situations import GRADED, HIDDEN
from dsviz.concepts.load_balancing.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "06-load-balancing",
    "A resilient load balancer",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
    visible_seeds=(1, 2, 3),
)
