"""One seat, a payment provider, and the base class of the booking saga in the notebook."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar, NamedTuple

from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.content._wording import Narration
from dsviz.sim.faults import Cut, Delay, Fault
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Entry, Log, Table, View

_stop = Narration(__file__)
PAYMENT_MS = 20
DECLINED = ("eve",)
#: The shop crashes once, early enough to finish its work after the restart.
CRASHES = Schedule(("Crash",), (1, 1), ("shop",), until=0.4)
_ADA_THEN_BOB = {"ada": 10.0, "bob": 130.0}
_LATE = Delay(150, "psp", "shop", at=35, duration=10)


class Event(NamedTuple):
    """What happened to an order, and when."""

    type: str
    order: str
    at: float


class Buyers(OpenLoop):
    """Each asks once for the seat."""

    __label__ = "buyers"
    shows: ClassVar[Any] = ()


class BaseBooking(Node):
    """Keeps the seat's events on disk, and derives each order's status from them."""

    __label__ = "booking saga"

    def on_start(self) -> None:
        self.events = [Event(*event) for event in self.disk.read("events", default=[])]

    @property
    def latest(self) -> dict[str, Event]:
        """The newest event of each order."""
        return {event.order: event for event in self.events}

    def status(self, order: str) -> str | None:
        """Return the type of an order's newest event."""
        return self.latest[order].type if order in self.latest else None

    def record(self, type: str, order: str) -> None:
        """Append an event durably."""
        self.events.append(Event(type, order, self.now))
        self.disk.append("events", tuple(self.events[-1]))
        self.disk.sync()
        self.log(f"{type} {order}")

    def data_views(self) -> list[View]:
        statuses = {order: event.type for order, event in self.latest.items()}
        return [
            Log("Events of the seat", self.events, lambda event: Entry(event.order, event.type)),
            Table("Orders", statuses, ("order", "status")),
        ]


class Provider(Node):
    """Charges each order at most once, and never after it has been asked to refund it."""

    __label__ = "payments"

    def on_start(self) -> None:
        self.payments: dict[str, str] = {}

    def on_charge(self, msg: Message) -> None:
        self.set_timer("decide", PAYMENT_MS, order=msg.order)

    def on_timer_decide(self, order: str) -> None:
        if order not in self.payments:
            self._set(order, "declined" if order in DECLINED else "charged")
        self.send(
            "shop", "charged" if self.payments[order] == "charged" else "declined", order=order
        )

    def on_refund(self, msg: Message) -> None:
        if self.payments.get(msg.order) in (None, "charged"):
            self._set(msg.order, "refunded" if msg.order in self.payments else "canceled")
        self.reply(msg, "refunded", order=msg.order)

    def _set(self, order: str, state: str) -> None:
        self.payments[order] = state
        self.log(f"{state} {order}")

    def data_views(self) -> list[View]:
        return [Table("Cards", self.payments, ("order", "payment"))]


def final(trace: Trace, node: str, state: str) -> list[str]:
    """Return the orders whose last state at the shop or at the provider is this one."""
    states = {row.data.split()[1]: row.data.split()[0] for row in trace.select("log", node)}
    return [order for order, last in states.items() if last == state]


def sold_once(trace: Trace) -> Verdict:
    """Check that at most one order is confirmed."""
    name, owners = "the seat is sold once", final(trace, "shop", "confirmed")
    if len(owners) < 2:
        return Verdict(name, "ok", "At most one order has the seat.")
    at = list(trace.select("log", "shop"))[-1].time
    return Verdict(name, "violated", f"The seat was sold to {' and '.join(owners)}.", at)


def only_the_owner_pays(trace: Trace) -> Verdict:
    """Check that in the end, every charged order is confirmed."""
    name, owners = "only the owner pays", final(trace, "shop", "confirmed")
    for order in final(trace, "psp", "charged"):
        if order not in owners:
            return Verdict(name, "violated", f"{order} paid but has no seat.", trace.duration)
    return Verdict(name, "ok", "Every order that was charged has its seat.")


def _sale(
    name: str, booking: BaseBooking, orders: dict[str, float], faults: Sequence[Fault], until: float
) -> Scenario:
    requests = tuple(Op("book", "seat", order, "shop", at) for order, at in orders.items())
    nodes = {"buyers": Buyers(operations=requests), "shop": booking, "psp": Provider()}
    checks = (sold_once, only_the_owner_pays)
    return Scenario(name, nodes, until, Network(5), tuple(faults), checks, sync_ms=0)


def declined_card(booking: BaseBooking) -> Scenario:
    """Return the run in which eve's card is declined, and cy gets the seat."""
    return _sale("A declined card", booking, {"eve": 10, "bob": 25, "cy": 60}, (), 120)


def late_payment(booking: BaseBooking) -> Scenario:
    """Return the run in which the provider's answer about ada arrives after her hold expired."""
    return _sale("A late answer", booking, _ADA_THEN_BOB, (_LATE,), 230)


def lost_refund(booking: BaseBooking) -> Scenario:
    """Return a longer version of `late_payment`, in which the first refund request is lost."""
    lost = Cut("shop", "psp", at=110, duration=15)
    return _sale("A lost refund", booking, _ADA_THEN_BOB, (_LATE, lost), 1200)


DECLINE = (
    _stop.at("saga-decline.held", 33),
    _stop.at("saga-decline.released", 50),
    _stop.at("saga-decline.confirmed", 100),
)
SOLD_TWICE = (
    _stop.at("saga-sold-twice.charged", 60),
    _stop.at("saga-sold-twice.resold", 170),
    _stop.at("saga-sold-twice.sold-twice", 200),
)
REFUNDED = (
    _stop.at("saga-refunded.compensated", 128),
    _stop.at("saga-refunded.ignored", 200),
)
