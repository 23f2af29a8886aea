"""Lab D · MiniFlink: checkpoints and two-phase commit for exactly-once results.

The learner writes the workers and the coordinator. The sources and the output topic are given.
"""

from __future__ import annotations

from dsviz.dives.stream_processor.lab._demo import BENCHMARK, DEMO
from dsviz.dives.stream_processor.lab._properties import RULES
from dsviz.dives.stream_processor.lab._search import SEARCHES
from dsviz.dives.stream_processor.lab._situations import GRADED, HIDDEN
from dsviz.dives.stream_processor.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab

LAB = stepwise_lab(
    "D-stream-processor",
    "MiniFlink",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
