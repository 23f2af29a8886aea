"""Lab 11 · Your own Raft: leader election, log replication, and serving clients."""

from __future__ import annotations

from dsviz.concepts.consensus.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.consensus.lab._properties import RULES
from dsviz.concepts.consensus.lab._search import SEARCHES
from dsviz.concepts.consensus.lab._situations import GRADED, HIDDEN
from dsviz.concepts.consensus.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "11-consensus",
    "Your own Raft",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
    superseded=("vote",),  # it expects a vote for any log
)
