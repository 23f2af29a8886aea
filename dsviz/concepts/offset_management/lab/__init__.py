"""Lab 15 · A parallel consumer.

The learner writes a consumer that processes records in parallel, commits only what is finished,
and hands its partition over to another consumer.
"""

from __future__ import annotations

from dsviz.concepts.offset_management.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.offset_management.lab._properties import RULES
from dsviz.concepts.offset_management.lab._search import SEARCHES
from dsviz.concepts.offset_management.lab._situations import GRADED, HIDDEN
from dsviz.concepts.offset_management.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "15-offset-management",
    "A parallel consumer",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
