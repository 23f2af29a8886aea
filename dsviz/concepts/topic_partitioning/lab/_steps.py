"""The check of each step of lab 14. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from random import Random
from zlib import crc32

from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.topic_partitioning.lab import _invariants as invariants
from dsviz.concepts.topic_partitioning.lab._cluster import (
    HOT,
    PLACES,
    WITHIN,
    App,
    cluster,
    shop_key,
)
from dsviz.concepts.topic_partitioning.lab._invariants import LOGS
from dsviz.concepts.topic_partitioning.lab._properties import (
    PROMISES,
    goes_on,
    in_its_log,
    keys_in_order,
)
from dsviz.concepts.topic_partitioning.lab._situations import (
    CALM,
    FORGETS,
    HEARS,
    ODD_KEYS,
    RUNS,
    STANDS_STILL,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import (
    Setting,
    Situation,
    step,
)
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Pause, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

MOVING_KEY = shop_key(Random(0), PLACES[0])  # in t0, then in t1, and then in t4


def few_records(
    records: Sequence[tuple[str, float]], classes: Classes, seed: int, over: float, wait: float = 30
) -> Scenario:
    """Return a run with only these (key, time) records, which is small enough to follow."""
    keys = [key for key, _ in records]
    writes = [
        Op("write", key, keys[: n + 1].count(key), "p", at) for n, (key, at) in enumerate(records)
    ]
    made = cluster(classes, seed, over)
    nodes = {**made.nodes, "app": App(operations=tuple(writes), timeout=5000.0)}
    return replace(made, nodes=nodes, duration=max(over, records[-1][1]) + wait)


def follows_crc32(trace: Trace) -> Verdict:
    """Check each record's partition while the producer still has the given hash function."""
    name, label = "in its log", "records go to the right partition"
    for event in trace.select("deliver", kind="produce"):
        key, digest = event.data.key, crc32(event.data.key.encode())
        right = f"t{digest % 2**31 % LOGS[1]}"
        if event.node != right:
            said = f"{key} went to {event.node} instead of {right} (its hash is {digest:#010x})"
            return Verdict(name, "violated", said, event.time, (event.seq,), label=label)
    return Verdict(name, "ok", "Every record went to the partition of its hash.", label=label)


def resizes_once(trace: Trace) -> Verdict:
    """Check that a repeat of the metadata does not make the producer send its barriers again."""
    sent: set[tuple[str, int]] = set()
    for one in timeline(trace):
        if one.sends("barrier"):
            barrier = (one.data.dst, one.field("version"))
            if barrier in sent:
                did = f"sent {barrier[0]} a second barrier for version {barrier[1]}"
                return one.violates(invariants.ONCE, did, "although it already had that version")
            sent.add(barrier)
    return Verdict(invariants.ONCE, "ok", "Each barrier was sent once.")


def _few(records: Sequence[tuple[str, float]], *properties: Property, wait: float = 30) -> Setting:
    build = partial(few_records, records, wait=wait)
    return replace(RUNS, cluster=build, promises=(no_errors, *properties), begin=0, spread=1)


def _producer(name: str) -> dict[str, str]:
    return {"Producer": name}


def _consumer(name: str) -> dict[str, str]:
    return {"Producer": "Producer", "Consumer": name}


SHOPS = [(f"shop-{number}", 5.0 + 8 * turn) for turn, number in enumerate((1, 2, 3, 4, 1, 2, 7))]
HOT_RECORDS = [(key, 5.0 + 8 * turn) for turn, key in enumerate((HOT, HOT, HOT, "shop-1", HOT))]
MOVES = [(MOVING_KEY, at) for at in (200.0, 220.0, 240.0)]
MOVES_TWICE = [(MOVING_KEY, at) for at in (220.0, 300.0, 340.0, 356.0)]
ONE_RESIZE = _few(MOVES, in_its_log, keys_in_order)
PRODUCING = replace(RUNS, promises=(no_errors, in_its_log))

BY_HASH = Situation(*_TEXT.situation("by-hash"))
LIKE_JAVA = Situation(*_TEXT.situation("like-java"))
SALTS = Situation(*_TEXT.situation("salts"))
SIMILAR_KEY = Situation(
    *_TEXT.situation("similar-key"),
    setting=_few([(HOT[:3], at) for at in (5.0, 13.0, 21.0)], in_its_log),
)
OLD_PARTITION_PAUSES = replace(STANDS_STILL[0], faults=lambda at: [Pause("t0", 215, 50)])
CRASH = replace(
    FORGETS[1],
    faults=lambda at: [Pause("t0", 215, 50), Crash("c", 250), Restart("c", 255)],
    after=(),
)

CHECKS = (
    step(
        "partition",
        _few(SHOPS, follows_crc32),
        _producer("BasicProducer"),
        BY_HASH,
        replace(ODD_KEYS, advice=BY_HASH.advice),
    ),
    step("murmur", _few(SHOPS, in_its_log), _producer("Murmur2Producer"), LIKE_JAVA, ODD_KEYS),
    step(
        "salt",
        _few(HOT_RECORDS, in_its_log),
        _producer("SaltingProducer"),
        SALTS,
        ODD_KEYS,
        SIMILAR_KEY,
    ),
    step("metadata", _few(MOVES_TWICE, in_its_log), _producer("VersionedProducer"), HEARS[0]),
    step("metadata", PRODUCING, _producer("VersionedProducer"), *HEARS[:2]),
    step(
        "barrier",
        _few(MOVES, *PROMISES[1:], resizes_once, wait=WITHIN),
        _producer("Producer"),
        OLD_PARTITION_PAUSES,
    ),
    step("barrier", RUNS, _producer("Producer"), CALM, STANDS_STILL[3], HEARS[1]),
    step("wait", ONE_RESIZE, _consumer("WaitingConsumer"), OLD_PARTITION_PAUSES),
    step("wait", RUNS, _consumer("WaitingConsumer"), *STANDS_STILL, *HEARS[1:]),
    step(
        "crash", _few(MOVES, keys_in_order, goes_on, wait=WITHIN + 5), _consumer("Consumer"), CRASH
    ),
    step("crash", RUNS, _consumer("Consumer"), *FORGETS),
)
