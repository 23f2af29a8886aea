"""The check of each step of lab 22. Its first situation is the one that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.transactions.lab import _situations as runs
from dsviz.concepts.transactions.lab._properties import aborts_have_a_reason
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Situation, step
from dsviz.grading.lab import Check

# A transaction without its writes is read-only, and only a later step lets all of those commit.
_ABORTS = relies_on("write")(partial(aborts_have_a_reason))
_RUNS = replace(
    runs.RUNS,
    promises=tuple(_ABORTS if one is aborts_have_a_reason else one for one in runs.RUNS.promises),
)


def _step(id: str, written: str, *situations: Situation) -> Check:
    return step(id, _RUNS, {"Store": written}, *situations)


CHECKS = (
    _step("install", "VersionedStore", runs.COMMIT, runs.ABANDONED),
    _step("snapshot", "SnapshotStore", runs.READ_SKEW, runs.OLD_SNAPSHOT, runs.ABANDONED),
    _step("own", "OwnWritesStore", runs.OWN_WRITE, runs.OWN_RANGE, runs.OLD_SNAPSHOT),
    _step("validate", "ValidatingStore", *runs.CONFLICTS, runs.ABANDONED),
    _step("phantoms", "RangeStore", *runs.RANGES, *runs.CONFLICTS),
    _step(
        "readers", "SerializableStore", runs.REPORT, *runs.READER_IN_A_CYCLE, *runs.RANGES,
        *runs.CONFLICTS, runs.RANDOM,
    ),
    _step(
        "durable", "DurableStore", runs.POWER_FAILS, runs.TWO_OUTAGES, *runs.during_a_commit(False)
    ),
    _step("repeat", "Store", *runs.REPEATS, *runs.during_a_commit(True), runs.ABANDONED),
)  # fmt: skip
