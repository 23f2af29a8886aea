"""Lab 02 · Barrier alignment.

The learner writes an operator that adds up two logs, aligns their barriers, and announces each
checkpoint only when it will survive a power loss.
"""

from __future__ import annotations

from dsviz.concepts.checkpointing.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.checkpointing.lab._hints import HINTS
from dsviz.concepts.checkpointing.lab._properties import RULES
from dsviz.concepts.checkpointing.lab._search import SEARCHES
from dsviz.concepts.checkpointing.lab._situations import DARK, EXACT, HIDDEN, LATE
from dsviz.concepts.checkpointing.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "02-checkpointing",
    "Barrier alignment",
    (*CHECKS, EXACT, DARK, LATE, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
    superseded=("add", "wait", "align"),  # their runs have no coordinator
    visible_seeds=(1, 2, 3),
)
