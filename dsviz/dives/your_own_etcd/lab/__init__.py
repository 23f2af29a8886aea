"""The capstone · Your own etcd: lab 11's Raft becomes a key-value store."""

from __future__ import annotations

from dsviz.dives.your_own_etcd.lab._demo import BENCHMARK, DEMO
from dsviz.dives.your_own_etcd.lab._hints import HINTS
from dsviz.dives.your_own_etcd.lab._properties import RULES
from dsviz.dives.your_own_etcd.lab._search import SEARCHES
from dsviz.dives.your_own_etcd.lab._situations import GRADED, HIDDEN
from dsviz.dives.your_own_etcd.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "F-your-own-etcd",
    "Your own etcd",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    starter={"Raft": "raft"},
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    hidden_seeds=tuple(range(100, 108)),
    hints=HINTS,
    rules=RULES,
    searches=SEARCHES,
)
