"""The faults of lab 00, and the graded checks that are made of them."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.your_first_node.lab._cluster import FIRST_SALE, GivenClient, shop
from dsviz.concepts.your_first_node.lab._properties import JUDGED
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Duplicate, PowerLoss, Restart

_TEXT = feedback_text(__file__)

SALES = (5, 20, 5, 12, 30, 8, 12, 40, 3)
RUNS = Setting(
    partial(shop, SALES, 3),
    JUDGED,
    ("Server", "Client"),
    {"Client": GivenClient},
    begin=FIRST_SALE,
    spread=1,
)

CALM = Situation(*_TEXT.situation("calm"))
LOST_REQUEST = Situation(*_TEXT.situation("lost-request"), lambda at: [Cut("client", "s1", at, 10)])
LOST_RETRY = Situation(*_TEXT.situation("lost-retry"), lambda at: [Cut("client", "s1", at, 130)])
DUPLICATE_REPLY = Situation(
    *_TEXT.situation("duplicate-reply"), lambda at: [Duplicate(1.0, "s1", "client", at, 10)]
)
LOST_REPLY = Situation(*_TEXT.situation("lost-reply"), lambda at: [Cut("s1", "client", at, 10)])
CRASH = Situation(
    *_TEXT.situation("crash"), lambda at: [Crash("s1", at + 40), Restart("s1", at + 45)]
)
RETRY_AFTER_CRASH = Situation(
    *_TEXT.situation("retry-after-crash"),
    lambda at: [*LOST_REPLY.faults(at), Crash("s1", at + 15), Restart("s1", at + 20)],
)
POWER_FAILURE = Situation(
    *_TEXT.situation("power-failure"), lambda at: [PowerLoss("s1", at + 40), Restart("s1", at + 45)]
)
LATE_POWER_FAILURE = Situation(
    *_TEXT.situation("late-power-failure"),
    lambda at: [PowerLoss("s1", at + 140), Restart("s1", at + 145)],
)
INTERRUPTED_SYNC = Situation(
    *_TEXT.situation("interrupted-sync"),
    lambda at: [
        *(Crash("s1", at + 4.5), Restart("s1", at + 10)),
        *(PowerLoss("s1", at + 90), Restart("s1", at + 95)),
    ],
    setting=replace(RUNS, cluster=partial(shop, SALES[:1], 3)),
)
LOST_TOTALS = Situation(*_TEXT.situation("lost-totals"), lambda at: [Cut("s1", "s2", at, 230)])
AIMED = Attack(
    Adversary(("s1",), (Lose(), Late(ms=(70,)), Repeat(), Kill((5, 40), power=True)), 12, until=150)
)

GRADED = (
    situations(
        RUNS,
        "lost and duplicated messages",
        3,
        LOST_REPLY,
        CALM,
        LOST_REQUEST,
        LOST_RETRY,
        DUPLICATE_REPLY,
        LOST_TOTALS,
    ),
    situations(
        RUNS,
        "crashes and power failures",
        4,
        CRASH,
        RETRY_AFTER_CRASH,
        POWER_FAILURE,
        LATE_POWER_FAILURE,
        INTERRUPTED_SYNC,
        AIMED,
    ),
)
HIDDEN = hidden(RUNS, "random faults (hidden)", 3, *GRADED)
