"""The faults of lab B, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.content._wording import feedback_text
from dsviz.dives.replicated_database import runs
from dsviz.dives.replicated_database.lab import _invariants as invariants
from dsviz.dives.replicated_database.lab._cluster import MONITORS, SERVERS, cluster, few_writes
from dsviz.dives.replicated_database.lab._properties import ANSWERED, JUDGED
from dsviz.grading._checking.adversary import Adversary, Freeze, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Setting,
    Situation,
    hidden,
    situations,
)
from dsviz.grading.kit.game_day import game_day
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, Pause, PowerLoss, Restart

_TEXT = feedback_text(__file__)


def alone(at: float, duration: float) -> list[Fault]:
    """Cut the primary a off from all but the cash machine, which knows no other server."""
    return [
        Partition(("a",), ("b", "c", *MONITORS), at, duration),
        Cut("app", "a", at, duration),
    ]


def with_a_reader(at: float, monitors: tuple[str, ...] = MONITORS) -> list[Fault]:
    """Leave the old primary only a reader; these monitors can't reach it either.

    Writers are cut off from it a little earlier: a read waits for what is on its way.
    """
    quiet = [Cut(writer, "a", at - 25, 325) for writer in ("app", "atm")]
    return [*quiet, Partition(("a", "reader"), ("b", "c", "app", "atm", *monitors), at, 300)]


def late_request(at: float) -> list[Fault]:
    """Keep b a candidate in epoch 1, which a wins, until its request reaches c in epoch 2."""
    return [
        Partition("a", "b", 0, at + 200),
        Delay(40, "c", "a", 0, 20),  # so that b starts an election too
        Delay(at + 150, "b", "c", 0, 40),
        *(Cut(monitor, "b", 35, at + 165) for monitor in MONITORS),  # it starts no other one
        Crash("a", at),
        Restart("a", at + 5),
    ]


RUNS = Setting(partial(cluster, "Database"), JUDGED, ("Database",))
STORES = Setting(partial(cluster, "Database"), JUDGED[:-1], ("Database",))

CALM = Situation(*_TEXT.situation("calm"))
COPIES = (
    CALM,
    Situation(*_TEXT.situation("standby-cut-off-for-while"), lambda at: [Cut("a", "c", at, 120)]),
)
KEPT = (
    Situation(
        *_TEXT.situation("acknowledgments-lost"),
        lambda at: [Cut(server, "app", at, 100) for server in SERVERS],
    ),
    Situation(
        *_TEXT.situation("primary-cut-off-and-then-crashes"),
        lambda at: [Cut("a", "b", at, 60), Cut("a", "c", at, 60), Crash("a", at + 60)],
    ),
    Situation(
        *_TEXT.situation("standby-behind-first-candidate"),
        lambda at: [Cut("a", "b", at, 90), Crash("a", at + 90)],
    ),
    Situation(
        *_TEXT.situation("standby-power-loss-and-failover"),
        lambda at: [
            Cut("a", "c", at, 100),
            Crash("a", at + 70),
            PowerLoss("b", at + 70),
            Restart("b", at + 72),
        ],
    ),
    Situation(
        *_TEXT.situation("late-wal-and-failover"),
        lambda at, later: [
            Cut("a", "c", at, 100),
            Delay(60, "a", "b", at + later, 10),
            Crash("a", at + later + 58),
        ],
        after=(0, 10),
    ),
    Situation(
        *_TEXT.situation("isolated-primary-appended-writes"),
        lambda at: [*alone(at, 250), Crash("b", at + 250)],
    ),
    Situation(
        *_TEXT.situation("old-primary-as-standby"),
        lambda at: [*alone(at, 250), Cut("b", "c", at + 250, 80), Crash("b", at + 330)],
    ),
    Situation(
        *_TEXT.situation("restart-with-standby-behind"),
        lambda at: [
            Cut("a", "c", at, 90),
            Crash("a", at + 90),
            Crash("b", at + 90),
            Restart("a", at + 100),
        ],
    ),
    Situation(
        *_TEXT.situation("two-candidates-use-same-epoch"),
        lambda at: [
            Partition(("a",), ("b",), 0, at + 50),
            Delay(40, "c", "a", 0, 40),
            Crash("b", at),
        ],
    ),
    Situation(
        *_TEXT.situation("primary-resumes-in-election"),
        lambda at, later: [
            Pause("a", at, later),
            Cut("b", "a", at, 300),
            Delay(40, "c", "b", at + 100, 100),
            *(Cut(monitor, "c", at, 300) for monitor in MONITORS),  # only b is a candidate
        ],
        after=(135, 145, 155),
    ),
)
READS = (
    Situation(
        *_TEXT.situation("primary-pauses"),
        lambda at, later: [Pause("a", at, later)],
        after=(110, 140, 200),
    ),
    Situation(*_TEXT.situation("primary-isolated-with-reader"), with_a_reader),
    Situation(
        *_TEXT.situation("monitor-reaches-old-primary"), lambda at: with_a_reader(at, ("m2", "m3"))
    ),
    Situation(
        *_TEXT.situation("monitors-replies-delayed"),
        lambda at: [
            *(Delay(150, monitor, "a", at - 40, 40) for monitor in MONITORS),
            *(Cut("a", monitor, at, 300) for monitor in MONITORS),
            *with_a_reader(at, ()),
        ],
    ),
    Situation(
        *_TEXT.situation("slow-standby-after-failover"),
        lambda at, later: [Crash("a", at + later), Delay(40, "c", "b", at + 100, 200)],
        after=(0, 5, 10, 15, 20),
    ),
)
STALE = Situation(
    *_TEXT.situation("stale"),
    lambda at, later: [
        *(Delay(later, follower, "a", at - 60, 60) for follower in SERVERS[1:]),
        Crash("a", at),
        Restart("a", at + 5),
        *(Delay(30, follower, "a", at + 60, 160) for follower in SERVERS[1:]),
    ],
    after=(150, 180),
)
FORGETS = Situation(
    *_TEXT.situation("forgets"),
    lambda at: [
        *(Partition((writer,), SERVERS, at, 380) for writer in ("app", "atm")),
        Crash("a", at),
        PowerLoss("b", at + 190),
        Restart("a", at + 192),
        Restart("b", at + 192),
    ],
)
_LATE_PROMISE = Situation(
    *_TEXT.situation("late-promise"),
    lambda at: [
        Delay(at + 150, "b", "a", 0, 15),  # arrives when a is a candidate again
        Partition(("a",), ("b", "c"), 15, at - 15),  # b is elected, and a misses its writes
        Cut("c", "a", 0, at + 180),
        Crash("b", at),
    ],
)
MISSED_ELECTION = Situation(
    *_TEXT.situation("missed-election"), lambda at: [Cut("a", "c", 0, 20), Crash("b", at)]
)
LATE_REQUEST = Situation(*_TEXT.situation("late-request"), late_request)
WRITTEN_SINCE = Situation(
    *_TEXT.situation("written-since"),
    setting=replace(
        RUNS,
        cluster=lambda classes, seed, over: few_writes(
            classes, 240, app=(45,), atm=(65,), own=(125,)
        ),
    ),
)
FAILOVER = Situation(
    _TEXT.name("failover"), "", lambda at: [Crash("a", at), Restart("a", at + 170)]
)
MOVES = (
    Lose(invariants.PROTOCOL),
    Late(invariants.PROTOCOL, (40, 150, 250)),
    Repeat(invariants.PROTOCOL),
    Kill((2, 130), power=True),
    Freeze((130,)),
    Isolate((150,), among=(*SERVERS, *MONITORS)),
)
#: Competing candidates can outlast any deadline.
AIMED = Attack(
    Adversary(SERVERS, MOVES, 5, since=130, until=330, reach=60, waives=("goes on", ANSWERED)),
    (FAILOVER,),
)

DAY = game_day(runs.game_day().faults, SERVERS, faster=12)

SAFE = situations(
    STORES,
    "what is reported stays",
    3,
    CALM,
    *KEPT,
    STALE,
    FORGETS,
    _LATE_PROMISE,
    MISSED_ELECTION,
    LATE_REQUEST,
    label="acknowledged writes survive",
)
FRESH = situations(
    RUNS, "reads are new", 2, *COPIES[1:], *READS, AIMED, WRITTEN_SINCE, label="reads are fresh"
)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    SAFE,
    FRESH,
    last=DAY,
    label="random faults, hidden seeds",
)
