"""Lab 16 · A group coordinator.

The learner writes a consumer, a sticky assignor, and the coordinator that hands partitions over.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.consumer_groups.lab._checks import GRADED
from dsviz.concepts.consumer_groups.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.consumer_groups.lab._properties import RULES
from dsviz.concepts.consumer_groups.lab._search import SEARCHES
from dsviz.concepts.consumer_groups.lab._step_properties import STEP_RULES
from dsviz.concepts.consumer_groups.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab
from dsviz.grading.lab import Questions

NUMBERS = Questions(
    "partition-seconds",
    cell="numbers",
    variable="NUMBERS",
    items=read_questions(__file__),
)

LAB = replace(
    stepwise_lab(
        "16-consumer-groups",
        "A group coordinator",
        (*CHECKS, *GRADED),
        DEMO,
        BENCHMARK,
        searches=SEARCHES,
        rules=RULES | STEP_RULES,
        visible_seeds=(1, 2, 3),
    ),
    questions=(NUMBERS,),  # saved results know them by this name
)
