"""The faults of lab A, and its graded checks."""

from __future__ import annotations

from functools import partial

from dsviz.content._wording import feedback_text
from dsviz.dives.message_log import runs
from dsviz.dives.message_log.lab._cluster import BROKERS, cluster
from dsviz.dives.message_log.lab._properties import JUDGED
from dsviz.grading._checking.adversary import Adversary, Freeze, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Setting,
    Situation,
    hidden,
    situations,
)
from dsviz.grading.kit.game_day import game_day
from dsviz.sim.faults import Crash, Cut, Delay, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)

# Disks are written back at 100 and 200 ms: a power loss has to find something that is not.
RUNS = Setting(partial(cluster, "KafkaBroker"), JUDGED, ("KafkaBroker",), begin=152.0, spread=5)

CALM = Situation(*_TEXT.situation("calm"))
LEADING = (
    CALM,
    Situation(
        *_TEXT.situation("leader-crashes"),
        lambda at, later: [Crash("b1", at + later)],
        after=(0, 8),
    ),
    Situation(
        *_TEXT.situation("leader-cut-off-and-then-crashes"),
        lambda at: [Cut("b1", "b2", at, 60), Cut("b1", "b3", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        *_TEXT.situation("isolated-leader-crashes"),
        lambda at: [Cut("b1", "b2", at, 200), Cut("b1", "b3", at, 200), Crash("b1", at + 180)],
    ),
)
# In these, no follower has to truncate its log.
LEADING_ALONE = (
    Situation(
        _TEXT.name("slow-fetches-and-failover"),
        _TEXT.hint("only-leader-appends"),
        lambda at: [Delay(10, "b2", "b1", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        *_TEXT.situation("follower-crashes-and-restarts"),
        lambda at: [Crash("b3", at), Restart("b3", at + 110)],
    ),
    Situation(
        *_TEXT.situation("only-follower-behind-stays-up"),
        lambda at: [
            Cut("b1", "b2", at, 60),
            Crash("b1", at + 60),
            Crash("b3", at + 60),
            Restart("b3", at + 80),
        ],
    ),
)
FOLLOWING = (
    Situation(
        *_TEXT.situation("successor-behind"),
        lambda at: [Cut("b1", "b2", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        *_TEXT.situation("late-response-and-failover"),
        lambda at: [Delay(50, "b1", "b2", at, 15), Crash("b1", at + 50)],
    ),
    Situation(
        *_TEXT.situation("leader-restarts-at-once"),
        lambda at: [
            PowerLoss("b1", at),
            Restart("b1", at + 5),
            Delay(20, "b1", "ctl", at + 5, 20),  # until it is heard of, it does not know who leads
        ],
    ),
    Situation(
        *_TEXT.situation("old-leader-comes-back"),
        lambda at: [Partition(("b1",), ("b2", "b3", "ctl"), at, 150)],
    ),
    Situation(
        *_TEXT.situation("two-leaders-cut-off"),
        lambda at: [
            Cut("b1", "b2", at, 60),  # b2 has less of the first epoch than b3
            Crash("b1", at + 60),
            Partition(("b2",), ("b3",), at + 60, 200),
            Partition(("b2",), ("ctl",), at + 160, 100),
        ],
    ),
    Situation(
        _TEXT.name("two-leaders-in-row-crash"),
        _TEXT.hint("only-leader-appends"),
        lambda at: [
            Crash("b1", at),
            Cut("b2", "b3", at + 70, 60),
            Restart("b1", at + 100),
            Crash("b2", at + 90),
        ],
    ),
)
STARTING = (
    Situation(
        *_TEXT.situation("all-brokers-crash"),
        lambda at: [
            *(Crash(broker, at) for broker in BROKERS),
            *(Restart(broker, at + 20) for broker in BROKERS),
        ],
    ),
    Situation(
        *_TEXT.situation("follower-loses-power"),
        lambda at, later: [
            PowerLoss("b3", at + later, torn=later > 0),
            Restart("b3", at + later + 5),
        ],
        after=(-75, 28, 35, 43),  # at first nothing was written, then part of it
    ),
    Situation(
        *_TEXT.situation("power-loss-then-all-crash"),
        lambda at, later: [
            PowerLoss("b3", at + later, torn=True),
            Restart("b3", at + later + 5),
            *(Crash(broker, at + 130) for broker in BROKERS),
            *(Restart(broker, at + 140) for broker in BROKERS[:2]),
            Restart("b3", at + 160),
        ],
        after=(28, 35, 43),
    ),
)
REELECTED = Situation(
    *_TEXT.situation("reelected"),
    lambda at: [
        Partition(("b1",), ("b2", "b3", "ctl"), at, 130),
        *(Cut("p1", broker, at, 340) for broker in BROKERS[1:]),
        Cut("p1", "b1", at + 60, 280),
        Crash("b2", at + 210),
    ],
)
TRUNCATED = Situation(
    *_TEXT.situation("truncated"),
    lambda at: [
        Partition(("b1", "b3"), ("b2", "ctl"), at, 130),  # b3 gets records that b2 lacks
        Partition(("p1", "p2"), ("b2",), at, 220),  # b2 leads, and its log stays short
        Crash("b2", at + 220),
        Cut("b3", "b1", at + 220, 130),
    ],
)
COPYING = ("fetch", "records", "role", "alter_isr")
MOVES = (Lose(), Late(COPYING, (40, 130)), Repeat(COPYING), Kill((5, 110)), Freeze((90,)))
#: Epochs change in these starts, so that a late message meets a new one.
AIMED = Attack(
    Adversary(
        BROKERS,
        (*MOVES, Isolate((110,), among=(*BROKERS, "ctl"))),
        8,
        since=100,
        until=260,
        reach=60,
    ),
    (LEADING_ALONE[1], FOLLOWING[3]),
)
STALE = Situation(
    *_TEXT.situation("stale"),
    lambda at: [
        Crash("b3", at),
        Restart("b3", at + 5),
        Delay(40, "b2", "b1", at - 15, 20),
        Delay(40, "b1", "b2", at - 15, 20),
    ],
)


# Without its last incident: if all brokers lose power, unsynced records cannot survive.
DAY = game_day(runs.game_day("G4").faults, (*BROKERS, "ctl"), faster=20)

SAFE = situations(
    RUNS,
    "what is reported stays",
    3,
    *LEADING,
    *FOLLOWING,
    STALE,
    REELECTED,
    AIMED,
    TRUNCATED,
    label="acknowledged records survive",
)
STARTS = situations(RUNS, "it starts again", 2, *STARTING, label="recovery from disk")

GRADED = (SAFE, STARTS)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    *GRADED,
    last=DAY,
    label="random faults, hidden seeds",
)
