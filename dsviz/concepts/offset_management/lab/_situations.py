"""The faults of lab 15, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.offset_management.lab._cluster import back_and_forth, cluster, new_log
from dsviz.concepts.offset_management.lab._properties import JUDGED
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Pause, Restart

_TEXT = feedback_text(__file__)

ALONE = Setting(partial(cluster, "Consumer", ("c1",)), JUDGED, ("Consumer",))
RUNS = Setting(partial(cluster, "Consumer", ("c1", "c2")), JUDGED, ("Consumer",))
MOVING = replace(RUNS, cluster=back_and_forth)

COUNTS = (
    Situation(*_TEXT.situation("nothing-goes-wrong")),
    Situation(
        *_TEXT.situation("consumer-crashes"), lambda at: [Crash("c1", at), Restart("c1", at + 10)]
    ),
    Situation(
        *_TEXT.situation("replies-to-polls-delayed"), lambda at: [Delay(35, "log", "c1", at, 60)]
    ),
    Situation(
        *_TEXT.situation("reply-from-before-crash-delayed"),
        # A slow record holds the committed offset back at this time.
        lambda at: [Delay(20, "log", "c1", 260, 20), Crash("c1", 280), Restart("c1", 282)],
    ),
)
SHARES = (
    Situation(*_TEXT.situation("partition-handed-over")),
    Situation(
        *_TEXT.situation("assignment-delayed"),
        lambda at: [
            Crash("c2", at),
            Restart("c2", at + 5),
            Crash("c1", at),
            Delay(35, "log", "c2", at, 60),
        ],
    ),
    Situation(
        *_TEXT.situation("old-assignment-delayed"),
        lambda at, late: [
            Crash("c2", at),
            Restart("c2", at + 5),
            Delay(late, "log", "c2", at + 5, 10),
            Crash("c2", at + 15),
            Restart("c2", at + 20),
        ],
        after=(40, 47, 54),
    ),
    Situation(
        *_TEXT.situation("consumer-pauses-and-another-takes-over"), lambda at: [Pause("c2", at, 90)]
    ),
    Situation(
        *_TEXT.situation("records-and-revoke-delayed"),
        lambda at, late: [Delay(late, "log", "c1", 50, 15)],
        after=(25, 350, 130),
        setting=MOVING,
    ),
)
REASSIGNED = Situation(
    *_TEXT.situation("reassigned"),
    lambda at: [
        Cut("log", "c2", at, 100),  # builds a backlog, so records are waiting when c2 pauses
        Pause("c2", at + 117, 170),
        Crash("c1", at + 232),
    ],
    setting=replace(RUNS, spread=1),
)
AFTER_RELEASE = Situation(
    *_TEXT.situation("after-release"),
    lambda at: [Delay(100, "log", "c1", 50, 5)],  # the last reply before the first revoke
)
REVOKE_AFTER_CRASH = Situation(
    *_TEXT.situation("revoke-after-crash"),
    lambda at: [Delay(20, "log", "c1", 60, 30), Crash("c1", 65), Restart("c1", 70)],
)
FROM_ZERO = Situation(*_TEXT.situation("from-zero"), setting=replace(ALONE, cluster=new_log))
GONE = Situation(
    *_TEXT.situation("gone"),
    lambda at: [
        *(Crash(name, at) for name in ("c1", "c2")),
        *(Restart(name, at + 115) for name in ("c1", "c2")),
    ],
)
FROM_LOG = ("records", "assigned", "revoke")
AIMED = Attack(
    Adversary(
        ("c1", "c2"),
        (
            Lose((*FROM_LOG, "commit", "released")),
            Late(FROM_LOG, (15, 40, 130)),
            Kill((2, 60)),
            Freeze((60,)),
        ),
        cases=18,
        until=250,
        reach=40,
    )
)

COUNTED = situations(ALONE, "the number is true", 2, *COUNTS, label="commits are safe")
SHARED = situations(
    RUNS,
    "the log changes hands",
    2,
    *SHARES,
    AIMED,
    REASSIGNED,
    AFTER_RELEASE,
    REVOKE_AFTER_CRASH,
    label="handovers are safe",
)
FOUND = situations(RUNS, "a lost offset", 1, GONE, FROM_ZERO, label="a missing offset is handled")
GRADED = (COUNTED, SHARED, FOUND)
HIDDEN = hidden(
    RUNS, "mishaps by chance, hidden seeds", 3, *GRADED, label="random faults, hidden seeds"
)
