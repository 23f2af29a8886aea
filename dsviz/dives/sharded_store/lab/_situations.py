"""The faults of lab E, and its graded checks.

Servers are named after their regions. a1 is the first leader, and the replica on c1 moves to c2.
"""

from __future__ import annotations

from functools import partial

from dsviz.content._wording import feedback_text
from dsviz.dives.sharded_store import runs
from dsviz.dives.sharded_store.lab._cluster import SERVERS, asked, cluster
from dsviz.dives.sharded_store.lab._properties import JUDGED, reads_are_near
from dsviz.grading._checking.adversary import Adversary, Isolate, Kill, Late, Lose
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import ClockDrift, Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)

OTHERS = SERVERS[1:]  # all but the first leader

PLACES = Setting(asked, JUDGED, ("Placement",))
STAYS = Setting(partial(cluster, "ShardReplica", False), JUDGED, ("ShardReplica",), begin=1000.0)
NEAR = Setting(
    partial(cluster, "ShardReplica", False),
    (no_errors, reads_are_near),
    ("ShardReplica",),
    begin=1000.0,
)
RUNS = Setting(
    partial(cluster, "ShardReplica", True), JUDGED, ("Placement", "ShardReplica"), begin=1000.0
)


def silent(at: float, hears: float) -> list[Fault]:
    """Drop the messages from a1 from now on, and those to a1 after another `hears` ms."""
    deaf = [Cut("a1", server, at, hears + 1) for server in ("a2", "b1", "b2", "c1")]
    return [*deaf, Partition(("a1",), OTHERS, at + hears, 3000 - hears)]


MORE_SHARDS = Situation(*_TEXT.situation("more-shards"))
CALM = Situation(*_TEXT.situation("calm"))
LEADER_CANNOT_REACH_OTHER_SERVERS = Situation(
    *_TEXT.situation("leader-cannot-reach-other-servers"),
    lambda at: [Partition(("a1",), OTHERS, at, 2700)],
)
REGION_CANNOT_REACH_OTHER_SERVERS = Situation(
    *_TEXT.situation("region-cannot-reach-other-servers"),
    lambda at: [Partition(("a1", "a2"), ("b1", "b2", "c1", "c2"), at, 2700)],
)
FOLLOWERS_RESPONSES_DELAYED = Situation(
    *_TEXT.situation("followers-responses-delayed"),
    lambda at: [
        *(Delay(1300, server, "a1", at - 100, 300) for server in OTHERS),
        *silent(at + 200, hears=1400),
    ],
)
MESSAGES_GET_SLOWER_AND_SLOWER = Situation(
    _TEXT.name("messages-get-slower-and-slower"),
    _TEXT.hint("late-confirmation"),
    lambda at: [Delay(800, at=at), Delay(100, at=at + 1500)],
)
RESPONSES_LOST = Situation(
    *_TEXT.situation("responses-lost"), lambda at: [Cut("a1", "web", at, 400)]
)
REGION_FAILS = Situation(
    *_TEXT.situation("region-fails"),
    lambda at: [Cut("a1", "web", at, 400), PowerLoss(("a1", "a2"), at + 399)],
)
CLOCKS_RUN_AT_DIFFERENT_SPEEDS = Situation(
    _TEXT.name("clocks-run-at-different-speeds"),
    _TEXT.hint("lease-under-drift"),
    lambda at: [
        ClockDrift("a1", -150_000, at - 900),
        *(ClockDrift(server, 150_000, at - 900) for server in OTHERS),
        *silent(at, hears=150),
    ],
)
STORED = (
    CALM,
    RESPONSES_LOST,
    REGION_FAILS,
    Situation(
        *_TEXT.situation("region-and-server-down"),
        lambda at: [PowerLoss(("a1", "a2"), at), Crash("b1", at + 50), Restart("b1", at + 900)],
    ),
    LEADER_CANNOT_REACH_OTHER_SERVERS,
    REGION_CANNOT_REACH_OTHER_SERVERS,
    FOLLOWERS_RESPONSES_DELAYED,
    CLOCKS_RUN_AT_DIFFERENT_SPEEDS,
    MESSAGES_GET_SLOWER_AND_SLOWER,
)
LEADER_MESSAGES_SLOW_DURING_MOVE = Situation(
    *_TEXT.situation("leader-messages-slow-during-move"),
    lambda at: [Delay(450, "a1", server, at, 3000) for server in ("b1", "b2", "c1")],
)
LEADER_DIES_DURING_MOVE = Situation(
    _TEXT.name("leader-dies-during-move"),
    _TEXT.hint("resume-move"),
    lambda at, later: [Crash("a1", at + later)],
    after=(600, 950, 1050),
)
LEADER_CUT_OFF_WITH_LEARNER = Situation(
    *_TEXT.situation("leader-cut-off-with-learner"),
    lambda at: [
        Cut("ops", "a1", at + 100, 3000),
        Partition(("a1", "a2", "c2"), ("b1", "b2", "c1"), at + 100, 3000),
    ],
)
MOVED = (
    Situation(*_TEXT.situation("nothing-goes-wrong")),
    Situation(
        _TEXT.name("new-server-and-region-fail"),
        _TEXT.hint("catch-up-before-voting"),
        lambda at: [Crash("c2", at + 250), PowerLoss(("b1", "b2"), at + 300)],
    ),
    LEADER_DIES_DURING_MOVE,
    Situation(
        *_TEXT.situation("network-partitioned-during-move"),
        lambda at: [Partition(("a1", "a2", "c2"), ("b1", "b2", "c1"), at + 700, 3000)],
    ),
    Situation(
        *_TEXT.situation("old-server-and-region-fail"),
        lambda at: [Crash("c1", at + 1600), PowerLoss(("a1", "a2"), at + 1700)],
    ),
    LEADER_MESSAGES_SLOW_DURING_MOVE,
    LEADER_CUT_OFF_WITH_LEARNER,
)
#: The leader fails or is cut off at some step of the move. The delay outlasts a lease.
AIMED = Attack(
    Adversary(
        ("a1",),
        (
            Lose(("ok",)),
            Late(("append_reply", "append_entries"), (2200,)),
            Kill((50,), power=True),
            Isolate((2500,), among=SERVERS),
        ),
        cases=4,
        depth=1,
        since=1000,
        until=2200,
    )
)

# Without the slow clock: it drifts by more than the lab allows.
INCIDENTS = [one for one in runs.game_day().faults if not isinstance(one, ClockDrift)]
DAY = game_day(INCIDENTS, SERVERS, faster=3)


KEPT = situations(PLACES, "any region may vanish", 1, MORE_SHARDS, label="replica placement")
RIGHT = situations(STAYS, "counts are right", 2, *STORED, label="counters are linearizable")
MOVES = situations(
    RUNS, "a copy moves", 1, *MOVED, AIMED, needs=("ShardReplica",), label="moving a replica"
)

LOCAL = situations(NEAR, "reads are near", 1, CALM, label="reads are local")
GRADED = (KEPT, RIGHT, LOCAL, MOVES)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    KEPT,
    RIGHT,
    MOVES,
    last=DAY,
    label="random faults, hidden seeds",
)
