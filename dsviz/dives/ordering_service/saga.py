"""One seat, a payment provider, and the base class of the booking saga in the notebook."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import wraps
from typing import Any, ClassVar, NamedTuple

from dsviz.check._outages import still_down, unhealed
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.content._cast import Cast
from dsviz.content._wording import Narration
from dsviz.sim.faults import Cut, Delay, Fault, Partition, Pause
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


def _commit(node: Node, change: str) -> None:
    """Sync a change, and log it for the checks."""
    try:
        node.disk.sync()
    finally:  # after a failed sync, the restarted node still reads the change from the page cache
        node.log(change)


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
        _commit(self, f"{type} {order}")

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
        self.payments: dict[str, str] = dict(self.disk.read("payments", default=[]))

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
        self.disk.append("payments", (order, state))
        _commit(self, f"{state} {order}")

    def data_views(self) -> list[View]:
        return [Table("Cards", self.payments, ("order", "payment"))]


def final(trace: Trace, node: str, state: str) -> list[str]:
    """Return the orders whose last state at the shop or at the provider is this one."""
    states = {row.data.split()[1]: row.data.split()[0] for row in trace.select("log", node)}
    return [order for order, last in states.items() if last == state]


def _recorded(trace: Trace, node: str, state: str) -> list[tuple[float, str]]:
    rows = trace.select("log", node)
    return [(row.time, row.data.split()[1]) for row in rows if row.data.split()[0] == state]


def _confirmed(trace: Trace) -> list[tuple[float, str]]:
    return _recorded(trace, "shop", "confirmed")


def _owed(trace: Trace) -> list[str]:
    """Return the orders that end up charged, but not confirmed."""
    owners = final(trace, "shop", "confirmed")
    return [order for order in final(trace, "psp", "charged") if order not in owners]


def _separates(fault: Any) -> bool:
    """Return whether a fault keeps the shop and the provider from talking to each other."""
    if isinstance(fault, Partition):
        outside = {"shop", "psp"}.difference(fault.a)
        return len(outside) == 1 and (not fault.b or outside <= set(fault.b))
    return set(fault.nodes) <= {"shop", "psp"}


def _outage(trace: Trace, order: str) -> str:
    """Return what still keeps an order from being confirmed or refunded, or ""."""
    down, lasting = still_down(trace), list(filter(_separates, unhealed(trace)))
    if "shop" in down:
        return "the shop is still down"
    if paused := [fault.node for fault in lasting if isinstance(fault, Pause)]:
        return f"the {'shop' if 'shop' in paused else 'payment provider'} is still paused"
    refunds = trace.select(("deliver", "drop", "flight"), kind="refund")
    if not any(row.data.order == order for row in refunds):
        return ""  # the provider's absence does not excuse a saga that has never asked
    if "psp" in down:
        return "the payment provider is still down"
    return "the link between the shop and the payment provider is still broken" if lasting else ""


def _lateness(trace: Trace, order: str) -> str:
    """Return what an order is waiting for that will come by itself, or ""."""
    if any(getattr(row.data, "order", None) == order for row in trace.select("flight")):
        return "a message about it is still on its way"
    started = trace.select("start", "shop")[-1].time  # a restart erases the hold's timer
    held = [one for at, one in _recorded(trace, "shop", "held") if at > started]
    is_running = order in held and order in final(trace, "shop", "held")
    return "its hold has not expired yet" if is_running and "shop" not in still_down(trace) else ""


def _may_retry(booking: BaseBooking) -> bool:
    """Return whether a saga has code that could repeat a step: at startup, or on its own timer."""
    kind = type(booking)
    timers = {name for name in dir(kind) if name.startswith("on_timer_")} - {"on_timer_expire"}
    return bool(timers) or kind.on_start is not BaseBooking.on_start


def _outage_without_retries(trace: Trace, order: str) -> str:
    """Return an outage only if its end can help a saga that takes each step once."""
    paused = {fault.node for fault in unhealed(trace) if isinstance(fault, Pause)}
    has_backlog = paused.difference(still_down(trace)) & {"shop", "psp"}
    return _outage(trace, order) if has_backlog or _lateness(trace, order) else ""


def _unsettled(check: str, order: str, reason: str) -> Verdict:
    said = f"Order {order} is charged, and has neither a seat nor a refund yet, but {reason}."
    return Verdict(check, "undecided", said)


def sold_once(trace: Trace) -> Verdict:
    """Check that at most one order is confirmed."""
    name, owners = "the seat is sold once", final(trace, "shop", "confirmed")
    if len(owners) < 2:
        return Verdict(name, "ok", "At most one order has the seat.")
    first = {order: at for at, order in reversed(_confirmed(trace))}
    at = sorted(first[order] for order in owners)[1]
    return Verdict(name, "violated", f"The seat was sold to {' and '.join(owners)}.", at)


def only_the_owner_pays(trace: Trace) -> Verdict:
    """Check that in the end, every charged order is confirmed."""
    return _judge_charges(trace, _outage)


@wraps(only_the_owner_pays)
def _pays_without_retries(trace: Trace) -> Verdict:
    return _judge_charges(trace, _outage_without_retries)


def _judge_charges(trace: Trace, outage: Callable[[Trace, str], str]) -> Verdict:
    name = "only the owner pays"
    reasons = {order: outage(trace, order) or _lateness(trace, order) for order in _owed(trace)}
    for order, reason in reasons.items():
        if not reason:
            return Verdict(name, "violated", f"{order} paid but has no seat.", trace.duration)
    if reasons:
        return _unsettled(name, *next(iter(reasons.items())))
    if not _recorded(trace, "psp", "charged"):
        return Verdict(name, "ok", "No order was charged.")
    return Verdict(name, "ok", "Every order that was charged has been confirmed or refunded.")


def _judge_waiting(trace: Trace, outage: Callable[[Trace, str], str]) -> Verdict:
    name = "no charge is stuck"
    for order in _owed(trace):
        if outage(trace, order):
            said = f"Order {order} is charged, and is still waiting for a seat or a refund."
            return Verdict(name, "violated", said, trace.duration)
    return Verdict(name, "ok", "No charge is waiting for an outage to end.")


def _none_stuck(trace: Trace) -> Verdict:
    return _judge_waiting(trace, _outage)


def _none_stuck_without_retries(trace: Trace) -> Verdict:
    return _judge_waiting(trace, _outage_without_retries)


def _sale(
    name: str, booking: BaseBooking, orders: dict[str, float], faults: Sequence[Fault], until: float
) -> Scenario:
    requests = tuple(Op("book", "seat", order, "shop", at) for order, at in orders.items())
    nodes = {"buyers": Buyers(operations=requests), "shop": booking, "psp": Provider()}
    checks = (sold_once, only_the_owner_pays if _may_retry(booking) else _pays_without_retries)
    sale = Scenario(name, nodes, until, Network(5), tuple(faults), checks, sync_ms=0)
    return Cast(__file__)(sale)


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
