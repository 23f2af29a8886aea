"""Lab 09 · An event-sourced bank.

The learner writes a handler that decides commands, and a mailer that sends one email per event.
"""

from __future__ import annotations

from dsviz.concepts.event_sourcing.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.event_sourcing.lab._properties import RULES
from dsviz.concepts.event_sourcing.lab._search import SEARCHES
from dsviz.concepts.event_sourcing.lab._situations import GRADED, HIDDEN
from dsviz.concepts.event_sourcing.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "09-event-sourcing",
    "An event-sourced bank",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
