"""The lab of deep dive B: replication and failover in a database of three servers."""

from __future__ import annotations

from dsviz.dives.replicated_database.lab._demo import BENCHMARK, DEMO
from dsviz.dives.replicated_database.lab._hints import HINTS
from dsviz.dives.replicated_database.lab._properties import RULES
from dsviz.dives.replicated_database.lab._search import SEARCHES
from dsviz.dives.replicated_database.lab._situations import FRESH, HIDDEN, SAFE
from dsviz.dives.replicated_database.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "B-replicated-database",
    "A database that survives the night",
    (*CHECKS, SAFE, FRESH, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
)
