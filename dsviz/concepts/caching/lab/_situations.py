"""The faults of lab 23, and its graded checks.

Most races here are a few ms wide, so each has a small workload of its own with fixed times.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from dsviz.concepts.caching.demos import APPS
from dsviz.concepts.caching.lab._cluster import (
    RESPONSE_MS,
    PlainCache,
    busy_shop,
    reads,
    shop,
    write,
)
from dsviz.concepts.caching.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Pause, Reorder, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)

RUNS = Setting(busy_shop, PROMISES, ("App", "Cache", "Relay"), {"Cache": PlainCache}, begin=200)
APP1, APP2 = APPS[:1], APPS[1:]


def _scripted(name: str, advice: str, work: Iterable[Op], *faults: Fault) -> Situation:
    """Return a situation that lasts until the response to its last request is due."""
    ops = tuple(work)

    def cluster(classes: Classes, seed: int, over: float) -> Scenario:
        last = max(over, *(op.at or 0 for op in ops))
        return shop(classes, ops, last + RESPONSE_MS + 10)

    return Situation(
        name, advice, lambda at: faults, setting=replace(RUNS, cluster=cluster, begin=0)
    )


READS = _scripted(*_TEXT.situation("reads"), reads((10, 50, 90, 130), "tea tea jam jam"))
CHANGE = _scripted(*_TEXT.situation("change"), [*reads((10, 100, 140)), write(50)])
SLOW_UPDATE = _scripted(
    *_TEXT.situation("slow-update"),
    [*reads((10, 54, 90), apps=APP1), write(50)],
    Delay(20, "app2", "db", 50, 10),
)
SLOW_DELETE = _scripted(
    *_TEXT.situation("slow-delete"),
    [*reads((10, 72, 130), apps=APP1), write(50)],
    Delay(25, "app2", "cache", 60, 15),
)
STALE_SET = _scripted(
    *_TEXT.situation("stale-set"),
    [*reads((10, 130, 170), apps=APP1), write(35)],
    Pause("app1", 27, 60),
)
OLD_LEASE = _scripted(
    *_TEXT.situation("old-lease"),
    [*reads((10, 110, 145)), write(30)],
    Delay(90, "app1", "cache", 27, 5),
)
TWO_LEASES = _scripted(
    *_TEXT.situation("two-leases"),
    [*reads((10, 39, 70), apps=APP1), write(15)],
    Delay(20, "db", "app1", 25, 10),
)
LATE_READ = _scripted(
    *_TEXT.situation("late-read"),
    [*reads((10, 48), apps=APP1), write(15)],
    Delay(24, "db", "app1", 25, 10),
)
TWO_KEYS = _scripted(*_TEXT.situation("two-keys"), reads((10, 12, 70, 72), "tea jam", APP1))
HOT = _scripted(*_TEXT.situation("hot"), reads((10, 14, 18, 22, 70)))
HOT_CHANGE = _scripted(
    *_TEXT.situation("hot-change"), [*reads((*range(10, 110, 4), *range(120, 420, 30))), write(60)]
)
HOLDER_CRASHES = _scripted(
    *_TEXT.situation("holder-crashes"),
    [*reads((10,), apps=APP1), *reads((30,), apps=APP2)],
    Crash("app1", 20),
)
CROWD_WAITS = _scripted(
    *_TEXT.situation("crowd-waits"),
    [*reads((10,), apps=APP1), *reads(range(30, 54, 3), apps=APP2)],
    Crash("app1", 20),
)
LOST_DELETE = _scripted(
    *_TEXT.situation("lost-delete"),
    [*reads((10, 120, 160, 250), apps=APP1), write(50)],
    Cut("app2", "cache", 60, 110),
)
LOST_CALLS = _scripted(
    *_TEXT.situation("lost-calls"),
    [*reads((10, 30, 300), "tea jam"), write(35)],
    Cut("app1", "cache", 10, 60),
    Cut("app2", "db", 30, 60),
)
CACHE_DOWN = _scripted(
    *_TEXT.situation("cache-down"),
    reads(range(30, 110, 10)),
    Crash("cache", 20),
    Restart("cache", 160),
)
DB_PAUSES = _scripted(*_TEXT.situation("db-pauses"), reads(range(10, 70, 10)), Pause("db", 5, 320))
CACHE_RESTARTS = _scripted(
    *_TEXT.situation("cache-restarts"),
    [*reads((10, 110, 145)), write(50)],
    Delay(90, "app1", "cache", 27, 5),
    Crash("cache", 35),
    Restart("cache", 40),
)
COMES_BACK = _scripted(
    *_TEXT.situation("comes-back"),
    [*reads((10, 110)), write(50)],
    Crash("cache", 80),
    Restart("cache", 90),
)
DUPLICATES = Situation(
    *_TEXT.situation("duplicates"),
    lambda at: [Duplicate(1.0, app, to, 0, at) for app in APPS for to in ("cache", "db")],
)


def _with_paused_relay(race: Situation) -> Situation:
    """Return a race in which the relay cannot hide a stale entry by deleting it in time."""
    return replace(race, faults=lambda at: [*race.faults(at), Pause("relay", 1, 180)])


def _after_the_commit(name: str, advice: str, calm: float, *faults: Fault) -> Situation:
    """Return a situation in which app2 commits two writes, and crashes before it deletes."""
    times = (10, 25, calm + 205, calm + 220)
    work = [*reads(times, "tea jam", APP1), write(50), write(51, 5, "jam")]
    return _scripted(name, advice, work, Crash("app2", 60), *faults)


WRITER_CRASHES = _scripted(
    *_TEXT.situation("writer-crashes"), [*reads((10, 280), apps=APP1), write(50)], Crash("app2", 65)
)
RELAY_FAULTS = (
    _after_the_commit(*_TEXT.situation("relay-deletes-lost"), 220, Cut("relay", "cache", 60, 160)),
    _after_the_commit(*_TEXT.situation("relay-polls-lost"), 220, Cut("relay", "db", 0, 220)),
    _after_the_commit(
        *_TEXT.situation("relay-crashes"),
        190,
        Cut("relay", "cache", 60, 120),
        Crash("relay", 180),
        Restart("relay", 190),
    ),
    _scripted(
        *_TEXT.situation("key-changes-again"),
        [*reads((10, 170, 430), apps=APP1), write(30), write(200, 14)],
        Crash("app2", 215),
    ),
    _scripted(
        *_TEXT.situation("outbox-rows-arrive-out-of-order"),
        [
            *reads((10, 25, 510, 525), "tea jam", APP1),
            write(50),
            write(51, 5, "jam"),
            *(write(52 + n, 3 + n, "rice") for n in range(6)),  # each can overtake tea and jam
        ],
        Crash("app2", 60),
        Cut("relay", "db", 0, 160),
        Reorder(45, "db", "relay", 160, 90),
    ),
)

RACES = (
    *(SLOW_UPDATE, SLOW_DELETE, STALE_SET, OLD_LEASE, TWO_LEASES, LATE_READ),
    *(LOST_DELETE, CACHE_RESTARTS),
)
LOADS = (READS, TWO_KEYS, HOT, HOT_CHANGE, CROWD_WAITS, CACHE_DOWN, DB_PAUSES)
FAILURES = (HOLDER_CRASHES, LOST_CALLS, DUPLICATES, WRITER_CRASHES, *RELAY_FAULTS)
GRADED = (
    situations(RUNS, "fresh reads", 2, CHANGE, COMES_BACK, *map(_with_paused_relay, RACES)),
    situations(RUNS, "no stampedes", 1, *LOADS),
    situations(RUNS, "recovery", 2, *FAILURES),
)
HIDDEN = hidden(RUNS, "random faults", 3, *GRADED)
