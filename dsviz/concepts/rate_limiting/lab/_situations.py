"""The traffic and the faults of lab 24, and the graded checks that are made of them."""

from __future__ import annotations

from functools import partial

from dsviz.concepts.rate_limiting.demos import GATEWAYS
from dsviz.concepts.rate_limiting.lab._cluster import Flow, cluster
from dsviz.concepts.rate_limiting.lab._properties import JUDGED
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import (
    ClockSkew,
    Crash,
    Cut,
    Delay,
    DiskStall,
    Fault,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)

_TEXT = feedback_text(__file__)


def traffic(*flows: Flow) -> Setting:
    """Return runs with this traffic.

    Faults begin late enough for a coordinator that waits out a lease at its first start.
    """
    return Setting(partial(cluster, flows), JUDGED, ("Gateway", "Coordinator"), begin=310)


def _first_grant_then_power_loss(gateway: str) -> list[Fault]:
    """The gateway becomes busy at 305 ms, so its first large grant follows the renewal at 350."""
    return [Partition(gateway, "coord", 365), PowerLoss("coord", 370), Restart("coord", 385)]


ONE = traffic(Flow("g1"))
JOINS = traffic(Flow("g1"), Flow("g2", 305))
#: A trickle keeps g1 busy while its bucket fills, and then a burst shows what it has saved.
SAVES = traffic(Flow("g1", 5, 530, 80), Flow("g1", 530, 545, 1), Flow("g1", 550))
#: The share rises between a single request and a burst.
WAKES = traffic(Flow("g1", 301, 305), Flow("g1", 360, 365, 1), Flow("g1", 370))

ALONE = Situation(*_TEXT.situation("alone"), setting=ONE)
BURST = Situation(_TEXT.name("burst"), _TEXT.hint("bucket-capacity"), setting=SAVES)
IDLE = Situation(
    _TEXT.name("idle"),
    _TEXT.hint("bucket-capacity"),
    setting=traffic(Flow("g1", 400, 410, 1), Flow("g1", 415)),
)
RISES = Situation(*_TEXT.situation("rises"), setting=WAKES)
FALLS = Situation(
    *_TEXT.situation("falls"),
    setting=traffic(Flow("g1", 5, 100), Flow("g1", 460, 470, 1), Flow("g1", 475)),
)
SECOND = Situation(*_TEXT.situation("second"), setting=JOINS)
MOVES = Situation(
    *_TEXT.situation("moves"), setting=traffic(Flow("g1", 5, 300), Flow("g2", 305), Flow("g3", 305))
)
EVERYONE = Situation(*_TEXT.situation("everyone"), setting=traffic(*map(Flow, GATEWAYS)))
#: The clocks are set just after the first start, and only forward, which harms no correct design.
CLOCKS = tuple(
    Situation(
        f"the clock of {node} is ahead",
        _TEXT.hint("different-clocks"),
        partial(lambda node, at: [ClockSkew(node, 5000, 0)], node),
        setting=JOINS,
    )
    for node in ("coord", "g1")
)
UNSEEN = Situation(
    *_TEXT.situation("unseen"), lambda at: [Partition("g3", "coord", 0)], setting=JOINS
)
GRANTS_LOST = Situation(
    *_TEXT.situation("grants-lost"), lambda at: [Cut("coord", "g1", at, 300)], setting=JOINS
)
CUT_OFF = Situation(
    *_TEXT.situation("cut-off"), lambda at: [Partition("g1", "coord", at)], setting=JOINS
)
SAVED = Situation(
    *_TEXT.situation("saved"), lambda at: [Partition("g1", "coord", at)], setting=SAVES
)
OUTAGE = Situation(
    *_TEXT.situation("outage"), lambda at: [Partition(GATEWAYS, "coord", at, 400)], setting=ONE
)
GAP = Situation(
    *_TEXT.situation("gap"),
    lambda at: [Cut("coord", "g1", 265, 225)],
    setting=traffic(Flow("g1", 5, 410, 80), Flow("g1", 510, 520, 1), Flow("g1", 525)),
)
PAUSED = Situation(*_TEXT.situation("paused"), lambda at: [Pause("g1", at, 300)], setting=ONE)
LATE = Situation(
    *_TEXT.situation("late"),
    lambda at: [Delay(190, "coord", "g1", 345, 20), Cut("g1", "coord", 365, 400)],
    setting=JOINS,
)
TOO_LATE = Situation(
    *_TEXT.situation("too-late"), lambda at: [Delay(250, "coord", "g1", at, 400)], setting=ONE
)
LAPSE = Situation(
    *_TEXT.situation("lapse"),
    lambda at: [
        Cut("coord", "g1", 265, 175),
        Delay(150, "coord", "g1", 445, 20),
        Cut("g1", "coord", 465, 140),
    ],
    setting=traffic(Flow("g1", 5, 400), Flow("g1", 610, 620, 1), Flow("g1", 625)),
)
#: g1's last grant of 40 arrives after one of 10, and no grant follows it before the burst.
REORDERED = Situation(
    *_TEXT.situation("reordered"),
    lambda at: [Delay(170, "coord", "g1", 345, 20), Cut("g1", "coord", 515, 200)],
    setting=traffic(Flow("g1", 5, 290), Flow("g1", 660, 670, 1), Flow("g1", 675)),
)
CRASH_LOOP = Situation(
    *_TEXT.situation("crash-loop"),
    lambda at: [
        fault for ms in (0, 70, 140) for fault in (Crash("g1", at + ms), Restart("g1", at + ms + 5))
    ],
    setting=ONE,
)
POWER = Situation(
    *_TEXT.situation("power"),
    lambda at: [
        Partition("g1", "coord", at),
        PowerLoss("coord", at + 5),
        Restart("coord", at + 15),
    ],
    setting=JOINS,
)
NEWEST = Situation(
    *_TEXT.situation("newest"),
    lambda at: _first_grant_then_power_loss("g3"),
    setting=traffic(Flow("g3", 305), Flow("g2", 360)),
)
STALLED = Situation(
    *_TEXT.situation("stalled"),
    lambda at: [DiskStall("coord", 345, 30), *_first_grant_then_power_loss("g1")],
    setting=traffic(Flow("g1", 305), Flow("g2", 360)),
)
_LEASE_MESSAGES = ("renew", "grant")
_MOVES = (
    Lose(_LEASE_MESSAGES),
    Repeat(_LEASE_MESSAGES),
    Late(_LEASE_MESSAGES, (80, 250)),
    Kill((5, 60), power=True),
    Freeze((250,)),
)
AIMED = Attack(Adversary(("g1", "coord"), _MOVES, cases=3, since=300, until=450, reach=100))

_TIMING = (PAUSED, LATE, TOO_LATE, LAPSE, *CLOCKS)
GRADED = (
    situations(JOINS, "sharing the limit", 1, BURST, RISES, MOVES, EVERYONE, UNSEEN),
    situations(JOINS, "partitions", 2, CUT_OFF, GRANTS_LOST, SAVED, OUTAGE, *_TIMING),
    situations(JOINS, "restarts", 2, POWER, NEWEST, STALLED, CRASH_LOOP, AIMED),
)
HIDDEN = hidden(JOINS, "random faults", 3, *GRADED, label="random faults (hidden)")
