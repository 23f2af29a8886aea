"""The names and steps of lab 20 in notebooks of version 1."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from dsviz.concepts.database_sharding.lab._cluster import shuttle
from dsviz.concepts.database_sharding.lab._situations import (
    EARLY_REPORT,
    GOES_ON,
    HANDOVER,
    HANDS_OVER,
    LOST_ACK,
    MORE_SHARDS,
    RUNS,
    SLOW_COPIES,
    STALE_FREEZE,
    places,
)
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, situations
from dsviz.grading.lab import Case, Classes
from dsviz.withdrawn._old_messages import Renamed
from dsviz.withdrawn._version1 import Version1

WRITTEN = {"Placement": "placement", "Shard": "shard", "Mover": "mover"}

VERSION1 = Version1(
    cells=WRITTEN,
    classes={"Rebalancer": "Mover"},
    rules={number: number for number in range(1, 10)},
    steps=(
        places("places", 0, MORE_SHARDS, label="keys are placed", step="placement"),
        situations(
            RUNS,
            "it hands over",
            0,
            *HANDS_OVER,
            label="the handover is safe",
            step="shard",
            needs=("Shard",),
        ),
        situations(
            RUNS,
            "it arrives",
            0,
            *GOES_ON,
            label="the mover recovers",
            step="mover",
            needs=("Shard", "Rebalancer"),
        ),
    ),
    messages=(Renamed("have", "ack", {"upto": "count"}),),
    spared=(STALE_FREEZE.name, LOST_ACK.name, EARLY_REPORT.name),
)


# Released names that no check uses.
class WhileItShuttles(Attack):
    """An attack on the cluster whose bucket moves back and forth."""

    def cases(self, setting: Setting, classes: Classes, seed: int) -> Iterator[Case]:
        return super().cases(replace(setting, cluster=shuttle), classes, seed)


AIMED = WhileItShuttles(
    Adversary(
        ("s1", "s2", "mv"),
        (
            Lose(),
            Late(HANDOVER, (30, 150, 400)),
            Repeat(HANDOVER),
            Kill((2, 40), power=True),
            Freeze((70,)),
        ),
        cases=12,
        since=125,
        reach=60,
    ),
    (SLOW_COPIES,),
)
