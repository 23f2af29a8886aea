"""The lab of deep dive E: retries, lease reads, membership changes and replica placement."""

from __future__ import annotations

from dsviz.dives.sharded_store.lab._demo import BENCHMARK, DEMO
from dsviz.dives.sharded_store.lab._hints import HINTS
from dsviz.dives.sharded_store.lab._properties import RULES
from dsviz.dives.sharded_store.lab._search import SEARCHES
from dsviz.dives.sharded_store.lab._situations import GRADED, HIDDEN
from dsviz.dives.sharded_store.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "E-sharded-store",
    "A store that survives a region",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=HINTS,
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
    superseded=("read-index",),  # its reads may not use a lease yet
    hidden_seeds=tuple(range(100, 107)),
)
