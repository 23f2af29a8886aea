"""The faults of lab 20, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dsviz.concepts.database_sharding.lab._cluster import (
    BEGIN,
    SHUTTLES,
    SPREAD,
    LessonMover,
    asked,
    cluster,
    shuttle,
)
from dsviz.concepts.database_sharding.lab._properties import JUDGED
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import (
    Setting,
    Situation,
    hidden,
    situations,
)
from dsviz.grading.lab import Check
from dsviz.sim.faults import Crash, Cut, Delay, PowerLoss, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(
    cluster,
    JUDGED,
    ("Placement", "Shard", "Rebalancer"),
    {"Rebalancer": LessonMover},
    BEGIN,
    SPREAD,
)

STEPS_OF_A_MOVE = tuple(range(-16, 20, 4))  # ms: the bucket moves from 20 ms before the first fault

CALM = Situation(*_TEXT.situation("calm"))
HANDS_OVER = (
    CALM,
    Situation(*_TEXT.situation("router-stale-map"), lambda at: [Cut("map", "r2", at - 30)]),
    Situation(
        *_TEXT.situation("old-owner-misses-map"),
        lambda at, later: [
            Cut("map", "s1", at - 30, 150),
            Cut("map", "r2", at - 30, 150),
            Crash("s1", at + later),
            Restart("s1", at + later + 6),
        ],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(*_TEXT.situation("copy-slow"), lambda at: [Delay(30, "s1", "s2", at - 20, 60)]),
    Situation(
        *_TEXT.situation("outdated-map-arrives-late"),
        lambda at: [
            Delay(130, "map", "s1", at - 70, 60),
            Cut("map", "s1", at + 104, 120),
            Cut("map", "r2", at + 100, 120),
            Crash("r2", at + 100),  # it begins with the first map it ever had
            Restart("r2", at + 103),
        ],
    ),
    Situation(
        *_TEXT.situation("new-owner-loses-power"),
        lambda at, later: [PowerLoss("s2", at + later), Restart("s2", at + later + 6)],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(
        *_TEXT.situation("replies-lost"),
        lambda at: [Cut("s1", "r1", at - 60, 70), Cut("s1", "r2", at - 60, 70)],
    ),
)
GOES_ON = (
    Situation(
        *_TEXT.situation("rebalancer-crashes"),
        lambda at, later: [Crash("mv", at + later), Restart("mv", at + later + 30)],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(
        *_TEXT.situation("reports-reach-rebalancer-late"),
        lambda at, later: [Delay(340, "s1", "mv", at + later, 6)],
        after=(0, 4, 8),
    ),
    Situation(
        *_TEXT.situation("late-reports-and-partition"),
        lambda at: [Delay(100, "s1", "mv", at + 2, 105), Cut("s1", "s2", at + 8, 110)],
    ),
)


SLOW_COPIES = Situation(
    _TEXT.name("slow-copies"),
    "",
    lambda at: [Delay(10, *link, 100, SHUTTLES - 100) for link in (("s1", "s2"), ("s2", "s1"))],
)
SHUTTLING = replace(RUNS, cluster=shuttle)
STRAGGLERS = (
    Situation(
        *_TEXT.situation("stale-move-messages"),
        lambda at, later: [
            *SLOW_COPIES.faults(at),
            Delay(320, "mv", "s1", at + later, 20),
            Delay(320, "s1", "s2", at - 20, 10),
        ],
        after=(0, 20, 40),
        setting=SHUTTLING,
    ),
    Situation(
        *_TEXT.situation("stale-move-reports"),
        lambda at, later: [*SLOW_COPIES.faults(at), Delay(later, "s1", "mv", at + 20, 40)],
        after=(110, 160),
        setting=SHUTTLING,
    ),
    Situation(
        *_TEXT.situation("stale-move-reply"),
        lambda at: [Delay(340, "mv", "s1", at - 20, 10), Cut("mv", "map", at + 320, 50)],
        setting=SHUTTLING,
    ),
)
OVERTAKEN = Situation(
    *_TEXT.situation("overtaken"),
    lambda at: [Delay(80, "s1", "s2", at - 20, 16), Cut("map", "s2", at, 100)],
)
STALE_FREEZE = Situation(
    *_TEXT.situation("stale-freeze"),
    lambda at, later: [
        *SLOW_COPIES.faults(at),
        Delay(380, "mv", "s1", at + later, 20),
        Cut("s1", "mv", at + later + 380, 40),
    ],
    after=(0, 20),
    setting=SHUTTLING,
)
LOST_ACK = Situation(
    *_TEXT.situation("lost-ack"),
    lambda at: [
        Cut("s1", "mv", at - 20, 245),  # without a report, the owner is not frozen
        Cut("s2", "s1", at + 55, 45),
        Cut("s1", "s2", at + 95, 130),
    ],
)
EARLY_REPORT = Situation(
    *_TEXT.situation("early-report"),
    lambda at: [
        Delay(30, "s1", "mv", at - 20, 30),
        Crash("mv", at),
        Cut("map", "mv", at, 60),
        Restart("mv", at + 6),
    ],
)


def places(name: str, points: int, *chosen: Situation, **more: Any) -> Check:
    """Return a visible check of where keys belong."""
    setting = replace(RUNS, cluster=asked, classes=("Placement",))
    return situations(setting, name, points, *chosen, **more)


MORE_SHARDS = Situation(*_TEXT.situation("more-shards"))
KEYS = places("keys have their place", 1, MORE_SHARDS, label="placement is even and consistent")
SAFE = situations(
    RUNS,
    "nothing is lost on the way",
    3,
    *HANDS_OVER,
    OVERTAKEN,
    LOST_ACK,
    label="no write is lost",
)
DONE = situations(
    RUNS,
    "the bucket arrives",
    1,
    *GOES_ON,
    *STRAGGLERS,
    STALE_FREEZE,
    EARLY_REPORT,
    label="the move finishes",
)
GRADED = (KEYS, SAFE, DONE)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, *GRADED, label="random faults, hidden seeds"
)
