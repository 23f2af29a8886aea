"""The lab of deep dive A: a broker of a replicated log that outlives its leader."""

from __future__ import annotations

from dsviz.dives.message_log.lab._demo import BENCHMARK, DEMO
from dsviz.dives.message_log.lab._properties import RULES
from dsviz.dives.message_log.lab._search import SEARCHES
from dsviz.dives.message_log.lab._situations import GRADED, HIDDEN
from dsviz.dives.message_log.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "A-message-log",
    "One log on three brokers",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
