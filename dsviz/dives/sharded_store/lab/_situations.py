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


MORE_SHARDS = Situation(_TEXT["run-more-more-shards"], _TEXT["more-shards"])
CALM = Situation(_TEXT["run-nothing-goes-wrong"], _TEXT["calm"])
STORED = (
    CALM,
    Situation(
        _TEXT["run-responses-lost"],
        _TEXT["responses-lost"],
        lambda at: [Cut("a1", "web", at, 400)],
    ),
    Situation(
        _TEXT["run-region-fails"],
        _TEXT["region-fails"],
        lambda at: [Cut("a1", "web", at, 400), PowerLoss(("a1", "a2"), at + 399)],
    ),
    Situation(
        _TEXT["run-region-one-more"],
        _TEXT["region-one-more-server-down"],
        lambda at: [PowerLoss(("a1", "a2"), at), Crash("b1", at + 50), Restart("b1", at + 900)],
    ),
    Situation(
        _TEXT["run-leader-can-t"],
        _TEXT["leader-can-t-reach-other"],
        lambda at: [Partition(("a1",), OTHERS, at, 2700)],
    ),
    Situation(
        _TEXT["run-region-can-t"],
        _TEXT["region-can-t-reach-other"],
        lambda at: [Partition(("a1", "a2"), ("b1", "b2", "c1", "c2"), at, 2700)],
    ),
    Situation(
        _TEXT["run-followers-responses-delayed"],
        _TEXT["followers-responses-delayed"],
        lambda at: [
            *(Delay(1300, server, "a1", at - 100, 300) for server in OTHERS),
            *silent(at + 200, hears=1400),
        ],
    ),
    Situation(
        _TEXT["run-clocks-run-different"],
        _TEXT["clocks-run-different-speeds"],
        lambda at: [
            ClockDrift("a1", -150_000, at - 900),
            *(ClockDrift(server, 150_000, at - 900) for server in OTHERS),
            *silent(at, hears=150),
        ],
    ),
    Situation(
        _TEXT["run-messages-get-slower"],
        _TEXT["messages-get-slower-slower"],
        lambda at: [Delay(800, at=at), Delay(100, at=at + 1500)],
    ),
)
MOVED = (
    Situation(_TEXT["run-nothing-goes-wrong"], _TEXT["nothing-goes-wrong"]),
    Situation(
        _TEXT["run-new-server-crashes"],
        _TEXT["new-server-crashes-region-b"],
        lambda at: [Crash("c2", at + 250), PowerLoss(("b1", "b2"), at + 300)],
    ),
    Situation(
        _TEXT["run-leader-dies-during"],
        _TEXT["leader-dies-during-move"],
        lambda at, later: [Crash("a1", at + later)],
        after=(600, 950, 1050),
    ),
    Situation(
        _TEXT["run-network-partitioned-during"],
        _TEXT["network-partitioned-during-move"],
        lambda at: [Partition(("a1", "a2", "c2"), ("b1", "b2", "c1"), at + 700, 3000)],
    ),
    Situation(
        _TEXT["run-old-server-switched"],
        _TEXT["old-server-switched-off-region"],
        lambda at: [Crash("c1", at + 1600), PowerLoss(("a1", "a2"), at + 1700)],
    ),
    Situation(
        _TEXT["run-leader-messages-slow"],
        _TEXT["leader-messages-slow-during-move"],
        lambda at: [Delay(450, "a1", server, at, 3000) for server in ("b1", "b2", "c1")],
    ),
    Situation(
        _TEXT["run-leader-cut-off"],
        _TEXT["leader-cut-off-learner"],
        lambda at: [
            Cut("ops", "a1", at + 100, 3000),
            Partition(("a1", "a2", "c2"), ("b1", "b2", "c1"), at + 100, 3000),
        ],
    ),
)
#: The leader fails or is cut off at some step of the move. The delay outlasts a lease.
AIMED = Attack(
    Adversary(
        ("a1",),
        (
            Lose(("ok",)),
            Late(("append_reply", "append_entries", "have", "append"), (2200,)),  # also version 1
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
RIGHT = situations(
    STAYS, "counts are right", 2, *STORED, label=_TEXT["label-counters-linearizable"]
)
MOVES = situations(
    RUNS,
    "a copy moves",
    1,
    *MOVED,
    AIMED,
    needs=("ShardReplica",),
    label=_TEXT["label-moving-replica"],
)

LOCAL = situations(NEAR, "reads are near", 1, CALM, label=_TEXT["label-reads-local"])
GRADED = (KEPT, RIGHT, LOCAL, MOVES)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    KEPT,
    RIGHT,
    MOVES,
    last=DAY,
    label=_TEXT["label-random-faults-hidden"],
)
