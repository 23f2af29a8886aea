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


CALM = Situation(*_TEXT.situation("calm"))
LEADER_PARTITIONED_FROM_FOLLOWERS = Situation(
    *_TEXT.situation("leader-partitioned-from-followers"),
    lambda at: [Partition(("s1",), ("s2", "s3"), at, 200)],
)
FOLLOWER_LOSES_POWER_AFTER_VOTING = Situation(
    *_TEXT.situation("follower-loses-power-after-voting"),
    lambda at, later: [
        Partition(("s1",), ("s2",), 0, 150),
        Cut("s1", "s3", later, 90),
        PowerLoss("s3", 75),
        Restart("s3", 76),
    ],
    after=(57, 61),
)
CANDIDATE_LOSES_POWER = Situation(
    *_TEXT.situation("candidate-loses-power"),
    lambda at: [Cut("s1", "s2", 0, 75), PowerLoss("s1", 74), Restart("s1", 75)],
)
LEADER_CRASHES_AND_RESTARTS = Situation(
    *_TEXT.situation("leader-crashes-and-restarts"),
    lambda at: [Crash("s1", at), Restart("s1", at + 150)],
)
ELECTIONS = (
    CALM,
    LEADER_CRASHES_AND_RESTARTS,
    LEADER_PARTITIONED_FROM_FOLLOWERS,
    FOLLOWER_LOSES_POWER_AFTER_VOTING,
    CANDIDATE_LOSES_POWER,
    Situation(
        _TEXT.name("vote-delayed"),
        _TEXT.hint("vote-from-old-term"),
        lambda at: [
            Partition(("s1",), ("s2",), 0, 250),
            Delay(65, "s3", "s1", 40, 60),
            Cut("s1", "s3", 75, 200),
            Crash("s3", 120),  # so that s2 times out first
            Restart("s3", 121),
        ],
    ),
)
DEPOSED_WITH_LONGER_LOG = Situation(
    *_TEXT.situation("deposed-with-longer-log"),
    lambda at: [Partition(("s1",), ("s2", "s3"), at, 90)],
)
OLD_LEADER_REJOINS = Situation(
    *_TEXT.situation("old-leader-rejoins"),
    lambda at: [Partition(("s1",), ("s2", "s3"), at, 200), Crash("s2", at + 260)],
)
STALE_CANDIDATE = Situation(
    *_TEXT.situation("stale-candidate"), lambda at: [Cut("s1", "s3", at, 70), Crash("s1", at + 70)]
)
DISRUPTIVE_CANDIDATE = Situation(
    *_TEXT.situation("disruptive-candidate"),
    lambda at: [
        Crash("s1", at),
        Crash("s2", at + 200),
        Restart("s1", at + 201),
        Cut("s1", "s2", at + 200, 700),  # postpones the deadline, to allow for split votes
    ],
)
LEADER_LOSES_ENTRIES = Situation(
    *_TEXT.situation("leader-loses-entries"),
    lambda at: [
        Cut("s1", "s3", at + 25, 70),
        Crash("s2", at + 95),
        PowerLoss("s1", at + 95),
        Restart("s1", at + 97),
    ],
)
FOLLOWER_LOSES_ENTRIES = Situation(
    *_TEXT.situation("follower-loses-entries"),
    lambda at: [
        Cut("s1", "s3", at, 100),
        Crash("s1", at + 70),
        PowerLoss("s2", at + 70),
        Restart("s2", at + 72),
    ],
)
LEADER_CHANGES_SEVERAL_TIMES = Situation(
    *_TEXT.situation("leader-changes-several-times"),
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 200),
        Crash("s2", at + 190),
        Restart("s2", at + 400),
        Crash("s3", at + 460),
    ],
)
LOGS = (
    CALM,
    Situation(
        *_TEXT.situation("leader-crashes"),
        lambda at, later: [Crash("s1", at + later)],
        after=(0, 10, 20),
    ),
    STALE_CANDIDATE,
    OLD_LEADER_REJOINS,
    LEADER_CHANGES_SEVERAL_TIMES,
    DEPOSED_WITH_LONGER_LOG,
    DISRUPTIVE_CANDIDATE,
    Situation(
        _TEXT.name("appendentries-delayed"),
        _TEXT.hint("truncate-only-conflicts"),
        lambda at, later: [
            Cut("s1", "s3", at + later, 75),
            Delay(80, "s1", "s2", at + later, 30),
            Crash("s1", at + later + 75),
        ],
        after=(0, 30),  # covers both an even and an odd index for the last entry
    ),
    Situation(
        *_TEXT.situation("reply-to-appendentries-delayed"),
        lambda at: [
            Delay(60, "s2", "s1", at, 25),
            Cut("s1", "s2", at + 25, 75),
            Cut("s1", "s3", at + 25, 75),
            Crash("s1", at + 100),
        ],
    ),
    FOLLOWER_LOSES_ENTRIES,
    LEADER_LOSES_ENTRIES,
)
LATER_TERM = Situation(
    *_TEXT.situation("later-term"),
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
    *_TEXT.situation("many-rejections"),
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
        *_TEXT.situation("partitioned-leader-receives-read"),
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 400)],
    ),
    Situation(
        *_TEXT.situation("followers-replies-slow"),
        lambda at: [Delay(15, follower, "s1", at, 150) for follower in SERVERS[1:]],
    ),
)
ERASED = Situation(
    *_TEXT.situation("erased"),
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
    *_TEXT.situation("stale"),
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
    *_TEXT.situation("leads-again"),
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
    RUNS, "mishaps of all kinds, hidden seeds", 3, *GRADED, label="random faults (hidden)"
)
