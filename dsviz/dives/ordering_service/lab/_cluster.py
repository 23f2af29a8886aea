"""The grader's nodes in lab C, and the shop that they form with the learner's."""

from __future__ import annotations

from typing import Any

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import Entry, Log, View

DESKS = ("d1", "d2")
AGAIN = 40  # ms without an answer, after which buyers ask again
PATIENCE = 300.0  # ms that a slow bank takes: longer than a seat waits
KNOWN = 8  # so many orders does the post remember
HOP = 2.0  # ms that a message takes
_TYPES = ("held", "confirmed", "released", "refunded", "refused")
EVERY, SETTLED = 30, 330  # ms: between two pairs of orders; until all of them have ended
NETWORK = Network(HOP, by_link={("post", "mailer"): 7.0})  # a mail takes its time


def number(order: str) -> int:
    """Return the number in an order's name."""
    return int("0" + "".join(letter for letter in str(order) if letter.isdigit()))


def words(*parts: Any) -> str:
    """Return what a log says: one word for each part."""
    return " ".join("".join(str(part).split()) or "-" for part in parts)


def _entry(event: dict[str, Any]) -> Entry:
    seat = f" #{event['seat']}" if "seat" in event else ""
    return Entry(f"{event['order']}{seat}", str(event["type"]))


class Store(Node):
    """Keeps all events of the hall in one list. Its length is the version."""

    __label__ = "event store"
    role = "store"
    shows = ("size",)

    def on_start(self) -> None:
        self.events: list[Any] = self.disk.read("events", default=[])

    @property
    def size(self) -> int:
        """How many events there are."""
        return len(self.events)

    def data_views(self) -> list[View]:
        legend = "A held event also shows its seat."
        return [Log("Events", self.events, _entry, legend=legend, groups=_TYPES)]

    def on_fetch(self, msg: Message) -> None:
        self.reply(msg, "events", after=msg.after, events=self.events[msg.after :])

    def on_append(self, msg: Message) -> None:
        """Add an event, if there are as many as whoever decided it knew of. None: anyway."""
        if msg.expected in (None, self.size):
            event = msg.event | {"at": self.now}
            self.log(words(*(event.get(field, "-") for field in ("type", "order", "seat"))))
            if {"type", "order"} <= event.keys():  # else whoever reads it would fail
                self.events.append(event)
                self.disk.append("events", event)


class Buyers(OpenLoop):
    """Order seats, and ask the other desk when they hear nothing."""

    __label__ = "buyers"
    refusal_is_final = True

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"order": op.value}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        request = max(self.waiting)
        self.set_timer("again", AGAIN, request=request, tries=DESKS.index(self.waiting[request].to))

    def on_timer_again(self, request: int, tries: int) -> None:
        if request in self.waiting:
            self.ask_again(DESKS[(tries + 1) % 2], request)
            self.set_timer("again", AGAIN, request=request, tries=tries + 1)


class CardCompany(Node):
    """Charges cards. It knows each key for ever; some banks let it wait for their answer."""

    __label__ = "payments"
    role = "third party"
    shows = ("charged",)
    _has_slow_banks = True

    def on_start(self) -> None:
        self.orders: dict[str, str] = self.disk.read("orders", default={})  # charged, by key
        self.back: dict[str, bool] = self.disk.read("back", default={})  # by key: never again
        self.ready: dict[str, float] = {}  # by key: when its bank has answered
        self.asked: dict[str, Message] = {}

    @property
    def charged(self) -> int:
        """How many charges were made and not given back."""
        return sum(key not in self.back for key in self.orders)

    def data_views(self) -> list[View]:
        states = {key: "refunded" if key in self.back else "charged" for key in self.orders}
        cards = [Entry(str(self.orders[key]), state) for key, state in states.items()]
        return [Log("Cards", cards, groups=("charged", "refunded"))]

    def on_charge(self, msg: Message) -> None:
        if msg.key in self.back:
            return
        if msg.key not in self.orders:
            self.orders[msg.key] = msg.order
            self.disk.write("orders", self.orders)
            self.log(words("charged", msg.order))
            if self._has_slow_banks and number(msg.order) % 4 < 2:  # half of each service's orders
                self.ready[msg.key] = self.now + PATIENCE
                self.asked[msg.key] = msg
                self.set_timer("bank", PATIENCE, key=msg.key)
        if self.now >= self.ready.get(msg.key, 0):
            self.reply(msg, "charged", key=msg.key, order=msg.order)

    def on_timer_bank(self, key: str) -> None:
        msg = self.asked.pop(key)
        self.reply(msg, "charged", key=key, order=msg.order)

    def on_refund(self, msg: Message) -> None:
        if msg.key not in self.back:
            self.back[msg.key] = True
            self.disk.write("back", self.back)
            if msg.key in self.orders:
                self.log(words("refunded", self.orders[msg.key]))
        self.reply(msg, "refunded", key=msg.key, order=msg.order)


class Post(Node):
    """Sends mails, and none twice about the last orders that it has heard of."""

    __label__ = "email service"
    role = "third party"

    def on_start(self) -> None:
        self.known: list[str] = self.disk.read("known", default=[])
        self._delivered: list[str] = []

    def data_views(self) -> list[View]:
        return [Log("Emails", self._delivered)]

    def on_mail(self, msg: Message) -> None:
        if msg.order not in self.known:
            self.known = [*self.known[1 - KNOWN :], msg.order]
            self.disk.write("known", self.known)
            self.log(words(msg.order, msg.seat))
            self._delivered.append(f"{msg.order} #{msg.seat}" if msg.seat else str(msg.order))
        self.reply(msg, "sent", order=msg.order)


# Who stands for the classes that are not yet written ----------------------------------------------


class Wishes(Node):
    """Wants orders changed without a look at the money, and some of them in two ways at once."""

    __label__ = "stand-in saga"
    role = "cashier"
    waits = 80.0  # ms: so long does it leave orders as they are

    def on_start(self) -> None:
        self.position = 0
        self.newest: dict[str, dict[str, Any]] = {}  # event, by order
        self.on_timer_fetch()

    def on_timer_fetch(self) -> None:
        self.send("store", "fetch", after=self.position)
        self.set_timer("fetch", 20)

    def on_events(self, msg: Message) -> None:
        if msg.after == self.position:
            self.position += len(msg.events)
            self.newest |= {event["order"]: event for event in msg.events}
            for order, event in self.newest.items():
                if self.now > event["at"] + self.waits:
                    for desk, to in zip(DESKS, self.wishes(order, event["type"]), strict=True):
                        self.send(desk, "change", order=order, to=to)

    def wishes(self, order: str, state: str) -> tuple[str, str]:
        """Return what each desk is to make of an order."""
        if state == "released":
            return "refunded", "refunded"
        kinds = ("confirmed", "released")
        one = kinds[number(order) % 4 >= 2]
        return kinds if number(order) % 4 == 0 else (one, one)

    def on_ok(self, msg: Message) -> None:
        """A desk has done what it could."""


class Silent(Node):
    """Tells nobody anything."""


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a shop with two order services. Orders come in pairs, one at each service."""
    first = 1 + 4 * (seed % 20)  # its number says which bank is slow: at each seed the same ones
    orders = [
        Op("order", "hall", f"o{first + i}", DESKS[i % 2], 8 + i // 2 * EVERY + i % 2 * 3)
        for i in range(2 * int((over + 60) // EVERY))
    ]
    nodes: dict[str, Node] = {"buyers": Buyers(operations=tuple(orders), timeout=900.0)}
    nodes |= dict.fromkeys(DESKS, classes["OrderService"]())
    nodes |= {"store": Store(), "cashier": classes["BookingSaga"](), "psp": CardCompany()}
    nodes |= {"mailer": classes["Mailer"](), "post": Post()}
    return Scenario("a ticket shop", nodes, over + SETTLED, NETWORK)
