"""The check of each step of lab A. Its first situation is the fault that motivates it."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

from dsviz.content._wording import feedback_text
from dsviz.dives.message_log.lab import _invariants as invariants
from dsviz.dives.message_log.lab._cluster import BROKERS, few_records
from dsviz.dives.message_log.lab._properties import (
    JUDGED,
    goes_on,
    in_order,
    no_record_twice,
    nothing_is_lost,
    readers_agree,
)
from dsviz.dives.message_log.lab._situations import (
    FOLLOWING,
    LEADING,
    REELECTED,
    RUNS,
    STALE,
    STARTING,
    TRUNCATED,
)
from dsviz.dives.message_log.lab._step_properties import (
    acknowledges_when_committed,
    all_are_acknowledged,
    fetches_after_records,
    high_watermark_never_falls,
    nothing_stays_lost,
    offsets_are_right,
    only_b1_handles_requests,
    records_are_complete,
    replies_once,
)
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import (
    Situation,
    step,
)
from dsviz.grading.lab import Check, Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)


def _small(name: str, advice: str, duration: float, *faults: Fault, **times: Any) -> Situation:
    """Return a situation whose logs fit into the picture. See `few_records` for the `times`."""

    def cluster(classes: Classes, seed: int, over: float) -> Scenario:
        return few_records(classes, duration, reads_again=True, **times)

    return Situation(name, advice, lambda at: faults, setting=replace(RUNS, cluster=cluster))


def _step(id: str, cls: str, properties: tuple[Property, ...], *chosen: Situation) -> Check:
    judges = (nothing_stays_lost if one is nothing_is_lost else one for one in properties)
    setting = replace(RUNS, promises=(no_errors, *judges))
    return step(id, setting, {"KafkaBroker": cls}, *chosen)


def _cut_off_followers(at: float, duration: float) -> list[Fault]:
    return [Cut("b1", follower, at, duration) for follower in BROKERS[1:]]


STORING = (no_record_twice, in_order, nothing_is_lost)
APPENDING = (*STORING, offsets_are_right, all_are_acknowledged)
COMMITTING = (
    relies_on("faults")(partial(invariants.reveals_only_what_is_safe, reads=False)),
    replies_once,
    *STORING,
    goes_on,
)
# With only one follower cut off, the logs diverge, which a later step repairs.
_SAFE = relies_on("faults")(partial(invariants.reveals_only_what_is_safe))
READING = (_SAFE, *STORING, goes_on)
COPYING = (readers_agree, *STORING, invariants.reveals_only_what_is_safe, goes_on)

THREE_RECORDS = _small(*_TEXT.situation("three-records"), 200, p1=(50, 125), p2=(85,))
_RETRY = _TEXT.hint("retry")
LOST_ACK = _small(
    _TEXT.name("lost-ack"), _RETRY, 200, Cut("b1", "p1", 45, 20), p1=(50, 125), p2=(65,)
)
_ORDER = _TEXT.hint("order")
LOST_REQUESTS = (
    _small(_TEXT.name("request-lost"), _ORDER, 160, Cut("p1", "b1", 45, 15), p1=(50, 65)),
    _small(
        _TEXT.name("later-request-lost"),
        _ORDER,
        200,
        Cut("p1", "b1", 45, 15),
        p1=(10, 50, 65),
        p2=(15, 25, 125),
    ),
    _small(
        _TEXT.name("older-record-retried"), _ORDER, 160, Cut("b1", "p1", 45, 15), p1=(10, 50, 65)
    ),
)
_STATE = _TEXT.hint("state")
FAILOVERS = (
    _small(
        _TEXT.name("acknowledgment-lost-and-leader-crashes"),
        _STATE,
        260,
        Cut("b1", "p1", 45, 25),
        Crash("b1", 70),
        p1=(50,),
        p2=(20,),
    ),
    _small(
        _TEXT.name("leader-crashes-between-two-records"),
        _STATE,
        300,
        Crash("b1", 70),
        p1=(20, 50, 205),
        p2=(25, 210),
    ),
)
_COMMIT = _TEXT.hint("commit")
UNREPLICATED = (
    _small(
        _TEXT.name("crash-before-replication"),
        _COMMIT,
        260,
        *_cut_off_followers(40, 30),
        Crash("b1", 70),
        p1=(50,),
    ),
    replace(THREE_RECORDS, advice=_COMMIT),
    _small(_TEXT.name("one-follower-behind"), _COMMIT, 200, Cut("b1", "b3", 40, 50), p1=(50,)),
    _small(
        _TEXT.name("isr-shrinks-to-leader"), _COMMIT, 420, *_cut_off_followers(40, 200), p1=(50,)
    ),
    _small(_TEXT.name("two-records-committed-together"), _COMMIT, 140, p1=(50,), p2=(51,)),
    _small(
        *_TEXT.situation("follower-leaves-isr-and-joins-again"),
        200,
        Crash("b3", 80),
        Restart("b3", 85),
        p1=(50,),
    ),
)
_READ = _TEXT.hint("read")
EARLY_READ = _small(
    _TEXT.name("early-read"),
    _READ,
    300,
    *_cut_off_followers(80, 30),
    Crash("b1", 110),
    p1=(50, 85),
    reads=(100,),
)
_DEPOSED = (Partition(("b1",), ("b2", "b3", "ctl"), 80, 140), Cut("p1", "b2", 80, 230))
LONGER_LOG = _small(
    *_TEXT.situation("longer-log"), 400, *_DEPOSED, p1=(50, 85), p2=(265,), reads=(305,)
)
OTHER_RECORD = _small(
    *_TEXT.situation("other-record"), 400, *_DEPOSED, p1=(50, 85), p2=(185,), reads=(305,)
)
LATE_RESPONSE = _small(
    *_TEXT.situation("late-response"),
    280,
    Delay(50, "b1", "b2", 70, 15),
    Crash("b1", 115),
    p1=(50, 85),
)
EMPTY_LEADER = _small(
    *_TEXT.situation("empty-leader"),
    240,
    PowerLoss("b1", 80),
    Restart("b1", 85),
    Delay(20, "b1", "ctl", 85, 20),
    p1=(50,),
)
OLD_REQUEST = _small(
    *_TEXT.situation("old-request"),
    580,
    _DEPOSED[0],
    Cut("p1", "b2", 80, 230),
    Cut("p1", "b1", 90, 380),
    Crash("b2", 300),
    p1=(50, 85),
    p2=(185,),
)
STALE_WATERMARK = _small(
    _TEXT.name("stale-watermark"),
    OLD_REQUEST.advice,
    300,
    Cut("b1", "b2", 66, 20),
    Crash("b3", 70),
    Restart("b3", 75),
    Crash("b1", 85),
    p1=(50,),
)
ALL_CRASH = _small(
    *_TEXT.situation("all-crash"),
    260,
    *(Crash(broker, 110) for broker in BROKERS),
    *(Restart(broker, 130) for broker in BROKERS),
    p1=(50, 85),
)
TWO_RESTARTS = _small(
    _TEXT.name("two-restarts"),
    ALL_CRASH.advice,
    380,
    *(Crash(broker, at) for at in (110, 230) for broker in BROKERS),
    *(Restart(broker, at) for at in (130, 250) for broker in BROKERS),
    p1=(50, 85),
)
TORN = _small(
    *_TEXT.situation("torn"),
    300,
    PowerLoss("b3", 170, torn=True),
    Restart("b3", 175),
    p1=(50, 105, 115, 125, 135, 145),
)

CHECKS = (
    _step(
        "append",
        "Appender",
        (only_b1_handles_requests, records_are_complete, *APPENDING),
        THREE_RECORDS,
    ),
    _step("deduplicate", "Deduplicator", APPENDING, LOST_ACK),
    _step("order", "OrderedLeader", APPENDING, *LOST_REQUESTS),
    _step("producer-state", "IdempotentLeader", APPENDING, *FAILOVERS),
    _step(
        "commit",
        "CommittingLeader",
        (
            *COMMITTING,
            all_are_acknowledged,
            acknowledges_when_committed,
            high_watermark_never_falls,
        ),
        *UNREPLICATED,
    ),
    _step("commit", "CommittingLeader", COMMITTING, *LEADING),
    _step("read", "ReadableBroker", READING, EARLY_READ, replace(THREE_RECORDS, advice=_READ)),
    _step(
        "truncate",
        "TruncatingFollower",
        (*COPYING, all_are_acknowledged, fetches_after_records),
        LONGER_LOG,
    ),
    _step(
        "epochs",
        "EpochBroker",
        COPYING,
        OTHER_RECORD,
        replace(THREE_RECORDS, advice=OTHER_RECORD.advice),
        FOLLOWING[0],
        *FOLLOWING[3:],
    ),
    _step("late-response", "CarefulFollower", (*COPYING, all_are_acknowledged), LATE_RESPONSE),
    _step("fence", "FencedBroker", JUDGED[1:], EMPTY_LEADER, STALE),
    _step(
        "waiting", "ReelectedLeader", JUDGED[1:], OLD_REQUEST, STALE_WATERMARK, REELECTED, TRUNCATED
    ),
    _step("reload", "ReloadingBroker", JUDGED[1:], ALL_CRASH, TWO_RESTARTS),
    _step("gap", "KafkaBroker", JUDGED[1:], TORN, *STARTING),
)
