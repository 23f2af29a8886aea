"""The faults of lab 07, and the graded checks that are made of them."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.eventual_consistency.lab._cluster import SITES, cluster, crowded
from dsviz.concepts.eventual_consistency.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.sim.faults import Delay, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, PROMISES, ("Cart",))
CROWDED = replace(RUNS, cluster=crowded)

CALM = Situation(*_TEXT.situation("calm"))
CROWD = Situation(_TEXT.name("crowd"), "", setting=CROWDED)


MERGES = situations(
    RUNS,
    "carts merge",
    3,
    CALM,
    Situation(
        *_TEXT.situation("replica-partitioned"), lambda at: [Partition(("c",), ("a", "b"), at, 170)]
    ),
    Situation(
        *_TEXT.situation("stale-state-arrives-late"),
        lambda at: [Delay(70, "a", "b", at, 60), Delay(45, "b", "c", at + 20, 90)],
    ),
    Situation(
        *_TEXT.situation("indirect-gossip"), lambda at: [Partition(("a",), ("c",), at - 100, 250)]
    ),
    CROWD,
)
LASTS = situations(
    RUNS,
    "a site loses power",
    2,
    Situation(
        *_TEXT.situation("replica-loses-power-and-restarts"),
        lambda at, later: [PowerLoss("a", at + later), Restart("a", at + later + 15)],
        after=tuple(range(0, 60, 12)),
    ),
    Situation(
        *_TEXT.situation("all-replicas-lose-power"),
        lambda at, later: [
            PowerLoss(SITES, at + later),
            *(Restart(site, at + later + 15) for site in SITES),
        ],
        after=(0, 24, 48),
    ),
    label="a replica loses power",
)
GRADED = (MERGES, LASTS)
HIDDEN = hidden(
    RUNS, "mishaps by chance, hidden seeds", 3, *GRADED, label="random faults, hidden seeds"
)
