"""The faults of lab 19, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.log_based_storage.lab._cluster import cluster, crowded, quiet
from dsviz.concepts.log_based_storage.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, PowerLoss, Restart

_TEXT = feedback_text(__file__)

# Compactions begin at multiples of 30 ms after a start, and each situation with one of them.
RUNS = Setting(cluster, PROMISES, ("Store",), begin=150.0, spread=1)
RUSH = replace(RUNS, cluster=partial(cluster, rush=120))
QUIET = replace(RUNS, cluster=quiet)

CALM = Situation(*_TEXT.situation("calm"))
STARTS = situations(
    RUNS,
    "it starts again",
    2,
    CALM,
    Situation(
        *_TEXT.situation("store-restarts-after-compaction"),
        lambda at, later: [Crash("s", at + later), Restart("s", at + later + 5)],
        after=(12.5, 24.5),
    ),
    label="the index is rebuilt after a restart",
)
MERGES = situations(
    RUNS,
    "it may crash in a merge",
    1,
    Situation(
        *_TEXT.situation("store-crashes-during-compaction"),
        lambda at, later: [Crash("s", at + later), Restart("s", at + later + 5)],
        after=(1.5, 5.5, 8.5, 9.5, 10.5, 11.5),
    ),
    # The second fault strikes during the recovery from the first, or soon after it.
    label="compaction survives a crash",
)
CRASH_THEN_POWER = Situation(
    *_TEXT.situation("crash-then-power"),
    lambda at, later: [
        Crash("s", at + later),
        Restart("s", at + later + 1),
        PowerLoss("s", at + later // 25 * 25 + 14),
        Restart("s", at + later // 25 * 25 + 15),
    ],
    after=tuple(25 * change + ms for change in range(4) for ms in (1.5, 3.5)),
    setting=QUIET,
)
POWER = situations(
    RUNS,
    "it may lose its power",
    1,
    Situation(
        *_TEXT.situation("power-fails"),
        lambda at, later: [PowerLoss("s", at + later), Restart("s", at + later + 5)],
        after=(-21.5, -10.5, 5.5, 9.5, 10.5, 11.5, 12.5, 13.5),
    ),
    CRASH_THEN_POWER,
    label="writes survive a power loss",
)
FITS = situations(
    RUSH,
    "the disk is never too full",
    1,
    Situation(*_TEXT.situation("writes-outpace-compaction")),
    Situation(*_TEXT.situation("disk-full-of-live-keys"), setting=replace(RUNS, cluster=crowded)),
    Situation(
        *_TEXT.situation("repeated-compaction-crashes"),
        lambda at: [
            fault
            for begin in (0, 34, 68, 102, 136, 170)
            for fault in (Crash("s", at + begin + 2), Restart("s", at + begin + 4))
        ],
    ),
    label="the disk never overflows",
)

GRADED = (STARTS, MERGES, FITS, POWER)
HIDDEN = hidden(
    RUNS, "mishaps by chance, hidden seeds", 3, *GRADED, label="random faults, hidden seeds"
)
