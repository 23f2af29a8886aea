"""Lab 08 · Logs that agree.

The learner writes a replica that leads and follows. A given controller chooses the leader.
"""

from __future__ import annotations

from dsviz.concepts.leader_follower_replication.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.leader_follower_replication.lab._properties import RULES
from dsviz.concepts.leader_follower_replication.lab._search import SEARCHES
from dsviz.concepts.leader_follower_replication.lab._situations import AGREES, HIDDEN, STAYS
from dsviz.concepts.leader_follower_replication.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "08-leader-follower-replication",
    "Logs that agree",
    (*CHECKS, STAYS, AGREES, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    rules=RULES,
    searches=SEARCHES,
    # These prescribe what each message holds, which the rules leave to the finished replica.
    superseded=("send", "store"),
    visible_seeds=(1, 2, 3),
)
