"""The check of each step of lab 23. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dsviz.concepts.caching.lab import _situations as runs
from dsviz.concepts.caching.lab._cluster import reads, write
from dsviz.concepts.caching.lab._situations import RUNS
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import step
from dsviz.sim.faults import Delay

_TEXT = feedback_text(__file__)

WRITES = (runs.CHANGE, runs.SLOW_UPDATE, runs.SLOW_DELETE)
LEASES = (runs.STALE_SET, runs.OLD_LEASE, runs.TWO_LEASES, runs.TWO_KEYS, runs.READS)
RETRIES = (runs.LOST_DELETE, runs.LOST_CALLS, runs.CACHE_DOWN, runs.DB_PAUSES, runs.DUPLICATES)

READ_IN_BETWEEN = runs._scripted(
    _TEXT.name("read-in-between"),
    runs.SLOW_UPDATE.advice,
    [*reads((10, 54, 60, 110), apps=runs.APP1), write(50)],
    Delay(20, "app2", "db", 50, 20),
)

CHECKS = (
    step("read", RUNS, {"App": "ReadingApp"}, runs.READS),
    step("write", RUNS, {"App": "WritingApp"}, *WRITES, READ_IN_BETWEEN),
    step("lease", RUNS, {"App": "LeaseApp", "Cache": "LeaseCache"}, *LEASES),
    step(
        "coalesce",
        RUNS,
        {"App": "WaitingApp", "Cache": "CoalescingCache"},
        runs.HOT,
        runs.HOT_CHANGE,
        runs.TWO_KEYS,
        runs.LATE_READ,
    ),
    step(
        "expire",
        RUNS,
        {"App": "WaitingApp", "Cache": "ExpiringCache"},
        runs.HOLDER_CRASHES,
        runs.CROWD_WAITS,
        runs.HOT,
        runs.OLD_LEASE,
    ),
    step("retry", RUNS, {"App": "App", "Cache": "ExpiringCache"}, *RETRIES),
    step(
        "token",
        RUNS,
        {"App": "App", "Cache": "Cache"},
        runs.CACHE_RESTARTS,
        runs.OLD_LEASE,
        runs.COMES_BACK,
    ),
    step(
        "relay",
        RUNS,
        {"App": "App", "Cache": "Cache", "Relay": "Relay"},
        runs.WRITER_CRASHES,
        *runs.RELAY_FAULTS,
        runs.HOT_CHANGE,
    ),
)
