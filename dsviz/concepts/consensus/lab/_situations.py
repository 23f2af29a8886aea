"""The faults of lab 11, and the graded checks that are made of them."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.consensus.lab._cluster import (
    SERVERS,
    cluster,
    electorate,
    figure8,
    reelected,
    reelected_with_more_writes,
    reelected_without_restart,
    scripted,
)
from dsviz.concepts.consensus.lab._properties import ELECTED, JUDGED
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Partition, PowerLoss, Restart
from dsviz.sim.node import Op

_TEXT = feedback_text(__file__)

RUNS = Setting(partial(cluster, "Raft", 100), JUDGED, ("Raft",))
CHOOSES = Setting(partial(electorate, "Raft"), ELECTED, ("Raft",))
FIGURE8 = Setting(figure8, JUDGED, ("Raft",), begin=100.0, spread=1)
REELECTED = replace(FIGURE8, cluster=reelected)


def _sending(*script: Op) -> Setting:
    return replace(RUNS, cluster=partial(scripted, script))


CALM = Situation(
    _TEXT["run-no-faults"],
    _TEXT["calm"],
)
ELECTIONS = (
    CALM,
    Situation(
        _TEXT["run-leader-crashes-restarts"],
        _TEXT["leader-crashes-restarts"],
        lambda at: [Crash("s1", at), Restart("s1", at + 150)],
    ),
    Situation(
        _TEXT["run-leader-partitioned-from"],
        _TEXT["leader-partitioned-from-followers"],
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 200)],
    ),
    Situation(
        _TEXT["run-follower-loses-power"],
        _TEXT["follower-loses-power-after-voting"],
        lambda at, later: [
            Partition(("s1",), ("s2",), 0, 150),
            Cut("s1", "s3", later, 90),
            PowerLoss("s3", 75),
            Restart("s3", 76),
        ],
        after=(57, 61),
    ),
    Situation(
        _TEXT["run-candidate-loses-power"],
        _TEXT["candidate-loses-power-after-voting"],
        lambda at: [Cut("s1", "s2", 0, 75), PowerLoss("s1", 74), Restart("s1", 75)],
    ),
    Situation(
        _TEXT["run-vote-delayed"],
        _TEXT["vote-delayed"],
        lambda at: [
            Partition(("s1",), ("s2",), 0, 250),
            Delay(65, "s3", "s1", 40, 60),
            Cut("s1", "s3", 75, 200),
            Crash("s3", 120),  # so that s2 times out first
            Restart("s3", 121),
        ],
    ),
)
LOGS = (
    CALM,
    Situation(
        _TEXT["run-leader-crashes"],
        _TEXT["leader-crashes"],
        lambda at, later: [Crash("s1", at + later)],
        after=(0, 10, 20),
    ),
    Situation(
        _TEXT["run-follower-stale-log"],
        _TEXT["follower-stale-log-starts-election"],
        lambda at: [Cut("s1", "s3", at, 70), Crash("s1", at + 70)],
    ),
    Situation(
        _TEXT["run-partitioned-leader-rejoins"],
        _TEXT["partitioned-leader-rejoins-successor-crashes"],
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 200), Crash("s2", at + 260)],
    ),
    Situation(
        _TEXT["run-leader-changes-several"],
        _TEXT["leader-changes-several-times"],
        lambda at: [
            Partition(("s1",), ("s2", "s3"), at, 200),
            Crash("s2", at + 190),
            Restart("s2", at + 400),
            Crash("s3", at + 460),
        ],
    ),
    Situation(
        _TEXT["run-deposed-leader-longer"],
        _TEXT["deposed-leader-longer-log-receives"],
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 90)],
    ),
    Situation(
        _TEXT["run-server-stale-log"],
        _TEXT["server-stale-log-keeps-starting"],
        lambda at: [
            Crash("s1", at),
            Crash("s2", at + 200),
            Restart("s1", at + 201),
            Cut("s1", "s2", at + 200, 700),  # postpones the deadline, to allow for split votes
        ],
    ),
    Situation(
        _TEXT["run-appendentries-delayed"],
        _TEXT["appendentries-delayed"],
        lambda at, later: [
            Cut("s1", "s3", at + later, 75),
            Delay(80, "s1", "s2", at + later, 30),
            Crash("s1", at + later + 75),
        ],
        after=(0, 30),  # covers both an even and an odd index for the last entry
    ),
    Situation(
        _TEXT["run-reply-appendentries-delayed"],
        _TEXT["reply-appendentries-delayed"],
        lambda at: [
            Delay(60, "s2", "s1", at, 25),
            Cut("s1", "s2", at + 25, 75),
            Cut("s1", "s3", at + 25, 75),
            Crash("s1", at + 100),
        ],
    ),
    Situation(
        _TEXT["run-follower-loses-power-leader"],
        _TEXT["follower-loses-power-leader-crashes"],
        lambda at: [
            Cut("s1", "s3", at, 100),
            Crash("s1", at + 70),
            PowerLoss("s2", at + 70),
            Restart("s2", at + 72),
        ],
    ),
    Situation(
        _TEXT["run-leader-loses-power"],
        _TEXT["leader-loses-power-follower-crashes"],
        lambda at: [
            Cut("s1", "s3", at + 25, 70),
            Crash("s2", at + 95),
            PowerLoss("s1", at + 95),
            Restart("s1", at + 97),
        ],
    ),
)
LATER_TERM = Situation(
    _TEXT["run-follower-conflicting-entry"],
    _TEXT["later-term"],
    lambda at: [
        Partition(("s1",), ("s2", "s3"), 100, 35),  # only s1 has x, from term 1
        Crash("s1", 130),
        Crash("s3", 215),  # only s2 has y, from term 2
        Crash("s2", 235),
        Restart("s1", 245),
        Restart("s3", 280),  # s1 is reelected
        Restart("s2", 380),  # x replaces y
        Crash("s1", 480),  # so that s2 leads, and its log is read
    ],
    setting=_sending(
        Op("write", "log", "w0", "s1", 80),
        Op("write", "log", "x", "s1", 105),
        Op("write", "log", "y", "s2", 220),
        Op("write", "log", "w1", "s1", 420),
        Op("read", "log", to="s1", at=450),
    ),
)
MANY_REJECTIONS = Situation(
    _TEXT["run-follower-empty-log"],
    _TEXT["many-rejections"],
    lambda at: [
        Crash("s3", 70),
        Crash("s1", 110),
        Restart("s1", 111),  # s1 is reelected, and assumes that s3 has both entries
        Restart("s3", 180),
        Delay(70, "s3", "s1", 180, 70),
        Cut("s1", "s3", 250, 75),  # no retry succeeds before the last rejection arrives
        Crash("s1", 400),
        Crash("s2", 400),
        Restart("s2", 460),  # so that s3 leads, and its log is read
    ],
    setting=_sending(Op("write", "log", "w0", "s1", 80), Op("write", "log", "w1", "s1", 100)),
)
REPAIRS = (LATER_TERM, MANY_REJECTIONS)
READS = (
    CALM,
    Situation(
        _TEXT["run-partitioned-leader-receives"],
        _TEXT["partitioned-leader-receives-read"],
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 400)],
    ),
    Situation(
        _TEXT["run-followers-replies-slow"],
        _TEXT["followers-replies-slow"],
        lambda at: [Delay(15, follower, "s1", at, 150) for follower in SERVERS[1:]],
    ),
)
ERASED = Situation(
    _TEXT["run-entry-from-earlier"],
    _TEXT["erased"],
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 35),  # only s1 has x, from term 1
        Crash("s1", at + 30),
        Cut("s2", "s3", at + 103, 40),  # only s2 has y, from term 2
        Crash("s2", at + 135),
        Restart("s1", at + 145),  # s1 is reelected and replicates x to s3
        Crash("s1", at + 340),
        Restart("s2", at + 341),  # s2 is reelected and overwrites x
    ],
)
STALE = Situation(
    _TEXT["run-reply-from-earlier"],
    _TEXT["stale"],
    lambda at: [
        *ERASED.faults(at),
        Delay(360, "s3", "s1", at + 262, 78),  # s3 confirms three entries, which s2 will overwrite
        Restart("s1", at + 465),
        Crash("s2", at + 520),  # s1 is elected a third time
        Cut("s1", "s3", at + 615, 200),  # only s1 has v when the old reply arrives
    ],
    setting=REELECTED,
)
# The same, with time for a leader that goes back only one entry after each rejection.
STALE_AFTER_BACKOFF = replace(
    STALE,
    faults=lambda at: [
        *ERASED.faults(at),
        Delay(390, "s3", "s1", at + 295, 45),
        Restart("s1", at + 465),
        Crash("s2", at + 545),
        Cut("s1", "s3", at + 645, 200),
    ],
    setting=replace(FIGURE8, cluster=reelected_with_more_writes),
)
LEADS_AGAIN = Situation(
    _TEXT["run-leader-reelected-after"],
    _TEXT["leads-again"],
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 145),  # only s1 has x1 to x3
        Cut("s2", "s3", at + 103, 40),  # only s2 has y
        Crash("s2", at + 135),  # s1 is reelected, and s3 confirms three entries
        Partition(("s1",), ("s2", "s3"), at + 340, 240),
        Restart("s2", at + 341),  # s2 is reelected and overwrites them
        Crash("s3", at + 660),
        Crash("s2", at + 660),
        Restart("s2", at + 662),  # s1 is elected a third time
        Delay(25, "s2", "s1", at + 740, 60),  # a reply that does not cover v arrives after v
    ],
    setting=replace(FIGURE8, cluster=reelected_without_restart),
)
OVERWRITES = (ERASED, STALE, STALE_AFTER_BACKOFF, LEADS_AGAIN)
ADVERSARY = Adversary(
    SERVERS,
    (
        Lose(),
        Late(ms=(40, 150, 300)),
        Repeat(),
        Kill((2, 150), power=True),
        Isolate((90, 200), among=SERVERS),
    ),
    cases=14,
    until=350,
    reach=100,
    waives=("goes on", "every read is answered"),  # split votes can outlast any deadline
)
#: It starts from runs in which the leader changes, so that a late message meets a new term.
AIMED = Attack(ADVERSARY, (CALM, *ELECTIONS[1:3]))

ELECTS = situations(CHOOSES, "one leader a term", 1, *ELECTIONS, label="leader election")
KEEPS = situations(
    RUNS, "what is reported stays", 2, *LOGS, AIMED, *REPAIRS, label="log replication"
)
READS_NEW = situations(RUNS, "reads are new", 1, *READS, label="linearizable reads")
COMMITS = situations(FIGURE8, "committed is committed", 1, *OVERWRITES, label="commit rule")
GRADED = (ELECTS, KEEPS, READS_NEW, COMMITS)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    *GRADED,
    label=_TEXT["label-random-faults-hidden"],
)
