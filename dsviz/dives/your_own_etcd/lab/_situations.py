"""The faults of the capstone, and the graded checks that are made of them."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.consensus.lab import _situations as lab_11
from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.concepts.consensus.lab._steps import _reused as from_lab_11
from dsviz.content._wording import feedback_text
from dsviz.dives.your_own_etcd.lab._cluster import (
    NEVER,
    OFTEN,
    bursts,
    mixed,
    one_write,
    repairing,
    scripted,
    steady,
    with_a_burst,
)
from dsviz.dives.your_own_etcd.lab._properties import ANSWERED, CATCHES_UP, JUDGED
from dsviz.grading._checking.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import (
    Crash,
    Cut,
    Delay,
    DiskStall,
    Fault,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)
from dsviz.sim.node import Op

_TEXT = feedback_text(__file__)

RUNS = Setting(mixed, JUDGED, ("Store",))
SINGLE = replace(RUNS, cluster=one_write)
BURSTY = replace(RUNS, cluster=bursts)
QUIET_AT_THE_END = replace(RUNS, cluster=partial(mixed, after=-100))


def _script(*operations: Op) -> Setting:
    return replace(RUNS, cluster=partial(scripted, operations))


def _puts(count: int) -> list[Op]:
    return [Op("put", f"k{i}", i, at=80 + 15 * i) for i in range(count)]


def _power_cycle(at: float, *servers: str) -> list[Fault]:
    return [PowerLoss(servers, at), *(Restart(server, at + 3) for server in servers)]


def _unanswered(at: float, ms: float) -> list[Fault]:
    """c1 misses a response, and its retries get through only after `ms`."""
    return [Cut("s1", "c1", at, 35), Partition(("c1",), SERVERS, at + 35, ms - 35)]


# The state machine and its clients

CALM = Situation(*_TEXT.situation("calm"))
PUT_AND_GET = Situation(
    *_TEXT.situation("put-and-get"),
    setting=_script(
        Op("put", "x", "a", at=80),
        Op("get", "x"),
        Op("get", "y"),
        Op("put", "x", "b"),
        Op("get", "x"),
        Op("get", "x"),
    ),
)
LOCK = Situation(
    *_TEXT.situation("lock"),
    setting=_script(
        Op("cas", "lock", (None, "ann"), at=80),
        Op("cas", "lock", (None, "bob")),
        Op("get", "lock"),
        Op("delete", "lock"),
        Op("delete", "lock"),
        Op("cas", "lock", ("ann", "bob")),
        Op("get", "lock"),
    ),
)
ZERO = Situation(
    *_TEXT.situation("zero"),
    setting=_script(
        Op("put", "n", 1000, at=80),
        Op("cas", "n", (int("1000"), 0)),  # an equal value, but another object
        Op("get", "n"),
        Op("cas", "n", (None, 1)),
        Op("delete", "n"),
    ),
)
EXPECTS_ZERO = Situation(
    *_TEXT.situation("expects-zero"),
    setting=_script(
        Op("cas", "n", (0, 1), at=80), Op("put", "n", 0), Op("cas", "n", (0, 2)), Op("get", "n")
    ),
)
LOST_RESPONSE = Situation(
    *_TEXT.situation("lost-response"),
    lambda at: [Cut("s1", "c1", 100, 20)],
    setting=_script(Op("cas", "lock", (None, "ann"), at=100), Op("get", "lock")),
)
LATE_REQUEST = Situation(
    *_TEXT.situation("late-request"),
    lambda at: [Delay(150, "c1", "s1", 99, 5)],
    setting=_script(Op("put", "x", "a", at=100), Op("put", "x", "b"), Op("get", "x", at=300)),
)
RETRY_ELSEWHERE = Situation(
    *_TEXT.situation("retry-elsewhere"), lambda at: [*_unanswered(at, 80), Crash("s1", at + 80)]
)
IDLE_FAILOVER = Situation(
    *_TEXT.situation("idle-failover"),
    lambda at: [Cut("s1", "s2", 106, 10), Cut("s1", "s3", 106, 10), Crash("s1", 112)],
    setting=SINGLE,
)
DEPOSED = Situation(
    *_TEXT.situation("deposed"),
    lambda at: [
        Partition(("s1",), ("s2",), 100, 300),
        Cut("s1", "s3", 100, 100),
        Cut("s3", "s1", 100, 300),
    ],
    setting=_script(*(Op("get", "x", to="s3", at=240 + 17 * i) for i in range(8))),
)

# The write-ahead log

STEADY = Situation(_TEXT.name("steady"), "", setting=replace(RUNS, cluster=partial(steady, NEVER)))
BLACKOUT = Situation(
    *_TEXT.situation("blackout"),
    lambda at: _power_cycle(150, *SERVERS),
    setting=_script(Op("put", "x", "a", at=80), Op("put", "y", "b"), Op("get", "x", at=250)),
)
UNSYNCED = Situation(
    *_TEXT.situation("unsynced"),
    lambda at: [DiskStall("s2", 100, 12), Crash("s2", 110), Restart("s2", 115)],
    setting=SINGLE,
)
OVERWRITTEN = Situation(
    *_TEXT.situation("overwritten"),
    lambda at: [
        Partition(("s1",), ("s2", "s3"), 95, 150),
        Partition(("c1",), SERVERS, 105, 300),  # so that the log ends with the replacement
        *_power_cycle(340, "s1"),
    ],
    setting=SINGLE,
)
SHORTENED = Situation(
    *_TEXT.situation("shortened"),
    lambda at: [Partition(("s1",), ("s2", "s3"), 95, 150), *_power_cycle(340, *SERVERS)],
    setting=replace(RUNS, cluster=partial(with_a_burst, tuple(_puts(1)))),
)
VOTES = from_lab_11(lab_11.FOLLOWER_LOSES_POWER_AFTER_VOTING, lab_11.CANDIDATE_LOSES_POWER)
COPIES = from_lab_11(lab_11.FOLLOWER_LOSES_ENTRIES, lab_11.LEADER_LOSES_ENTRIES)
LEADER_CHANGES = from_lab_11(lab_11.STALE_CANDIDATE, lab_11.LEADER_CHANGES_SEVERAL_TIMES)

# Batching

LOAD = Situation(_TEXT.name("load"), "", setting=BURSTY)
DEPOSED_WITH_A_BATCH = Situation(
    *_TEXT.situation("deposed-with-a-batch"), lambda at: [Pause("s1", 97, 150)], setting=SINGLE
)
FAR_BEHIND = Situation(
    *_TEXT.situation("far-behind"),
    lambda at: [Crash("s3", 90), Crash("s1", 250), Restart("s3", 250)],
    setting=BURSTY,
)
NEEDED_TO_COMMIT = replace(
    FAR_BEHIND, name=_TEXT.name("needed-to-commit"), setting=replace(RUNS, cluster=repairing)
)

# Snapshots

GROWING = Situation(
    _TEXT.name("growing"), "", setting=replace(RUNS, cluster=partial(steady, OFTEN))
)
FOLLOWER_DOWN = replace(
    GROWING, name=_TEXT.name("follower-down"), faults=lambda at: [Crash("s3", 75)]
)
RESTART_FROM_SNAPSHOT = Situation(
    *_TEXT.situation("restart-from-snapshot"),
    lambda at: [*_unanswered(at, 430), *_power_cycle(at + 420, *SERVERS)],
    setting=QUIET_AT_THE_END,
)
AHEAD_OF_SNAPSHOT = Situation(
    *_TEXT.situation("ahead-of-snapshot"),
    lambda at: [*_power_cycle(215, "s2"), Crash("s1", 280)],
    setting=_script(
        *(replace(put, at=80) for put in _puts(10)), *(Op("get", f"k{i}", at=400) for i in (6, 7))
    ),
)
VOTE_AND_SNAPSHOT = Situation(
    *_TEXT.situation("vote-and-snapshot"),
    lambda at: [
        Cut("s1", "s3", 176, 14),  # s3 learns only in the next term that entry 8 is committed
        *_power_cycle(185, "s1"),
        Partition(("s1",), ("s2",), 185, 150),
        Pause("s1", 200, 50),  # both run for term 2, and s1 asks first
        Pause("s2", 200, 80),
        Cut("s1", "s3", 260, 40),  # s3 gets a heartbeat, but not the no-op
        *_power_cycle(270, "s3"),
    ],
    setting=_script(*_puts(7)),
)
DURING_A_SNAPSHOT = Situation(
    *_TEXT.situation("during-a-snapshot"),
    lambda at, ms: _power_cycle(177 + ms, "s1"),
    after=(0.5, 1.5, 2.5),
    setting=VOTE_AND_SNAPSHOT.setting,
)
LEFT_BEHIND = Situation(
    *_TEXT.situation("left-behind"),
    lambda at, ms: [Crash("s3", 75 + ms), Restart("s3", 370)],
    after=(0, 93),  # it lacks many discarded entries, or only the last one
    setting=_script(*_puts(18), Op("get", "k0", at=450)),
)
INSTALLS_AND_LEADS = Situation(
    *_TEXT.situation("installs-and-leads"),
    lambda at: [
        Crash("s2", 75),
        *_unanswered(at, 600),
        Restart("s2", at + 500),
        *_power_cycle(at + 550, "s2"),
        Crash("s1", at + 600),
    ],
    setting=QUIET_AT_THE_END,
)
LATE_SNAPSHOT = Situation(
    *_TEXT.situation("late-snapshot"),
    # The first delay holds back s3's rejection, so that the second one hits the snapshot.
    lambda at: [
        Crash("s3", 75),
        Restart("s3", 370),
        Delay(30, "s3", "s1", 370, 30),
        Delay(190, "s1", "s3", 400, 30),
    ],
    setting=_script(*_puts(18), Op("put", "x", "a", at=450)),
)
SNAPSHOT_AFTER_RESTART = Situation(
    *_TEXT.situation("snapshot-after-restart"),
    lambda at: [
        *LATE_SNAPSHOT.faults(at),
        Delay(60, "s3", "s1", 470, 60),
        Delay(220, "s1", "s3", 530, 25),  # the leader's second snapshot
        Delay(70, "s1", "s3", 735, 65),  # no heartbeat overtakes it
        *_power_cycle(740, "s3"),
    ],
    setting=_script(*_puts(16), Op("put", "x", "a", at=450), Op("put", "x", "b", at=660)),
)
MISSED_DELETE = Situation(
    *_TEXT.situation("missed-delete"),
    lambda at: [Crash("s2", 220), Restart("s2", 480), Crash("s1", 540)],
    setting=_script(
        *_puts(10), Op("delete", "k0"), *_puts(24)[10:], Op("get", "k0", to="s2", at=660)
    ),
)
LONG_BUT_WRONG = Situation(
    *_TEXT.situation("long-but-wrong"),
    lambda at: [Partition(("s1",), ("s2", "s3"), 95, 380)],
    setting=replace(RUNS, cluster=partial(with_a_burst, tuple(_puts(18)))),
)
NEW_LEADER_SENDS = Situation(
    *_TEXT.situation("new-leader-sends"),
    lambda at: [Crash("s3", 75), Crash("s1", 380), Restart("s3", 380)],
    setting=LEFT_BEHIND.setting,
)
SNAPSHOTS = (GROWING, FOLLOWER_DOWN, RESTART_FROM_SNAPSHOT, AHEAD_OF_SNAPSHOT)
INSTALLS = (
    LEFT_BEHIND,
    INSTALLS_AND_LEADS,
    LATE_SNAPSHOT,
    SNAPSHOT_AFTER_RESTART,
    MISSED_DELETE,
    LONG_BUT_WRONG,
    NEW_LEADER_SENDS,
)

MOVES = (
    Lose(),
    Late(ms=(40, 150)),
    Repeat(),
    Kill((2, 150)),
    Kill((2, 150), power=True),
    Isolate((90, 200), among=SERVERS),
)
# Split votes can outlast any deadline.
AIMED = Attack(Adversary(SERVERS, MOVES, cases=6, until=230, waives=(ANSWERED, CATCHES_UP)))

REQUESTS = (CALM, PUT_AND_GET, LOCK, ZERO, LOST_RESPONSE, LATE_REQUEST, RETRY_ELSEWHERE)
RECOVERIES = (BLACKOUT, UNSYNCED, OVERWRITTEN, *VOTES, *COPIES)
GRADED = (
    situations(RUNS, "requests and retries", 1, *REQUESTS),
    situations(RUNS, "failover", 1, IDLE_FAILOVER, DEPOSED, *LEADER_CHANGES),
    situations(RUNS, "write-ahead log", 1, STEADY, *RECOVERIES),
    situations(RUNS, "batching", 1, LOAD, DEPOSED_WITH_A_BATCH, FAR_BEHIND),
    situations(RUNS, "snapshots", 1, *SNAPSHOTS, *INSTALLS, AIMED),
)
HIDDEN = hidden(RUNS, "random faults (hidden)", 3, *GRADED)
