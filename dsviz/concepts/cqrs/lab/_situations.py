"""The faults of lab 10, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.cqrs.lab._cluster import LATER, Lists, _two_orders, cluster, remade
from dsviz.concepts.cqrs.lab._invariants import SHOPS
from dsviz.concepts.cqrs.lab._properties import PROMISES, answered_soon, shops_are_spared
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Loss, Pause, PowerLoss, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, PROMISES, ("OrderService", "ReadModel"), {"ReadModel": Lists})
QUICK = replace(RUNS, promises=(*PROMISES, answered_soon))
SPARED = replace(RUNS, promises=(*PROMISES, shops_are_spared))
REMADE = replace(RUNS, cluster=remade, begin=LATER)

CALM = Situation(*_TEXT.situation("calm"))
SELLS = (
    Situation(
        *_TEXT.situation("shop-pauses"),
        lambda at, later: [Pause("a", at + later, 60)],
        after=(0, 30, 60),
    ),
    Situation(
        *_TEXT.situation("shop-responses-lost"),
        lambda at, later: [Loss(1.0, "a", None, at + later, 50)],
        after=(0, 25, 50, 75, 100),
    ),
    Situation(
        *_TEXT.situation("shop-loses-power"),
        lambda at, later: [PowerLoss("a", at + later), Restart("a", at + later + 20)],
        after=(0, 8),
    ),
)
TELLS = (
    Situation(*_TEXT.situation("events-lost"), lambda at: [Cut("a", "view", at, 60)]),
    Situation(*_TEXT.situation("view-acknowledgments-lost"), lambda at: [Cut("view", "a", at, 60)]),
    Situation(*_TEXT.situation("events-late"), lambda at: [Delay(25, "a", "view", at, 15)]),
    Situation(
        *_TEXT.situation("view-crashes"),
        lambda at, later: [Crash("view", at + later), Restart("view", at + later + 15)],
        after=(0, 4, 8),
    ),
)
FAR_BEHIND = Situation(*_TEXT.situation("far-behind"), lambda at: [Cut("b", "view", at, 200)])
SLOW = Situation(*_TEXT.situation("slow"), lambda at: [Delay(25, "a", "view", at, 200)])
_SAME_BATCH = Situation(
    _TEXT.name("same-batch"),
    _TEXT.hint("several-waiting-queries"),
    setting=replace(SPARED, cluster=_two_orders),
)
AGAIN = (
    CALM,
    Situation(
        *_TEXT.situation("late-events-after-rebuild"),
        lambda at: [Delay(40, "a", "view", at - 55, 50)],
    ),
    Situation(
        *_TEXT.situation("request-to-replay-lost"),
        lambda at, later: [Cut("view", "a", at - 10, later)],
        after=(20, 50),
    ),
    Situation(
        *_TEXT.situation("view-crashes-during-rebuild"),
        lambda at, later: [Crash("view", at + later), Restart("view", at + later + 15)],
        after=(0, 20, 50),
    ),
    Situation(
        *_TEXT.situation("shop-cut-off-during-rebuild"), lambda at: [Cut("a", "view", at, 90)]
    ),
)
RELAY = ("events", "ack", "rebuild", "ok")
AIMED = Attack(
    Adversary(
        (*SHOPS, "view"),
        (Lose(RELAY), Late(RELAY, (25, 60)), Repeat(RELAY), Kill((2, 30), power=True)),
        cases=6,
        since=LATER - 30,
        until=LATER + 70,
        reach=40,
    )
)

ONCE = situations(RUNS, "sold once, and told", 2, CALM, *TELLS, *SELLS, label="orders count once")
SEEN = situations(QUICK, "own orders are seen soon", 1, FAR_BEHIND, label="prompt answers")
CHEAP = situations(SPARED, "the shops are spared", 1, SLOW, _SAME_BATCH)
MADE = situations(REMADE, "made again while it serves", 1, *AGAIN, AIMED, label="rebuild")
GRADED = (ONCE, SEEN, CHEAP, MADE)
HIDDEN = hidden(
    REMADE, "mishaps of all kinds, hidden seeds", 3, ONCE, MADE, label="random faults (hidden)"
)
