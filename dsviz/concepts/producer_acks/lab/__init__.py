"""Lab 12 · In-sync replicas.

The learner writes the leader's side of a broker, the controller's decisions, and how the producer
reports the outcome of a send.
"""

from __future__ import annotations

from dsviz.concepts.producer_acks.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.producer_acks.lab._properties import RULES
from dsviz.concepts.producer_acks.lab._search import SEARCHES
from dsviz.concepts.producer_acks.lab._situations import GOES_ON, HIDDEN, KEPT, ONCE, SAFE
from dsviz.concepts.producer_acks.lab._step_properties import STEP_RULES
from dsviz.concepts.producer_acks.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "12-producer-acks",
    "In-sync replicas",
    (*CHECKS, KEPT, ONCE, SAFE, GOES_ON, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES | STEP_RULES,
    searches=SEARCHES,
)
