"""The names and steps of lab 07 in notebooks of version 1."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.concepts.eventual_consistency.lab._cluster import SITES
from dsviz.concepts.eventual_consistency.lab._situations import CALM, CROWD, CROWDED, RUNS, STATE
from dsviz.grading._checking.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, situations
from dsviz.grading.lab import Case, Classes
from dsviz.withdrawn._old_messages import Renamed
from dsviz.withdrawn._version1 import Version1

WRITTEN = {"Site": "site"}
VERSION1 = Version1(
    cells=WRITTEN,
    classes={"Cart": "Site"},
    rules={1: 1, 2: 3, 3: 4, 4: 3, 5: 3, 6: 4, 7: 5, 8: 6, 9: 2, 10: 7},
    steps=(situations(RUNS, "it merges", 0, CALM, CROWD, step="site", label="basic merging"),),
    messages=(
        Renamed("state", "state", {"marks": "added", "removed": "tombstones", "seen": "vector"}),
    ),
)


# Released names that no check uses.
class CrowdAttack(Attack):
    """An attack whose runs all have the crowded cart, whatever the setting of its check."""

    def cases(self, setting: Setting, classes: Classes, seed: int) -> Iterator[Case]:
        return super().cases(CROWDED, classes, seed)


AIMED = CrowdAttack(
    Adversary(
        SITES,
        (
            Lose(STATE),
            Late(STATE, (30, 110)),
            Repeat(STATE),
            Kill((3, 50), power=True),
            Isolate((60, 110), among=SITES),
        ),
        cases=9,
        since=20,
        until=150,
        reach=40,
    )
)
