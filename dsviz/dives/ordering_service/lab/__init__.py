"""The capstone of deep dive C: a ticket shop that decides, charges, and tells, each once.

The store, the buyers, a card company and the post are given: see `nodes`. The learner writes
the desks, the cashier that leads each order to its end, and the mailer.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.random_search.chaos import Schedule
from dsviz.dives.ordering_service import runs
from dsviz.dives.ordering_service.lab import promises as shop
from dsviz.dives.ordering_service.lab.nodes import (
    DESKS,
    Buyers,
    CardCompany,
    Post,
    Silent,
    Store,
    Wishes,
)
from dsviz.dives.ordering_service.lab.told import HINTS
from dsviz.grading.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Rule, Setting, Situation, hidden, lab, number, situations
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.old_names import moved_from
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Pause, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

__getattr__ = moved_from(__name__)

EVERY, SETTLED = 30, 330  # ms: between two pairs of orders; until all of them have ended
NETWORK = Network(shop.HOP, by_link={("post", "mailer"): 7.0})  # a mail takes its time


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a shop with two desks: orders come in pairs, one at each desk."""
    first = 1 + 4 * (seed % 20)  # its number says which bank is slow: at each seed the same ones
    orders = [
        Op("order", "hall", f"o{first + i}", DESKS[i % 2], 8 + i // 2 * EVERY + i % 2 * 3)
        for i in range(2 * int((over + 60) // EVERY))
    ]
    nodes: dict[str, Node] = {"buyers": Buyers(operations=tuple(orders), timeout=900.0)}
    nodes |= dict.fromkeys(DESKS, classes["Desk"]())
    nodes |= {"store": Store(), "cashier": classes["Cashier"](), "psp": CardCompany()}
    nodes |= {"mailer": classes["Mailer"](), "post": Post()}
    return Scenario("a ticket shop", nodes, over + SETTLED, NETWORK)


WRITTEN = {"Desk": "desk", "Cashier": "cashier", "Mailer": "mailer"}
SOLD = (no_errors, shop.seats_are_sold_once, shop.told_what_happened, shop.goes_on)
PAID = (*SOLD, shop.money_is_right, shop.seats_wait, shop.orders_end)
JUDGED = (*PAID, shop.one_mail_each)
RULES = {
    "seats are sold once": Rule(1),
    shop.ONE_ANSWER: Rule(2),
    "seats wait for their money": Rule(3),
    "the money is right": Rule(4),
    "one mail for each order": Rule(5),
    "goes on": Rule(6),
    "every order ends": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
RUNS = Setting(cluster, JUDGED, tuple(WRITTEN), spread=5)
SELLS = Setting(cluster, (*SOLD, shop.orders_end), ("Desk",), {"Cashier": Wishes, "Mailer": Silent})
CHARGES = Setting(cluster, PAID, ("Desk", "Cashier"), {"Mailer": Silent})

# What can go wrong, by who has to think of it ---------------------------------------------------

HALL = (
    Situation(
        "no faults",
        "Can this order or this seat have changed by the time your event is appended?",
    ),
    Situation(
        "the store's responses are lost",
        "You do not know whether your event was appended. How can you find out?",
        lambda at: [Cut("store", "d1", at, 60)],
    ),
    Situation(
        "a desk is paused",
        "It wakes up with old commands. Has the other desk already handled them?",
        lambda at, longer: [Pause("d2", at, longer)],
        after=(104, 126, 166),
    ),
    Situation(
        "a desk is paused for a long time",
        "An order's seat was released, and now that order is retried. Is it a new order?",
        lambda at: [Pause("d2", at, 290)],
    ),
    Situation(
        "the cashier sends conflicting commands",
        "Two commands for one order arrive, the older one last. Which is still allowed?",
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
    Situation(
        "no faults",
        "What do the events say about this order, what does the psp say, and what do you not know?",
    ),
    Situation(
        "the payment provider is unreachable",
        "Did it receive this request, and do you know whether the card was charged?",
        lambda at: [Cut("cashier", "psp", at, 80)],
    ),
    Situation(
        "the payment provider's responses are lost",
        "No answer came. Was the card charged?",
        lambda at: [Cut("psp", "cashier", at, 80)],
    ),
    Situation(
        "the payment provider responds late",
        "This was true when it was sent. What have you asked for since?",
        lambda at: [Delay(130, "psp", "cashier", at, 180)],
    ),
    Situation(
        "the cashier's commands are lost",
        "How does the cashier know that a desk has done what it wanted?",
        lambda at: [Cut("cashier", desk, at, 220) for desk in DESKS],  # until slow banks answer
    ),
    Situation(
        "the cashier crashes",
        "The new one knows only the events. For how long has this seat been waiting?",
        lambda at: [Crash("cashier", at), Restart("cashier", at + 110)],
    ),
    Situation(
        "the cashier restarts at once",
        "A reply to a request from before the crash arrives. Has the replay finished by then?",
        lambda at: [
            Delay(25, "psp", "cashier", at, 20),
            Delay(20, "store", "cashier", at + 22, 20),
            Crash("cashier", at + 22),
            Restart("cashier", at + 27),
        ],
    ),
)
_LATE_REPLY = Situation(
    "the payment provider responds late, and newer requests are lost",
    "You sent the earlier requests more than once. Which order is each response about?",
    lambda at: [Delay(70, "psp", "cashier", at, 100), Cut("cashier", "psp", at + 75, 100)],
)
MAILS = (
    Situation("no faults", "Which event says how this order ended?"),
    Situation(
        "the mailer loses power",
        "It replays every event. Which of these buyers have already had their email?",
        lambda at, later: [PowerLoss("mailer", at + later), Restart("mailer", at + later + 5)],
        after=(0, 5, 200, 205),  # at last the post has forgotten the first mails
    ),
    Situation(
        "the email service is unreachable",
        "When do you know that a mail was sent?",
        lambda at: [Cut("mailer", "post", at, 50)],
    ),
    Situation(
        "the email service's responses are lost",
        "How many mails have had no answer yet, and how many orders does the post remember?",
        lambda at: [Cut("post", "mailer", at, 160)],
    ),
    Situation(
        "the email service responds late",
        "You sent the request more than once. Which email is each response about?",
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


class Mishaps(Schedule):
    """A storm that stops only what learners have written; messages get lost everywhere."""

    def __call__(self, scenario: Scenario, seed: int) -> tuple[Fault, ...]:
        drawn = super().__call__(scenario, seed)
        return tuple(one for one in drawn if getattr(one, "node", "") not in GIVEN)


GIVEN = ("store", "psp", "post")
STORM = Mishaps(
    ("Crash", "Pause", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    (1, 4),
    (*DESKS, "cashier", "mailer", *GIVEN),
    since=0.15,
    until=0.6,
    longest=0.3,
)

DAY = game_day(runs.game_day().faults, (*DESKS, "buyers", "cashier", *GIVEN), faster=25)

# Steps accompany the work, checks give the marks -------------------------------------------------

SEATS = situations(
    replace(RUNS, promises=SOLD), "each seat is sold once", 2, *HALL, aimed(DESKS, 5)
)
CARDS = situations(
    replace(RUNS, promises=PAID),
    "who has a seat has paid for it",
    2,
    *MONEY,
    aimed(("cashier",), 7),
    _LATE_REPLY,
    label="only confirmed orders pay",
)
POST = situations(RUNS, "one mail for each order", 1, *MAILS, aimed(("mailer",), 4))

LAB = lab(
    "C-ordering-service",
    "A booking saga",
    WRITTEN,
    checks=(
        situations(SELLS, "it sells", 0, *HALL[:-1], step="desk", label="the command handler"),
        situations(
            CHARGES,
            "it charges",
            0,
            *MONEY,
            HALL[-1],
            _LATE_REPLY,
            step="cashier",
            label="the process manager",
        ),
        situations(RUNS, "it tells", 0, *MAILS, step="mailer", label="the mailer"),
        SEATS,
        CARDS,
        POST,
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            SEATS,
            CARDS,
            POST,
            last=DAY,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number(
            "orders sent",
            1562,
            3,
            "what is the probability that both a request and its response arrive?",
            near={
                1250: "that counts the losses in only one direction",
                1400: "a buyer keeps retrying, not just once",
            },
        ),
        number(
            "days until nobody can read the name",
            30,
            0,
            "where does a copy of the key still exist, and for how long?",
            near={
                1: "the key comes back with a backup of the vault",
                365: "the encrypted name is kept that long, but can it be decrypted?",
            },
        ),
    ),
    hints=HINTS,
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
