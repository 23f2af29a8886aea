"""The faults of lab C, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import feedback_text
from dsviz.dives.ordering_service import runs
from dsviz.dives.ordering_service.lab._cluster import DESKS, Silent, Wishes, cluster
from dsviz.dives.ordering_service.lab._properties import JUDGED, PAID, SOLD, orders_end
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.kit.game_day import game_day
from dsviz.sim.faults import Crash, Cut, Delay, Pause, PowerLoss, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, JUDGED, ("OrderService", "BookingSaga", "Mailer"), spread=5)
SELLS = Setting(
    cluster, (*SOLD, orders_end), ("OrderService",), {"BookingSaga": Wishes, "Mailer": Silent}
)
CHARGES = Setting(cluster, PAID, ("OrderService", "BookingSaga"), {"Mailer": Silent})

# What can go wrong, by who has to think of it ---------------------------------------------------

HALL = (
    Situation(*_TEXT.situation("no-faults")),
    Situation(*_TEXT.situation("store-responses-lost"), lambda at: [Cut("store", "d1", at, 60)]),
    Situation(
        *_TEXT.situation("order-service-paused"),
        lambda at, longer: [Pause("d2", at, longer)],
        after=(104, 126, 166),
    ),
    Situation(*_TEXT.situation("long-service-pause"), lambda at: [Pause("d2", at, 290)]),
    Situation(
        *_TEXT.situation("saga-sends-conflicting-commands"),
        lambda at, later: [
            Delay(150, "cashier", "d1", at, later),
            Delay(150, "cashier", "d2", at, later),
            Crash("cashier", at + later),
            Restart("cashier", at + later + 5),
        ],
        after=(40,),
    ),
)
MONEY = (
    Situation(*_TEXT.situation("no-faults-in-payments")),
    Situation(
        *_TEXT.situation("payment-provider-unreachable"), lambda at: [Cut("cashier", "psp", at, 80)]
    ),
    Situation(
        *_TEXT.situation("payment-provider-responses-lost"),
        lambda at: [Cut("psp", "cashier", at, 80)],
    ),
    Situation(
        *_TEXT.situation("payment-provider-responds-late"),
        lambda at: [Delay(130, "psp", "cashier", at, 180)],
    ),
    Situation(
        *_TEXT.situation("saga-commands-lost"),
        lambda at: [Cut("cashier", desk, at, 220) for desk in DESKS],  # until slow banks answer
    ),
    Situation(
        *_TEXT.situation("saga-crashes"),
        lambda at: [Crash("cashier", at), Restart("cashier", at + 110)],
    ),
    Situation(
        *_TEXT.situation("saga-restarts-at-once"),
        lambda at: [
            Delay(25, "psp", "cashier", at, 20),
            Delay(20, "store", "cashier", at + 22, 20),
            Crash("cashier", at + 22),
            Restart("cashier", at + 27),
        ],
    ),
)
LATE_REPLY = Situation(
    *_TEXT.situation("late-reply"),
    lambda at: [Delay(70, "psp", "cashier", at, 100), Cut("cashier", "psp", at + 75, 100)],
)
MAILS = (
    Situation(*_TEXT.situation("no-faults-in-emails")),
    Situation(
        *_TEXT.situation("mailer-loses-power"),
        lambda at, later: [PowerLoss("mailer", at + later), Restart("mailer", at + later + 5)],
        after=(0, 5, 200, 205),  # at last the post has forgotten the first mails
    ),
    Situation(
        *_TEXT.situation("email-service-unreachable"), lambda at: [Cut("mailer", "post", at, 50)]
    ),
    Situation(
        *_TEXT.situation("email-service-responses-lost"),
        lambda at: [Cut("post", "mailer", at, 160)],
    ),
    Situation(
        *_TEXT.situation("email-service-responds-late"),
        lambda at, later: [
            Delay(35, "post", "mailer", at, 100),
            Cut("mailer", "post", at + later, 50),
        ],
        after=(30, 40, 50),
    ),
)


def aimed(victims: tuple[str, ...], cases: int) -> Attack:
    """Return an attack on these programs. The longer delay outlasts a reservation."""
    moves = (Lose(), Late(ms=(40, 170)), Repeat(), Kill((5, 130), power=True), Freeze((130,)))
    return Attack(Adversary(victims, moves, cases, since=30, until=190, reach=40))


GIVEN = ("store", "psp", "post")

_FAULTS = tuple(fault for _, _, group in runs.INCIDENTS.values() for fault in group)
DAY = game_day(_FAULTS, (*DESKS, "buyers", "cashier", *GIVEN), faster=25)

# The graded checks -------------------------------------------------------------------------------

SEATS = situations(
    replace(RUNS, promises=SOLD), "each seat is sold once", 2, *HALL, aimed(DESKS, 5)
)
CARDS = situations(
    replace(RUNS, promises=PAID),
    "who has a seat has paid for it",
    2,
    *MONEY,
    aimed(("cashier",), 7),
    LATE_REPLY,
    label="only confirmed orders pay",
)
POST = situations(RUNS, "one mail for each order", 1, *MAILS, aimed(("mailer",), 4))

GRADED = (SEATS, CARDS, POST)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    *GRADED,
    last=DAY,
    label="random faults, hidden seeds",
)
