"""Lab C · A ticket shop that sells each seat, charges each card and sends each email once.

The learner writes the order service, the booking saga and the mailer.
"""

from __future__ import annotations

from dsviz.dives.ordering_service.lab._demo import BENCHMARK, DEMO
from dsviz.dives.ordering_service.lab._hints import HINTS
from dsviz.dives.ordering_service.lab._properties import RULES
from dsviz.dives.ordering_service.lab._search import SEARCHES
from dsviz.dives.ordering_service.lab._situations import GRADED, HIDDEN
from dsviz.dives.ordering_service.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "C-ordering-service",
    "A booking saga",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
