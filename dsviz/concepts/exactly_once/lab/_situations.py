"""The faults of lab 17, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.exactly_once.lab import _invariants as invariants
from dsviz.concepts.exactly_once.lab._cluster import LOGS, Decides, cluster
from dsviz.concepts.exactly_once.lab._properties import NO_ERRORS, OUTCOME
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Setting,
    Situation,
    hidden,
    situations,
)
from dsviz.sim.faults import Crash, Cut, Delay, Pause, PowerLoss, Restart

_TEXT = feedback_text(__file__)

# Situations begin at the same time at every seed, because they aim at steps of one transaction.
RUNS = Setting(
    cluster,
    (NO_ERRORS, invariants.follows_the_protocol, *OUTCOME),
    ("Partition", "Coordinator"),
    {"Coordinator": Decides},
    spread=1,
)

#: Delays after which p2 has asked for an epoch, has sent its result, and has sent `end`.
DURING = (63, 69, 74)

SEES = (
    Situation(*_TEXT.situation("no-faults")),
    Situation(
        *_TEXT.situation("worker-crashes-during-transaction"),
        lambda at, later: [Crash("p2", at + later), Restart("p2", at + 150)],
        after=DURING[1:2],
    ),
    Situation(
        *_TEXT.situation("worker-pauses-and-then-writes-late"),
        lambda at, later: [Pause("p2", at + later, 100)],
        after=DURING[:2],
    ),
    Situation(
        *_TEXT.situation("partition-replies-lost"),
        lambda at, later: [Cut("o1", "p2", at + later, 12)],
        after=DURING[1:2],
    ),
    Situation(
        *_TEXT.situation("restart-before-retry-in-step"),
        lambda at: [Cut("o1", "p2", at + 60, 20), Crash("o1", at + 74), Restart("o1", at + 76)],
    ),
    Situation(
        *_TEXT.situation("partition-two-markers-out-of-order"),
        lambda at, later: [Cut("ctl", "o1", at + 46, later - 46)],
        after=(120, 124, 128, 132),
    ),
    Situation(
        *_TEXT.situation("partition-loses-power"),
        lambda at, later: [PowerLoss("o2", at + later), Restart("o2", at + later + 20)],
        after=DURING,
    ),
)
DECIDES = (
    Situation(
        *_TEXT.situation("coordinator-replies-lost"),
        lambda at: [Cut("ctl", "p1", at, 70), Cut("ctl", "p2", at, 70)],
    ),
    Situation(*_TEXT.situation("marker-delayed"), lambda at: [Delay(70, "ctl", "o2", at, 200)]),
    Situation(*_TEXT.situation("marker-lost"), lambda at: [Cut("ctl", "o2", at, 70)]),
    Situation(
        *_TEXT.situation("commit-request-arrives-late"),
        lambda at, later: [
            Delay(55, "p2", "ctl", at + later, 12),
            Cut("p1", "o2", at + later, 130),
            Crash("p1", at + later + 100),
            Restart("p1", at + later + 200),
        ],
        after=DURING[:2],
    ),
)
REMEMBERS = (
    Situation(
        *_TEXT.situation("coordinator-loses-power"),
        lambda at, later: [PowerLoss("ctl", at + later), Restart("ctl", at + later + 25)],
        after=DURING,
    ),
    Situation(
        *_TEXT.situation("lost-marker-and-power"),
        lambda at: [
            Cut("ctl", "o2", at, 120),
            PowerLoss("ctl", at + 100),
            Restart("ctl", at + 110),
        ],
    ),
    Situation(
        *_TEXT.situation("worker-and-coordinator-fail"),
        lambda at, later: [
            Cut("p2", "o2", at, 150),
            Crash("p2", at + later),
            PowerLoss("ctl", at + later),
            Restart("ctl", at + later + 10),
            Restart("p2", at + 150),
        ],
        after=DURING[1:2],
    ),
    Situation(
        *_TEXT.situation("missed-abort"),
        lambda at: [
            Pause("p2", at + 69, 100),
            Cut("ctl", "o2", at + 110, 30),
            Crash("ctl", at + 135),
            Restart("ctl", at + 145),
        ],
    ),
)
KINDS = ("begin", "begun", "write", "written", "end_txn", "marker", "marked")
#: It starts from a run with an abort, so that faults hit both kinds of decision.
AIMED = Attack(
    Adversary(
        ("ctl", *LOGS),
        (Lose(KINDS), Late(KINDS, (20, 90)), Repeat(KINDS), Kill((2, 30), power=True)),
        cases=9,
        since=200,
        reach=50,
        waives=("goes on",),  # two workers with a backlog can fence each other for a long time
    ),
    (replace(SEES[2], after=DURING[:1]),),
)

READS = "consumers read only committed results"
ATOMIC = "transactions are atomic"
DURABLE = "decisions survive a restart"
SEEN = situations(RUNS, "readers see what counts", 2, *SEES, label=READS)
ONE = situations(RUNS, "one decision", 2, *DECIDES, label=ATOMIC)
STAYS = situations(RUNS, "a decision that stays", 1, *REMEMBERS, AIMED, label=DURABLE)
GRADED = (SEEN, ONE, STAYS)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, *GRADED,
    label="random faults, hidden seeds"
)  # fmt: skip
