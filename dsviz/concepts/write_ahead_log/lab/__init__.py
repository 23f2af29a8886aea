"""Lab 18 · A write-ahead log that keeps every transfer that it has acknowledged.

The learner writes the storage layer of the lesson's bank: the log with its checksums and group
commit, crash recovery, and checkpoints.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.write_ahead_log.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.write_ahead_log.lab._hints import HINTS
from dsviz.concepts.write_ahead_log.lab._properties import RULES
from dsviz.concepts.write_ahead_log.lab._search import SEARCHES
from dsviz.concepts.write_ahead_log.lab._situations import GRADED
from dsviz.concepts.write_ahead_log.lab._step_properties import STEP_RULES
from dsviz.concepts.write_ahead_log.lab._steps import CHECKS
from dsviz.grading.kit import read_questions, stepwise_lab
from dsviz.grading.lab import Questions

NUMBERS = Questions(
    "group commit in numbers",
    cell="numbers",
    variable="NUMBERS",
    items=read_questions(__file__),
)

LAB = replace(
    stepwise_lab(
        "18-write-ahead-log",
        "Logging and crash recovery",
        (*CHECKS, *GRADED),
        DEMO,
        BENCHMARK,
        searches=SEARCHES,
        hints=HINTS,
        rules=RULES | STEP_RULES,
        visible_seeds=(1, 2, 3),
    ),
    questions=(NUMBERS,),  # their name appears in saved results
)
