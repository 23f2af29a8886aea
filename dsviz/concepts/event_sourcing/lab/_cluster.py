"""The store, the email provider and the customers around the nodes of lab 09."""

from __future__ import annotations

from random import Random
from typing import Any

from dsviz.concepts.event_sourcing import pictures
from dsviz.concepts.event_sourcing._store import Store
from dsviz.concepts.event_sourcing.checks import Event
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.trace._history import Operation
from dsviz.views import View

ACCOUNTS = ("a", "b")
NEW = "c"  # an account without old events, and with only one customer
ROUND, SETTLED = 40, 200  # ms: between deposits; until all is as before after a fault
RAISED, PRICES = 250.0, (5, 9)  # ms; what a withdrawal costs until then, and afterwards
EVENT_OF = {"deposit": "deposited", "withdraw": "withdrawn"}
KNOWN = 10  # so many numbers of mails does the post remember

#: What is there from the beginning. Withdrawals were free then, and requests had no names.
OLD: list[tuple[str, Event]] = [
    (account, {"type": kind, "amount": amount + turn})
    for turn in range(15)
    for account in ACCOUNTS
    for kind, amount in (("deposited", 1160), ("withdrawn", 1000))
]

SMALL = "d"  # the account of the first steps, with a balance of 50
FEW: list[tuple[str, Event]] = [
    (SMALL, {"type": "deposited", "amount": 100}),
    (SMALL, {"type": "withdrawn", "amount": 20}),
    (SMALL, {"type": "withdrawn", "amount": 25, "fee": 5, "request": "w25"}),
]


class Ledger(Store):
    """The event store, from which the mailer fetches the events of all accounts."""

    role = "store"
    history = tuple(OLD)

    def on_start(self) -> None:
        super().on_start()
        for account, event in [*self.history, *self.disk.read("events", default=[])]:
            super().add(account, event)

    def add(self, stream: str, event: Event) -> None:
        super().add(stream, event)
        self.disk.append("events", (stream, event))

    def on_fetch(self, msg: Message) -> None:
        self.reply(msg, "events", after=msg.after, events=self.all[msg.after : msg.after + 5])

    def data_views(self) -> list[View]:
        return pictures.store(self.all)


class Post(Node):
    """Sends mails, and none twice whose number is among the last that it has seen."""

    def on_start(self) -> None:
        self.known: list[int] = self.disk.read("known", default=[])

    def on_mail(self, msg: Message) -> None:
        if msg.position not in self.known:
            self.known = [*self.known[1 - KNOWN :], msg.position]
            self.disk.write("known", self.known)
            self.log(f"{msg.position} {msg.amount}")
        self.reply(msg, "sent", position=msg.position)

    def data_views(self) -> list[View]:
        return pictures.emails(self.known)


class App(OpenLoop):
    """Asks for each thing once, and gives each request a name."""

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"request": request_id(op)}


def request_id(op: Op | Operation) -> str:
    return f"{op.f[0]}{op.value}"


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two handlers, a mailer, and customers who often withdraw at the same moment."""
    until = int(over) + SETTLED
    draw = Random(f"{seed}/customers")
    amounts = iter(draw.sample(range(3000, 6000), 3 * (until // ROUND + 1)))
    # Each account has 2,400: to take 2,395 leaves it empty, to take 2,396 is 1 too much.
    work = [Op("withdraw", "a", 2395, "h1", 5), Op("withdraw", "b", 2396, "h2", 5)]
    for turn, at in enumerate(range(30, until, ROUND)):
        account, handlers = ACCOUNTS[turn % 2], draw.sample(("h1", "h2"), 2)
        work.append(Op("deposit", account, next(amounts), handlers[0], at))
        for handler in handlers:
            when = at + 14 + draw.randrange(3)
            work.append(Op("withdraw", account, next(amounts), handler, when))
        work.append(Op("balance", account, turn, handlers[1], at + 33))
    # Enough for the old price, not for the new one: it is asked for just before the price rises.
    work += [Op("deposit", NEW, 2800, "h2", 222), Op("withdraw", NEW, 2795, "h1", 240)]
    work.sort(key=lambda op: op.at or 0)
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(work), timeout=300.0),
        "h1": classes["Handler"](),
        "h2": classes["Handler"](),
        "store": Ledger(),
        "m": classes["Mailer"](),
        "post": Post(),
    }
    return Scenario("two handlers", nodes, until + SETTLED / 2, Network(2.0), sync_ms=1.0)


class Tells(Node):
    """A mailer that stands in until the learner has written one."""

    def on_start(self) -> None:
        self.position = len(OLD)
        self.on_timer_ask()

    def on_timer_ask(self) -> None:
        self.send("store", "fetch", after=self.position)
        self.set_timer("ask", 5)

    def on_events(self, msg: Message) -> None:
        for place, event in enumerate(msg.events, msg.after + 1):
            if place == self.position + 1:
                self.position = place
                self.send("post", "mail", position=place, amount=event["amount"])

    def on_sent(self, msg: Message) -> None:
        pass
