"""The faults of lab 08, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.leader_follower_replication.lab._cluster import (
    SERVERS,
    cluster,
    inspected,
    reelected,
)
from dsviz.concepts.leader_follower_replication.lab._properties import JUDGED
from dsviz.concepts.leader_follower_replication.lab._step_properties import confirmed_entries_match
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)

# Each situation strikes 1 ms after a write was sent, at every seed: it is a matter of single ms.
RUNS = Setting(cluster, JUDGED, ("Replica",), begin=151.0, spread=1)

CALM = Situation(_TEXT.name("calm"), _TEXT.hint("copies-at-ack"))
REPLICATION = ("entries", "ack", "reject")
AIMED = Attack(
    Adversary(
        SERVERS,
        (
            Late(REPLICATION, (40, 150)),
            Lose(REPLICATION),
            Repeat(REPLICATION),
            Kill((2, 110), power=True),
            Isolate((110,), among=(*SERVERS, "ctl")),
        ),
        cases=6,
        since=100,
        until=300,
        reach=60,
    ),
    (
        CALM,
        Situation(
            _TEXT.name("leader-cut-off"),
            "",
            lambda at: [Partition(("a",), ("b", "c", "ctl"), at, 110)],
        ),
    ),
)
LOST_ACKS = Situation(
    *_TEXT.situation("lost-acks"),
    lambda at: [Cut("a", "c", at, 35), Cut("b", "a", at, 27), Crash("a", at + 35)],
)
STAYS = situations(
    RUNS,
    "what is acknowledged stays",
    3,
    CALM,
    Situation(
        *_TEXT.situation("plain-failover"),
        lambda at, later: [Crash("a", at + later)],
        after=(0, 3, 9)
    ),
    Situation(
        *_TEXT.situation("restart-then-failover"),
        lambda at: [Crash("b", at), Restart("b", at + 5), Crash("a", at + 24), Crash("c", at + 24),
                    Restart("c", at + 60)]
    ),
    Situation(
        *_TEXT.situation("both-followers-lose-power"),
        lambda at, later: [
            PowerLoss("b", at + later), PowerLoss("c", at + later), Crash("a", at + later + 4),
            Restart("b", at + later + 12), Restart("c", at + later + 12),
        ],
        after=(4.5, 6.5)
    ),
    Situation(
        *_TEXT.situation("leader-loses-power"),
        lambda at, later: [
            Cut("a", "c", at, later), PowerLoss("a", at + later), Crash("b", at + later),
            Restart("a", at + later + 10),
        ],
        after=(38,)
    ),
    LOST_ACKS,
    label="acknowledged writes survive"
)  # fmt: skip
STALE_ACK = Situation(
    *_TEXT.situation("stale-ack"),
    lambda at: [
        Partition(("a",), ("b", "c"), 100, 95),  # only a has x1 to x3
        Partition(("c",), ("a", "b"), 100, 215),  # only c has y
        Delay(180, "b", "a", 280, 20),  # b confirms the x entries, which y will replace
        Cut("c", "b", 315, 100),
        Cut("a", "b", 415, 100), Cut("a", "c", 415, 100),  # only a has v
    ],
    setting=replace(RUNS, cluster=reelected)
)  # fmt: skip
REELECTED = Situation(
    *_TEXT.situation("reelected"),
    lambda at: [
        Partition(("a",), ("b", "c"), 100, 95),  # only a has x1 to x3
        Partition(("c",), ("a", "b"), 100, 215),  # b confirms them, and y will replace them
        Cut("c", "b", 315, 100),
        Cut("a", "b", 415, 100),
        Delay(40, "c", "a", 415, 60),  # a reply that does not cover v arrives after v
    ],
    setting=replace(RUNS, cluster=reelected)
)  # fmt: skip
HIGHER_EPOCH = Situation(
    *_TEXT.situation("higher-epoch"),
    lambda at: [
        Partition(("a",), ("b", "c"), 100, 95),  # only a has x1 to x3, from epoch 1
        Partition(("c",), ("a", "b"), 100, 105),  # only c has y, from epoch 2, when a leads again
    ],
    setting=replace(RUNS, cluster=inspected),
)
FIRST_ENTRY = Situation(
    *_TEXT.situation("first-entry"),
    lambda at: [
        Cut("a", "b", 45, 15), Cut("a", "c", 45, 15), Crash("a", 60),  # only a has w0
        Crash("c", 220), Restart("a", 220),  # b takes over, and needs a as its follower
    ]
)  # fmt: skip
AGREES = situations(
    replace(RUNS, promises=(*JUDGED, confirmed_entries_match)),
    "logs agree",
    2,
    Situation(
        *_TEXT.situation("follower-was-down"),
        lambda at: [Crash("c", at), Crash("a", at + 60), Restart("c", at + 60)]
    ),
    Situation(
        *_TEXT.situation("old-leader-returns-early"),
        lambda at, later: [Partition(("a",), ("b", "c", "ctl"), at, later)],
        after=(85, 95, 105)
    ),
    Situation(
        *_TEXT.situation("leader-leads-again"),
        lambda at, later: [
            Partition(("a",), ("b", "c", "ctl"), at, 110),
            Cut("c", "b", at + 125, later - 125), Crash("c", at + later),
        ],
        after=(165, 195)
    ),
    Situation(
        *_TEXT.situation("old-message-arrives-late"),
        lambda at, later: [
            Cut("a", "c", at, later), Delay(45, "a", "b", at, 30), Crash("a", at + later),
        ],
        after=(58, 76)
    ),
    Situation(
        *_TEXT.situation("former-leader-message-arrives-late"),
        lambda at, later: [
            Cut("a", "c", at, 30), Delay(190, "a", "b", at, 30), Crash("a", at + 30),
            Crash("c", at + later), Restart("a", at + later),
        ],
        after=(204, 218)
    ),
    Situation(
        *_TEXT.situation("three-leaders-one-after-other"),
        lambda at: [
            Cut("a", "b", at, 80), Cut("a", "c", at, 80), Crash("a", at + 80),
            Crash("c", at + 245), Restart("a", at + 245),
            Crash("b", at + 390), Restart("c", at + 400),
        ]
    ),
    Situation(
        *_TEXT.situation("epoch-from-new-leader"),
        lambda at: [
            Cut("ctl", "b", at, 260), Cut("a", "ctl", at, 90), Cut("a", "c", at, 130),
            Delay(170, "a", "b", at, 90),
        ]
    ),
    STALE_ACK,
    AIMED,
    REELECTED,
    HIGHER_EPOCH,
    FIRST_ENTRY,
)  # fmt: skip
STORM = Schedule(
    ("Crash", "Partition", "Cut", "Delay", "Duplicate", "Reorder"),
    (1, 3), SERVERS, since=0.2, until=0.8, longest=0.4,
)  # fmt: skip
HIDDEN = hidden(
    RUNS, "mishaps by chance, hidden seeds", 3, STORM, STAYS, AGREES,
    label="random faults, hidden seeds"
)  # fmt: skip
