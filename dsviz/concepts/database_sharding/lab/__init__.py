"""Lab 20 · Live resharding.

The learner writes a placement function, a shard that hands over a bucket, and the rebalancer that
drives the move. The map and the routers are given.
"""

from __future__ import annotations

from dsviz.concepts.database_sharding.lab import _invariants as invariants
from dsviz.concepts.database_sharding.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.database_sharding.lab._hints import silence
from dsviz.concepts.database_sharding.lab._properties import RULES
from dsviz.concepts.database_sharding.lab._search import SEARCHES
from dsviz.concepts.database_sharding.lab._situations import GRADED, HIDDEN
from dsviz.concepts.database_sharding.lab._steps import CHECKS
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import read_questions, stepwise_lab
from dsviz.grading.lab import Hint

_TEXT = feedback_text(__file__)

LAB = stepwise_lab(
    "20-database-sharding",
    "Live resharding",
    (*CHECKS, *GRADED, HIDDEN),
    DEMO,
    BENCHMARK,
    numbers=read_questions(__file__),
    hints=(
        Hint("late freeze", _TEXT.hint("freeze-epoch"), invariants.late_freeze),
        Hint("silence", _TEXT.hint("rebalancer-silence"), silence),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
    searches=SEARCHES,
)
