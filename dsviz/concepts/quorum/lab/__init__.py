"""Lab 04 · A register that is linearizable although nodes crash and messages get lost.

The algorithm is that of Attiya, Bar-Noy and Dolev (1995), for several writers: a write asks a
majority for the newest version and stores a newer one at a majority; a read asks a majority and
stores what it found at a majority before it answers.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.quorum.lab._demo import BENCHMARK, DEMO
from dsviz.concepts.quorum.lab._properties import RULES
from dsviz.concepts.quorum.lab._search import SEARCHES
from dsviz.concepts.quorum.lab._situations import GRADED
from dsviz.concepts.quorum.lab._steps import CHECKS
from dsviz.grading.kit import pair, stepwise_lab
from dsviz.grading.lab import Questions

CHOICES = Questions(
    "choose (R, W)",
    cell="choices",
    variable="CHOICES",
    items=(
        pair(
            "quickest reads",
            (1, 5),
            "(R, W)",
            5,
            lambda r, w: (
                f"R = {r} and W = {w}: {r} + {w} is not more than 5, "
                "so the two sets may be disjoint"
                if r + w <= 5
                else f"R = {r} and W = {w} always overlap, but a read needs fewer than {r} replies"
            ),
        ),
        pair(
            "two replicas down",
            (3, 3),
            "(R, W)",
            5,
            lambda r, w: (
                f"R = {r} and W = {w}: {r} + {w} is not more than 5, "
                "so the two sets may be disjoint"
                if r + w <= 5
                else f"reads that need {r} of 5 replicas stop when two are down"
                if r > 3
                else f"writes that need {w} of 5 replicas stop when two are down"
            ),
        ),
    ),
)

LAB = replace(
    stepwise_lab(
        "04-quorum",
        "A register on a quorum",
        (*CHECKS, *GRADED),
        DEMO,
        BENCHMARK,
        searches=SEARCHES,
        rules=RULES,
    ),
    questions=(CHOICES,),  # saved grades have its name
    explain=None,  # a student may design other messages than the reference's
)
