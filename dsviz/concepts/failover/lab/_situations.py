"""The faults of lab 03, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.failover.lab import _invariants as invariants
from dsviz.concepts.failover.lab._cluster import LEASE, MONITORS, SERVERS, cluster
from dsviz.concepts.failover.lab._properties import PROMISES, a_vote_is_renewed
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import (
    ClockSkew,
    Crash,
    Cut,
    Delay,
    Fault,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)

_TEXT = feedback_text(__file__)


def _forgetful(server: str, at: float) -> list[Fault]:
    """Return faults that strike two leases after `at`: monitors restart, and miss `server`."""
    at += 2 * LEASE
    cut = Partition((server,), (*MONITORS, "storage"), at, LEASE)
    return [cut, PowerLoss(("m1", "m2"), at + 5), Restart("m1", at + 10), Restart("m2", at + 10)]


RUNS = Setting(cluster, (*PROMISES, invariants.votes_are_binding), ("Storage", "Server", "Monitor"))
#: A vote that is not renewed costs only availability, so the hidden check does not judge it.
STEADY = replace(RUNS, promises=(*RUNS.promises, a_vote_is_renewed))

CALM = Situation(*_TEXT.situation("calm"))
SLEEPS = Situation(*_TEXT.situation("sleeps"), lambda at: [Pause("s1", at, 400)])
DIES = Situation(*_TEXT.situation("dies"), lambda at: [Crash("s1", at)])
INTERNAL = ("request_vote", "vote", "refused", "open", "append", "log", "fenced")
AIMED = Attack(
    Adversary(
        (*MONITORS, "storage"),
        (
            Late(INTERNAL, (50, 200, 320)),
            Lose(("vote", "log")),
            Repeat(("request_vote", "append")),
            Kill((5,), power=True),
            Kill((5,), SERVERS),
            Freeze((200,), SERVERS),
            Isolate((200,), SERVERS, among=(*MONITORS, "storage")),
        ),
        cases=9,
        since=0,
        until=320,
        reach=60,
        waives=("goes on",),  # split votes can outlast any deadline
    ),
    (CALM, Situation(_TEXT.name("leader-pauses"), "", lambda at: [Pause("s1", at, 220)])),
)

HARMLESS = situations(
    RUNS,
    "an old leader does no harm",
    2,
    CALM,
    SLEEPS,
    Situation(
        *_TEXT.situation("write-comes-late"),
        lambda at: [
            Delay(300, "s1", "storage", at, 60),
            Partition(("s1",), MONITORS, at + 30, 400),
            Cut("storage", "s2", at, 420),
        ],
    ),
    Situation(
        *_TEXT.situation("answer-comes-late"),
        lambda at: [
            Delay(600, "storage", "s1", at, 720),
            Pause("s1", at + 60, 250),
            Crash("s2", at + 400),
        ],
    ),
    Situation(
        *_TEXT.situation("storage-loses-power"),
        lambda at: [PowerLoss("storage", at), Restart("storage", at + 10)],
    ),
    Situation(
        *_TEXT.situation("reordered-storage-replies"),
        lambda at: [Delay(70, "storage", "s1", at, 30), Delay(50, "storage", "s1", at + 100, 30)],
    ),
    AIMED,
    label="a former leader is fenced",
)
RESTARTED = Situation(
    *_TEXT.situation("restarted"),
    lambda at: [
        Crash("s1", 0),
        Cut("s2", "m2", 0, 40),
        Cut("s2", "m3", 0, 100),
        Delay(45, "m1", "s2", 0, 40),  # m1 votes in epoch 1, and m2 in epoch 2
        Delay(15, "m2", "s2", 40, 20),
        Crash("s2", 28),
        Restart("s2", 30),
        Crash("s2", 58),
        Restart("s2", 60),
    ],
)
ONE = situations(
    RUNS,
    "one leader at a time",
    1,
    Situation(
        *_TEXT.situation("leader-hears-one-monitor"),
        lambda at: [Partition(("s1",), ("m2", "m3", "storage"), at, 400)],
    ),
    Situation(
        *_TEXT.situation("clocks-differ"),
        lambda at: [
            *(ClockSkew(one, 120) for one in MONITORS),
            Partition(("s1",), (*MONITORS, "storage"), at, 400),
        ],
    ),
    Situation(
        *_TEXT.situation("answers-late"),
        lambda at: [
            *(Delay(110, one, "s1", at - 40, 60) for one in MONITORS),
            *(Cut("s1", one, at, 400) for one in (*MONITORS, "storage")),
        ],
    ),
    Situation(
        *_TEXT.situation("stale-vote"),
        lambda at: [
            Crash("s2", 0),
            Cut("s1", "m2", 0, 8),
            Cut("s1", "m3", 0, 100),
            Delay(20, "m1", "s1", 0, 8),  # m1 votes in epoch 1, and m2 in epoch 2
            Crash("s1", 8),
            Restart("s1", 10),
        ],
    ),
    RESTARTED,
)
AGAIN = situations(
    RUNS,
    "votes survive a restart",
    1,
    Situation(
        *_TEXT.situation("two-monitors-lose-power"),
        lambda at: [
            Partition(("s1",), (*MONITORS, "storage"), at, 400),
            PowerLoss(("m1", "m2"), at + 5),
            Restart("m1", at + 10),
            Restart("m2", at + 10),
        ],
    ),
    # Late enough for monitors that are slow to lend their first vote; either server may have it.
    *(
        Situation(
            f"{server} is cut off later in the run, and two monitors lose power",
            _TEXT.hint("vote-outlives-restart"),
            partial(_forgetful, server),
        )
        for server in SERVERS
    ),
)


SURVIVES = situations(
    STEADY, "goes on without a server or a monitor", 1, DIES, label="survives one failure"
)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, HARMLESS, ONE, AGAIN,
    label="random faults, hidden seeds"
)  # fmt: skip
