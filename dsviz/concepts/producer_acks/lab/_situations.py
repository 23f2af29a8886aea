"""The faults of lab 12, and its graded checks."""

from __future__ import annotations

from functools import partial

from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.producer_acks.lab import _invariants as invariants
from dsviz.concepts.producer_acks.lab._cluster import BROKERS, Agrees, Sends, cluster
from dsviz.concepts.producer_acks.lab._properties import OUTCOME
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Setting,
    Situation,
    hidden,
    situations,
)
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Partition, Pause, PowerLoss, Restart
from dsviz.sim.node import Node

_TEXT = feedback_text(__file__)


def setting(*stand_ins: str) -> Setting:
    """Return the setting in which these nodes are not the student's yet."""
    protocol = partial(invariants.follows_the_protocol, stand_ins=stand_ins)
    partners: dict[str, type[Node]] = {"Controller": Agrees, "Producer": Sends}
    return Setting(
        cluster, (no_errors, protocol, *OUTCOME), ("Broker", "Controller", "Producer"), partners
    )


RUNS, NO_PRODUCER = setting(), setting("p")

# What can go wrong, by the class that has to think of it ----------------------------------------

ACKNOWLEDGES = (
    Situation(*_TEXT.situation("nothing-goes-wrong")),
    Situation(
        *_TEXT.situation("leader-dies"),
        lambda at, later: [Crash("b1", at + later)],
        after=(0, 10, 20),
    ),
    Situation(
        *_TEXT.situation("leader-dies-after-read"),
        lambda at: [Cut("b1", "b2", at, 100), Cut("b1", "b3", at, 100), Crash("b1", at + 60)],
    ),
    Situation(
        *_TEXT.situation("follower-pauses-and-leader-dies"),
        lambda at: [Pause("b2", at, 80), Crash("b1", at + 70)],
    ),
)
IS_CUT_OFF = Situation(
    *_TEXT.situation("is-cut-off"),
    lambda at: [Partition(("b1", "b3", "p"), ("b2", "ctl", "watch"), at, 300)],
)
HEARS_NOTHING = (
    Situation(*_TEXT.situation("follower-cut-off-for-good"), lambda at: [Cut("b1", "b2", at)]),
    Situation(
        *_TEXT.situation("lost-shrink-proposals"),
        lambda at: [Cut("b1", "b2", at), Cut("b1", "ctl", at, 230)],
    ),
    Situation(
        *_TEXT.situation("old-leader-leaves-again"),
        lambda at: [Crash("b1", at), Restart("b1", at + 10), Cut("b2", "b1", at + 160)],
    ),
)
IS_ALONE = Situation(
    *_TEXT.situation("is-alone"),
    lambda at: [
        Cut("b1", "b2", at, 260),
        Cut("b1", "b3", at, 260),
        PowerLoss("b1", at + 240),
        Restart("b1", at + 300),
    ],
)
ELECTS = (
    Situation(
        *_TEXT.situation("leader-loses-power-and-back-soon"),
        lambda at: [PowerLoss("b1", at), Restart("b1", at + 20)],
    ),
    Situation(
        *_TEXT.situation("eligible-replica-loses-power"),
        lambda at: [
            Cut("b1", "b2", at, 260),
            Cut("b1", "b3", at, 260),
            PowerLoss("b2", at + 200),
            Restart("b2", at + 205),
            Crash("b1", at + 210),
        ],
    ),
    Situation(
        *_TEXT.situation("fetch-arrives-late"),
        lambda at: [
            Cut("p", "b1", at, 300),
            Delay(60, "b2", "b1", at + 40, 40),
            PowerLoss("b2", at + 80),
            Restart("b2", at + 82),
            Cut("b1", "b2", at + 82, 200),
            Crash("b1", at + 150),
            Pause("b3", at + 150, 200),
        ],
    ),
    Situation(
        *_TEXT.situation("follower-never-catches-up"),
        lambda at: [
            Pause("b2", at, 170),
            Cut("b1", "b2", at + 160, 200),
            Crash("b1", at + 200),
            Pause("b3", at + 200, 200),
        ],
    ),
    Situation(
        *_TEXT.situation("proposal-arrives-late"),
        lambda at: [
            Crash("b2", at),
            Restart("b2", at + 10),
            Delay(250, "b1", "ctl", at + 12, 40),
            Cut("b1", "b2", at + 70, 400),
            Crash("b1", at + 310),
            Pause("b3", at + 310, 200),
        ],
    ),
    Situation(
        *_TEXT.situation("answer-to-proposal-lost"),
        lambda at: [
            Pause("b3", at, 160),
            Cut("ctl", "b1", at + 158, 150),
            Cut("ctl", "b2", at + 158, 150),
            Crash("b1", at + 260),
            Pause("b2", at + 260, 200),
        ],
    ),
    Situation(
        *_TEXT.situation("all-brokers-crash"),
        lambda at: [
            *(Crash(broker, at) for broker in BROKERS),
            *(Restart(broker, at + 30) for broker in BROKERS),
        ],
    ),
    Situation(
        *_TEXT.situation("controller-loses-power"),
        lambda at: [
            Pause("b2", at, 210),
            Crash("b1", at + 200),
            PowerLoss("ctl", at + 200),
            Restart("ctl", at + 205),
        ],
    ),
)
KNOWS = (
    Situation(
        *_TEXT.situation("answers-to-producer-get-lost"), lambda at: [Cut("b1", "p", at, 420)]
    ),
    Situation(
        *_TEXT.situation("answers-to-producer-come-late"),
        lambda at: [Delay(60, "b1", "p", at, 100)],
    ),
    Situation(
        *_TEXT.situation("followers-pause-for-long-time"),
        lambda at: [Pause("b2", at, 630), Pause("b3", at, 630)],
    ),
    Situation(
        *_TEXT.situation("unanswered-attempt"),
        lambda at: [
            Pause("b2", at, 630),
            Pause("b3", at, 630),
            Duplicate(1.0, "b1", "p", at, 400),
        ],
    ),
)
LEADS_AGAIN = Situation(
    *_TEXT.situation("leads-again"),
    lambda at: [
        Partition(("b1", "b3"), ("b2", "ctl", "watch"), at, 200),  # b3 gets records that b2 lacks
        Cut("p", "b2", at, 450),  # b2 leads, and its log stays short
        Cut("b3", "b2", at + 200, 40),  # b1 rejoins first, so it is the next leader
        Cut("b2", "watch", at + 280, 250),
        Cut("b3", "b1", at + 280, 250),
    ],
)
RESTARTS = (
    Situation(
        *_TEXT.situation("last-follower-in-isr-restarts"),
        lambda at: [Crash("b3", at), Restart("b3", at + 20)],
    ),
    Situation(
        *_TEXT.situation("follower-restarts-while-isr-empty"),
        lambda at: [
            Pause("b1", at, 220),
            Pause("b2", at, 220),
            Crash("b3", at),
            Restart("b3", at + 190),
        ],
    ),
)
WISHES = ("alter_isr", "role", "restarted", "fetch", "stored")
#: It starts from runs in which the list shrinks and grows, so that faults hit those changes.
#: Brokers only crash, because a power loss at the wrong broker loses records in any design.
AIMED = Attack(
    Adversary(
        (*BROKERS, "ctl"),
        (
            Lose(WISHES),
            Late(WISHES, (60, 200)),
            Repeat(WISHES),
            Kill((2, 120), BROKERS),
            Kill((2,), ("ctl",), power=True),
        ),
        cases=6,
        since=150,
        until=420,
        reach=60,
    ),
    (
        Situation(
            _TEXT.name("follower-cut-off-for-while"), "", lambda at: [Cut("b1", "b2", at, 220)]
        ),
        ELECTS[0],
    ),
)
STORM = Schedule(
    ("Crash", "Pause", "Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=BROKERS,
    since=0.15,
    until=0.8,
    longest=0.5,
)

KEPT = situations(
    RUNS,
    "what is reported stays",
    2,
    *ACKNOWLEDGES,
    IS_CUT_OFF,
    IS_ALONE,
    label="acknowledged records survive",
)
ONCE = situations(RUNS, "once, or not at all", 1, *KNOWS, label="no duplicates or false failures")
SAFE = situations(RUNS, "a safe replica leads", 1, *ELECTS, AIMED, LEADS_AGAIN, *RESTARTS)

GOES_ON = situations(
    RUNS,
    "goes on without a follower",
    1,
    *HEARS_NOTHING,
    label="writes continue without a follower",
)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    STORM,
    KEPT,
    ONCE,
    SAFE,
    label="random faults, hidden seeds",
)
