"""The faults of lab 14, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.topic_partitioning.lab._cluster import Takes, cluster, odd_keys
from dsviz.concepts.topic_partitioning.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Pause, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, PROMISES, ("Producer", "Consumer"), {"Consumer": Takes})
SMALL = Setting(
    partial(cluster, grows=False), PROMISES, ("Producer", "Consumer"), {"Consumer": Takes}
)

CALM = Situation(*_TEXT.situation("calm"))
ODD_KEYS = Situation(*_TEXT.situation("odd-keys"), setting=replace(SMALL, cluster=odd_keys))
STANDS_STILL = (
    Situation(*_TEXT.situation("growth-with-t0-paused"), lambda at: [Pause("t0", at, 160)]),
    Situation(*_TEXT.situation("growth-with-t2-paused"), lambda at: [Pause("t2", at, 160)]),
    Situation(
        *_TEXT.situation("five-with-all-paused"),
        lambda at: [Pause(log, at + 95, 190) for log in ("t0", "t1", "t2", "t3")],
    ),
    Situation(*_TEXT.situation("five-with-t0-paused"), lambda at: [Pause("t0", at + 95, 190)]),
    Situation(*_TEXT.situation("two-growths-with-t2-paused"), lambda at: [Pause("t2", at, 260)]),
)
HEARS = (
    Situation(
        *_TEXT.situation("metadata-update-delayed"), lambda at: [Delay(120, "ctl", "p", 228, 10)]
    ),
    Situation(
        *_TEXT.situation("producer-misses-metadata-version"),
        lambda at: [Cut("ctl", "p", at, 329 - at), Pause("t0", at + 100, 160)],
    ),
    Situation(
        *_TEXT.situation("producer-messages-duplicated"),
        lambda at: [Duplicate(1.0, "p", "t0", at, 250), Pause("t2", at, 160)],
    ),
)


def _restarts(at: float, after: float) -> list[Fault]:
    return [Crash("c", at + after), Restart("c", at + after + 10)]


FORGETS = (
    Situation(
        *_TEXT.situation("consumer-down-while-topic-grows"),
        lambda at: [Crash("c", at), Restart("c", at + 120)],
    ),
    Situation(
        *_TEXT.situation("crash-between-barriers"),
        lambda at, after: [Pause("t2", at, 180), *_restarts(at, after)],
        after=(100, 190),
    ),
    Situation(
        *_TEXT.situation("crash-between-barrier-copies"),
        lambda at, crash: [
            Duplicate(1.0, "p", "t0", 231, 2),
            Pause("t2", at, 180),
            *_restarts(crash, 0),
        ],
        after=(237, 241),  # the first copy reaches the consumer at 236 ms, or just after a record
    ),
)


METADATA, BARRIERS = ("metadata",), ("barrier",)
#: It starts from runs with a paused partition, so that faults hit while records are held back.
AIMED = Attack(
    Adversary(
        ("p", "c"),
        (
            Lose(METADATA),
            Late(METADATA, (30, 120)),
            Repeat(BARRIERS),
            Kill((2, 40), ("c",)),
            Freeze((60,), ("t0", "t1", "t2", "t3")),
        ),
        cases=9,
        since=225,
        until=345,
        reach=40,
    ),
    (STANDS_STILL[1], STANDS_STILL[3]),
)


ORDER = situations(
    RUNS,
    "in order while it grows",
    2,
    CALM,
    ODD_KEYS,
    *STANDS_STILL,
    label="order while the topic grows",
)
NEWS = situations(RUNS, "whatever it hears", 1, *HEARS, label="late and duplicate messages")
AGAIN = situations(RUNS, "after a restart", 2, *FORGETS, AIMED)
GRADED = (ORDER, NEWS, AGAIN)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, *GRADED, label="random faults (hidden)"
)
