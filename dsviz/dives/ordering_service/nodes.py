"""A ticket shop that keeps events: desks sell seats, and others do what follows from that.

Put together from the lessons: a desk decides on a version of the hall (09); buyers ask again, and
an order is sold once (05); the cashier reads what was sold, charges with the order as the key, and
keeps on its disk how far it is (15); the page is a view that may be made again (10), so it tells
nobody anything.
"""

from __future__ import annotations

from dsviz.concepts.event_sourcing._store import Store
from dsviz.concepts.event_sourcing.checks import Event
from dsviz.concepts.event_sourcing.cluster import Post
from dsviz.concepts.idempotence.cluster import Payer
from dsviz.dives.ordering_service._event_nodes import Handler, Mailer, Reader
from dsviz.dives.ordering_service._provider import Psp
from dsviz.sim.node import Op
from dsviz.trace import Message
from dsviz.views import Entry, Log, Position, Table, View

DESKS = ("d1", "d2")
PRICE = 30


class Buyers(Payer):
    """Order seats, and ask any desk again until they have an answer."""

    __label__ = "buyers"

    apis = DESKS


class DurableStore(Store):
    """Has each event on its disk before anybody hears of it, and who its readers are."""

    def on_start(self) -> None:
        super().on_start()
        for stream, event in self.disk.read("events", default=[]):
            super().add(stream, event)
        self.readers = dict.fromkeys(self.disk.read("readers", default=[]))
        if self.disk.unsynced:  # written just before a crash
            self.disk.sync()
        if self.all:  # the newest event shows a reader whether it has missed any
            self.broadcast(self.readers, "event", position=self.size, event=self.all[-1])

    def data_views(self) -> list[View]:
        return [Log("Events", self.all, lambda event: Entry(event["order"], event["type"]))]

    def add(self, stream: str, event: Event) -> None:
        self.disk.append("events", (stream, event))
        self.disk.sync()
        super().add(stream, event)

    def on_subscribe(self, msg: Message) -> None:
        if msg.src not in self.readers:
            self.disk.append("readers", msg.src)
            self.disk.sync()
        super().on_subscribe(msg)


class Desk(Handler):
    """Sells the seats of a hall, whose events are one stream, one after the other."""

    __label__ = "order service"
    role = "desk"
    seats = 1000
    once = True  # an order that is asked for again is not sold again
    tries = 1000  # it decides again until it is heard: who was told "no" must not get a seat later

    on_order = Handler.on_command

    def on_loaded(self, msg: Message) -> None:
        if msg.request in self.requests:  # else it was asked before a crash
            sold = tuple(event["order"] for event in msg.events)
            self.set_timer("sell", self.think, request=msg.request, sold=sold)

    def on_timer_sell(self, request: int, sold: tuple[str, ...]) -> None:
        if request not in self.requests:  # a duplicate of it has been answered
            return
        order = self.requests[request].value
        if self.once and order in sold:
            self.reply(self.requests.pop(request), "ok", value=sold.index(order) + 1)
        elif len(sold) >= self.seats:
            self.reply(self.requests.pop(request), "fail", reason="sold out")
        else:
            seat = len(sold) + 1
            self.append(request, len(sold), [{"type": "sold", "order": order, "seat": seat}])


class Cashier(Reader):
    """Charges for each seat that was sold, and notes that as an event."""

    __label__ = "payment worker"
    role = "subscriber"
    names = True  # a charge carries the order as its key, and is done once
    again = 300.0  # ms without an answer, after which it asks again

    shows = ("open",)

    def on_start(self) -> None:
        self.position = self.upto = self.disk.read("upto", default=0)  # all before is charged
        self.charging: dict[int, str] = {}  # by position, the order
        self.done: set[int] = set()  # positions behind `upto`
        self.subscribe()

    @property
    def open(self) -> int:
        """How many charges are not yet noted as paid."""
        return len(self.charging)

    def data_views(self) -> list[View]:
        waiting = Table("Payment worker", {"pending": self.open}, ("", "charges"))
        return [Position("Events", "store", "cashier", self.upto), waiting]

    def take(self, event: Event) -> None:
        if event["type"] == "sold":
            self.charging[self.position] = event["order"]
            self.on_timer_again(self.position)
        else:
            self.finish(self.position)

    def on_timer_again(self, position: int) -> None:
        if position in self.charging:
            kind = "charge_once" if self.names else "charge"
            what = {"key": self.charging[position], "value": PRICE, "receipt": ""}
            self.send("psp", kind, request=position, step=0, **what)
            self.set_timer("again", self.again, position=position)

    def on_done(self, msg: Message) -> None:
        """It is charged. If it was so before, the answer is `known`."""
        order = self.charging.get(msg.request)
        if order is not None:
            what = {"request": msg.request, "events": [{"type": "paid", "order": order}]}
            self.send("store", "append", stream=order, expected=0, **what)

    on_known = on_done

    def on_appended(self, msg: Message) -> None:
        """The store knows that it is paid. If it knew that before, the answer is `conflict`."""
        if self.charging.pop(msg.request, None) is not None:
            self.finish(msg.request)

    on_conflict = on_appended

    def finish(self, position: int) -> None:
        """Keep on disk up to where all is done."""
        self.done.add(position)
        while self.upto + 1 in self.done:
            self.upto += 1
            self.done.remove(self.upto)
        self.disk.write("upto", self.upto)
        self.disk.sync()


class Page(Reader):
    """Shows how many seats are sold. It is only a view: when it restarts, it reads all again."""

    __label__ = "sales page"
    role = "subscriber"
    mails = False  # it also tells buyers that their seat is paid

    shows = ("sold",)

    def on_start(self) -> None:
        self.position = self.sold = 0
        self.subscribe()

    def data_views(self) -> list[View]:
        shown = Table("Read model", {"sold": self.sold}, ("", "seats"))
        return [Position("Events", "store", "page", self.position), shown]

    def take(self, event: Event) -> None:
        self.sold += event["type"] == "sold"
        if self.mails and event["type"] == "paid":
            self.send("post", "mail", event=self.position)


class Letters(Mailer):
    """Tells buyers that their seat is paid. It keeps on its disk how far it is."""

    role = "subscriber"

    def take(self, event: Event) -> None:
        if event["type"] == "paid":
            super().take(event)


class CardCompany(Psp):
    """Charges cards, elsewhere. A charge and its key are on its disk before it answers."""

    role = "third party"
    service = 13.0  # ms for each charge, without the time for its disk

    def data_views(self) -> list[View]:
        return [Table("Payment provider", {"charged": self.booked}, ("", "cards"))]


class MailCompany(Post):
    """Sends mails, elsewhere."""

    role = "third party"


def orders(number: int, every: float, apart: float = 0.0) -> tuple[Op, ...]:
    """Return orders that come in pairs, one at each desk, the second `apart` ms later."""
    return tuple(
        Op("order", "hall", f"o{i + 1}", DESKS[i % 2], 50 + i // 2 * every + i % 2 * apart)
        for i in range(number)
    )
