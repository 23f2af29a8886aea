"""The faults of lab 01, and its graded checks."""

from __future__ import annotations

from functools import partial

from dsviz.concepts.immutability.lab import _invariants as invariants
from dsviz.concepts.immutability.lab._cluster import (
    BEFORE_UNDO,
    SPREAD,
    Appends,
    browsing,
    cluster,
    undone,
)
from dsviz.concepts.immutability.lab._properties import PROMISES, some_write_succeeds
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Delay, Duplicate, Pause, Reorder, Restart

_TEXT = feedback_text(__file__)

CLASSES = ("Store", "Writer")
KINDS = ("read", "page", "publish", "published", "outdated")

RUNS = Setting(cluster, PROMISES, CLASSES, {"Writer": Appends})
TRUTHFUL = (no_errors, invariants.replies_are_true)
UNDONE = Setting(
    undone,
    (*TRUTHFUL, some_write_succeeds),
    CLASSES,
    {"Writer": Appends},
    begin=BEFORE_UNDO,
    spread=SPREAD,
)

CALM = Situation(*_TEXT.situation("calm"))
LEASES = tuple(
    Situation(
        f"leases start and end at random (readers: {readers})",
        "",
        setting=Setting(partial(browsing, readers), TRUTHFUL, ("Store",)),
    )
    for readers in (1, 2)
)
AIMED = Attack(
    Adversary(
        ("w1", "w2"),
        (
            Late(ms=(15, 60, 230)),
            Repeat(KINDS),
            Freeze((60, 230)),
            Kill((5,)),
        ),
        cases=20,
        since=50,
        until=150,
        reach=40,
        waives=("goes on",),  # a write may wait behind one whose reply is still on its way
    )
)

WHOLE = situations(
    RUNS,
    "nothing appended is lost",
    3,
    CALM,
    Situation(
        *_TEXT.situation("replies-arrive-out-of-order"),
        lambda at, later: [
            Duplicate(1.0, "w1", "store", at + later, 250),
            Reorder(60, "store", "w1", at + later, 250),
        ],
        after=(0, 12, 24),
    ),
    Situation(
        *_TEXT.situation("crash-before-publish"),
        lambda at, later: [Crash("w1", at + later), Restart("w1", at + later + 40)],
        after=(0, 3, 6, 9),
    ),
    AIMED,
    label="no lost updates",
)
KEPT = situations(RUNS, "kept as long as needed", 1, CALM, *LEASES, label="garbage collection")
BACK = situations(
    UNDONE,
    "a version is more than its content",
    1,
    Situation(
        *_TEXT.situation("list-changes-back"),
        lambda at, later: [
            Pause("w2", at - 70, 170),
            Delay(90, "store", "w1", at - 60 + later, 45),
        ],
        after=(0, 15),
    ),
    label="the ABA problem",
)
GRADED = (WHOLE, BACK, KEPT)
HIDDEN = hidden(RUNS, "mishaps by chance, hidden seeds", 3, *GRADED, label="random faults (hidden)")
