"""The check of each step of lab E. Its first situation is the fault that motivates it."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

from dsviz.content._wording import feedback_text
from dsviz.dives.sharded_store.lab import _invariants as invariants
from dsviz.dives.sharded_store.lab import _situations as graded
from dsviz.dives.sharded_store.lab._cluster import App, few_requests, placing
from dsviz.dives.sharded_store.lab._properties import (
    BALANCE,
    JUDGED,
    copies_have_their_place,
    counts_are_right,
    goes_on,
    lease_is_used,
    reads_are_near,
)
from dsviz.dives.sharded_store.lab._situations import MOVED, OTHERS, PLACES, RUNS, STAYS
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.lab import Check, Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import ClockDrift, Crash, Cut, Delay, Partition
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)


def _small(duration: float, **requests: Any) -> Setting:
    """Return the setting of a run whose logs fit into the picture."""

    def cluster(classes: Classes, seed: int, over: float) -> Scenario:
        return few_requests(classes, duration, **requests)

    return replace(STAYS, cluster=cluster)


def _two_counters(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run in which web increments likes and views in turn."""
    run = few_requests(classes, 1300)
    work = (Op("add", key, n, "a1", 250 + 200 * n) for n, key in enumerate(("likes", "views") * 2))
    return replace(run, nodes={**run.nodes, "web": App(operations=tuple(work), timeout=9e4)})


def _reused(*chosen: Situation) -> list[Situation]:
    """Return graded situations for a step. A move keeps the cluster of its graded check."""
    return [replace(one, setting=RUNS) if one in MOVED else one for one in chosen]


def _shard(id: str, cls: str, properties: tuple[Property, ...], *chosen: Situation) -> Check:
    return step(id, replace(STAYS, promises=properties), {"ShardReplica": cls}, *chosen)


def _planner(id: str, cls: str, balanced: int, shards: int) -> Check:
    """Return a check that begins with this many shards, and has `balanced` parts of `BALANCE`."""
    spread = partial(copies_have_their_place, balance=BALANCE[:balanced])
    small = replace(PLACES, cluster=partial(placing, ((shards, 3),)))
    return step(
        id,
        replace(PLACES, promises=(no_errors, spread)),
        {"Placement": cls},
        Situation(f"{shards} shards on nine servers", "", setting=small),
        Situation(_TEXT.name("more-shards-and-servers"), ""),
    )


COUNTING = (no_errors, counts_are_right, goes_on)
CONFIRMING = (*COUNTING, partial(invariants.reads_are_sure, lease=0))
LEASING = (*COUNTING, partial(invariants.reads_are_sure, lease=invariants.LEASE))
MOVING = (no_errors, invariants.adds_before_removing, invariants.moves_step_by_step, *COUNTING[1:])

COUNT_ADVICE = _TEXT.hint("count-advice")
INCREMENTS = Situation(
    _TEXT.name("increments"),
    COUNT_ADVICE,
    setting=_small(1300, web=(250, 850), app=(600,), reads=(520, 1150)),
)
NEW_LEADER = Situation(
    _TEXT.name("new-leader"),
    COUNT_ADVICE,
    lambda at: [Crash("a1", at)],
    setting=_small(5700, web=(250, 1100)),
)
PER_KEY: tuple[Property, ...] = (
    no_errors,
    *(partial(counts_are_right, key=key) for key in ("likes", "views")),
)
TWO_KEYS = Situation(*_TEXT.situation("two-keys"), setting=replace(STAYS, cluster=_two_counters))
LOST_RESPONSE = Situation(
    *_TEXT.situation("lost-response"),
    lambda at: [Cut("a1", "web", at, 250)],
    setting=_small(2000, web=(250, 1050), app=(600,), reads=(1850,)),
)
DEPOSED = Situation(
    *_TEXT.situation("deposed"),
    lambda at: [Partition(("a1",), OTHERS, at)],
    setting=_small(4800, web=(250, 1100), reads=(700, 3850)),
)
BARE_MAJORITY = Situation(
    *_TEXT.situation("bare-majority"),
    lambda at: [Crash("b1", at), Crash("b2", at)],
    setting=_small(5700, web=(250,), reads=(1100,)),
)
LOCAL_READS = Situation(
    _TEXT.name("local-reads"), "", setting=_small(1600, web=(250,), reads=(720, 1320))
)
SLOW_ACKS = Situation(
    _TEXT.name("slow-acks"),
    _TEXT.hint("late-confirmation"),
    lambda at: [Delay(2100, server, "a1", at) for server in OTHERS],
    setting=_small(7600, web=(250,), reads=(3050,)),
)
DRIFT = Situation(
    _TEXT.name("drift"),
    _TEXT.hint("lease-under-drift"),
    lambda at: [
        ClockDrift("a1", -150_000, 100),
        *(ClockDrift(server, 150_000, 100) for server in OTHERS),
        Partition(("a1",), OTHERS, 1150),
    ],
    setting=_small(4000, web=(250, 1200), reads=(720, 3300)),
)
# The last confirmed heartbeat is sent at 885 ms, so the longest safe lease ends at 2,285 ms.
LATE_READ = Situation(
    *_TEXT.situation("late-read"),
    lambda at: [Partition(("a1",), OTHERS, at)],
    setting=_small(2280, web=(250,), reads=(2250,)),
)
MOVE = Situation(*_TEXT.situation("move"), setting=_small(5600, web=(250, 2450), move=1020))
INTERRUPTED = Situation(
    _TEXT.name("interrupted"),
    _TEXT.hint("resume-move"),
    lambda at: [Crash("a1", at + 200)],
    setting=_small(5900, web=(250,), move=1020),
)
SPLIT = Situation(
    *_TEXT.situation("split"),
    lambda at: [Partition(("a1", "a2", "c2"), ("b1", "b2", "c1"), at - 100, 1500)],
    setting=_small(7000, web=(250,), move=1020),
)
EMPTY_MEMBER = Situation(
    _TEXT.name("empty-member"),
    _TEXT.hint("catch-up-before-voting"),
    lambda at: [Crash("b1", at + 60), Crash("b2", at + 60), Crash("c2", at + 250)],
    setting=_small(6100, web=(250, 1450), move=1020),
)
CATCH_UP = replace(MOVE, advice=_TEXT.hint("catch-up"))
READS = _reused(
    graded.LEADER_CANNOT_REACH_OTHER_SERVERS,
    graded.REGION_CANNOT_REACH_OTHER_SERVERS,
    graded.FOLLOWERS_RESPONSES_DELAYED,
    graded.MESSAGES_GET_SLOWER_AND_SLOWER,
)

CHECKS = (
    _shard("increment", "CounterReplica", COUNTING, INCREMENTS, NEW_LEADER),
    _shard("increment", "CounterReplica", PER_KEY, TWO_KEYS),
    _shard(
        "deduplicate",
        "Deduplicator",
        COUNTING,
        LOST_RESPONSE,
        *_reused(graded.CALM, graded.RESPONSES_LOST, graded.REGION_FAILS),
    ),
    _shard("read-index", "ConfirmedReader", CONFIRMING, DEPOSED, BARE_MAJORITY, *READS[1:]),
    _shard("lease", "LeaseReader", (no_errors, reads_are_near), LOCAL_READS),
    _shard("lease", "LeaseReader", LEASING, *READS[:3], SLOW_ACKS),
    _shard(
        "drift",
        "SafeLeaseReader",
        JUDGED,
        DRIFT,
        *READS[:3],
        *_reused(graded.CLOCKS_RUN_AT_DIFFERENT_SPEEDS),
    ),
    _shard("drift", "SafeLeaseReader", (no_errors, reads_are_near), LOCAL_READS),
    _shard("drift", "SafeLeaseReader", (no_errors, lease_is_used), LATE_READ),
    _shard("move", "Mover", MOVING, MOVE, INTERRUPTED),
    _shard(
        "one-change",
        "CarefulMover",
        MOVING,
        SPLIT,
        MOVE,
        *_reused(graded.LEADER_MESSAGES_SLOW_DURING_MOVE),
    ),
    _shard(
        "learner",
        "ShardReplica",
        JUDGED,
        EMPTY_MEMBER,
        CATCH_UP,
        *_reused(graded.LEADER_DIES_DURING_MOVE, graded.LEADER_CUT_OFF_WITH_LEARNER),
    ),
    _planner("regions", "RegionPlanner", 0, 3),
    _planner("balance", "BalancedPlanner", 1, 6),
    _planner("leaders", "Placement", 2, 18),
)
