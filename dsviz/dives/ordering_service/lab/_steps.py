"""The check of each step of lab C. Its first situation is the one that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.dives.ordering_service.lab._cluster import (
    DESKS,
    NETWORK,
    Buyers,
    CardCompany,
    Post,
    Store,
    Wishes,
)
from dsviz.dives.ordering_service.lab._properties import (
    JUDGED,
    ONE_ANSWER,
    PAID,
    RECORDED,
    REPLIED,
    SEATS,
    SOLD,
    SOON,
    confirmed_orders_paid,
    hall,
    holds_end,
    orders_end,
    seats_wait,
)
from dsviz.dives.ordering_service.lab._situations import (
    CHARGES,
    HALL,
    LATE_REPLY,
    MAILS,
    MONEY,
    RUNS,
    SELLS,
)
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes, Property
from dsviz.sim.faults import Crash, Cut, Duplicate, Pause, PowerLoss, Restart
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

_TEXT = feedback_text(__file__)

#: The time of each order, by its number. Odd numbers go to d1, and even ones to d2.
Orders = dict[int, float]


class ConfirmingSaga(Wishes):
    """Stands in for the saga, and asks to confirm every hold."""

    def on_events(self, msg: Message) -> None:
        self.position = msg.after + len(msg.events)
        self.newest |= {event["order"]: event for event in msg.events}
        for order, event in self.newest.items():
            if event["type"] == "held":
                self.send("d1", "change", order=order, to="confirmed")


class FastProvider(CardCompany):
    """Answers every charge at once."""

    _has_slow_banks = False


def shop(
    classes: Classes,
    seed: int,
    over: float,
    orders: Orders,
    until: float,
    saga: type[Node] = ConfirmingSaga,
    psp: type[Node] = CardCompany,
) -> Scenario:
    """Return a run that is small enough to follow, with only the nodes that `classes` need."""
    ops = tuple(Op("order", "hall", f"o{n}", DESKS[1 - n % 2], at) for n, at in orders.items())
    nodes: dict[str, Node] = {"buyers": Buyers(operations=ops, timeout=900.0)}
    nodes |= dict.fromkeys(DESKS, classes["OrderService"]())
    nodes |= {"store": Store(), "cashier": classes.get("BookingSaga", saga)()}
    if "BookingSaga" in classes:
        nodes["psp"] = psp()
    if "Mailer" in classes:
        nodes |= {"mailer": classes["Mailer"](), "post": Post()}
    return Scenario("a ticket shop", nodes, over + until, NETWORK)


def commands_are_answered(trace: Trace) -> Verdict:
    """Check that every order gets an answer, and so does every change that is not recent."""
    name, label = "goes on", "commands are answered"
    for op in trace.history():
        if op.status not in ("ok", "fail"):
            said = f"{op.value}, ordered at {op.call_ms:,.0f} ms, got no answer"
            return broken(name, trace, said, op, label=label)
    answered = {row.data.re for row in trace.select("deliver", "cashier", "ok")}
    for row in trace.select("deliver", kind="change", until=trace.duration - SOON):
        if row.data.id not in answered:
            said = f"{row.node} was asked at {row.time:,.0f} ms to change {row.data.order} to "
            said += f"{row.data.to}, and never answered ok"
            return Verdict(REPLIED, "violated", said, trace.duration, (row.seq,), label=label)
    return Verdict(name, "ok", "Every command was answered.", label=label)


def refusals_are_events(trace: Trace) -> Verdict:
    """Check that an order is answered with `fail` only after its refused event.

    A grade does not need the event once every seat is confirmed, because none can become free.
    """
    verdict = Verdict(ONE_ANSWER, "ok", "Every refusal is an event.")
    confirmed = [event.at for event in hall(trace) if event.what == "confirmed"]
    refused = {event.order: event.at for event in hall(trace) if event.what == "refused"}
    for op in (op for op in trace.history() if op.status == "fail"):
        if op.value not in refused or refused[op.value] > (op.return_ms or 0.0):
            said = f"{op.value} was told “fail” at {op.return_ms:,.0f} ms, without a refused event"
            if sum(at <= (op.return_ms or 0.0) for at in confirmed) < SEATS:
                return broken(ONE_ANSWER, trace, said, op)
            if verdict.ok:
                verdict = broken(RECORDED, trace, said, op)
    return verdict


def _small(promises: tuple[Property, ...], orders: Orders, until: float, **nodes: Any) -> Setting:
    cluster = partial(shop, orders=orders, until=until, **nodes)
    return Setting(cluster, promises, (), begin=10, spread=1)


def _in_turn(count: int) -> Orders:
    return {n: 8 + 12 * (n - 1) for n in range(1, count + 1)}


def _on(setting: Setting, *chosen: Situation) -> list[Situation]:
    return [replace(one, setting=setting) for one in chosen]


_ANSWERED = (*SOLD, refusals_are_events, commands_are_answered)
_HOLDS = (*SOLD, confirmed_orders_paid, seats_wait, holds_end)
_PAIR: Orders = {1: 8, 2: 11}
_FROM_EVENTS = _TEXT.hint("from-events")
_FREE = _TEXT.hint("free")
_REFUSAL = _TEXT.hint("refusal")
_NEXT = _TEXT.hint("next-request")
_DUE = _TEXT.hint("email-due")
_SHOP = {"OrderService": "OrderService", "BookingSaga": "BookingSaga"}

CHECKS = (
    step(
        "replay",
        _small(_ANSWERED, {1: 8, 2: 48, 3: 88}, 130),
        {"OrderService": "ReplayingService"},
        Situation(*_TEXT.situation("one-order-at-time")),
    ),
    step(
        "version",
        _small(_ANSWERED, _PAIR, 110),
        {"OrderService": "VersionedService"},
        Situation(_TEXT.name("two-orders-at-once"), _FROM_EVENTS),
        Situation(
            _TEXT.name("store-responses-lost-in-step"),
            _FROM_EVENTS,
            lambda at: [Cut("store", "d1", at + 5, 60)],
        ),
        Situation(
            _TEXT.name("order-service-paused-in-step"),
            _FROM_EVENTS,
            lambda at: [Pause("d2", at + 4, 90)],
        ),
    ),
    step(
        "change",
        _small((*_ANSWERED, orders_end), {4: 8, 5: 28, 6: 48}, 350, saga=Wishes),
        {"OrderService": "CheckingService"},
        Situation(*_TEXT.situation("conflicting-commands")),
    ),
    step(
        "reuse",
        _small(_ANSWERED, {1: 8, 2: 28, 3: 158, 5: 248, 9: 268}, 300, saga=Wishes),
        {"OrderService": "ReusingService"},
        Situation(_TEXT.name("seat-released"), _FREE),
        Situation(_TEXT.name("twelve-orders"), _FREE, setting=_small((), _in_turn(12), 250)),
    ),
    step(
        "refuse",
        _small((*SOLD, refusals_are_events, orders_end), _in_turn(13), 360),
        {"OrderService": "OrderService"},
        Situation(_TEXT.name("thirteen-orders"), _REFUSAL),
        *_on(SELLS, *HALL[:-1]),
    ),
    step(
        "pay",
        _small(PAID, _PAIR, 250, psp=FastProvider),
        _SHOP | {"BookingSaga": "PayingSaga"},
        Situation(_TEXT.name("no-faults-in-step"), _NEXT),
        *MONEY[1:3],
        Situation(
            _TEXT.name("saga-commands-lost-in-step"),
            _NEXT,
            lambda at: [Cut("cashier", one, at, 80) for one in DESKS],
        ),
        Situation(
            _TEXT.name("saga-crashes-in-step"),
            _NEXT,
            lambda at: [Crash("cashier", at + 17), Restart("cashier", at + 30)],
        ),
        replace(
            MONEY[-1], faults=lambda at: [Crash("cashier", at + 15), Restart("cashier", at + 16)]
        ),
    ),
    step(
        "expire",
        _small(_HOLDS, _PAIR, 250),
        _SHOP | {"BookingSaga": "ExpiringSaga"},
        Situation(*_TEXT.situation("slow-payment")),
        *_on(CHARGES, MONEY[0], *MONEY[3:]),
    ),
    step(
        "refund",
        _small(PAID, _PAIR, 360),
        _SHOP,
        Situation(*_TEXT.situation("slow-payment-in-step")),
        *_on(CHARGES, *MONEY[1:], HALL[-1], LATE_REPLY),
    ),
    step(
        "emails",
        _small(JUDGED, _PAIR, 380),
        _SHOP | {"Mailer": "BasicMailer"},
        Situation(_TEXT.name("confirmation-and-refund"), _DUE),
        Situation(
            _TEXT.name("thirteen-orders"),
            _DUE,
            setting=_small((), _in_turn(13), 400, psp=FastProvider),
        ),
    ),
    step(
        "retry",
        _small(JUDGED, {1: 8}, 220, psp=FastProvider),
        _SHOP | {"Mailer": "RetryingMailer"},
        replace(MAILS[2], faults=lambda at: [Cut("mailer", "post", at, 80)]),
        *_on(RUNS, MAILS[0], *MAILS[3:]),
        Situation(
            *_TEXT.situation("reply-duplicated"),
            lambda at: [Duplicate(1.0, "post", "mailer", at, 100)],
        ),
        Situation(
            *_TEXT.situation("twelve-emails-waiting"),
            lambda at: [Cut("mailer", "post", at, 250)],
            setting=_small((), _in_turn(12), 205, psp=FastProvider),
        ),
    ),
    step(
        "checkpoint",
        _small(JUDGED, _in_turn(9), 60, psp=FastProvider),
        _SHOP | {"Mailer": "Mailer"},
        Situation(
            _TEXT.name("mailer-loses-power-in-step"),
            MAILS[1].advice,
            lambda at: [PowerLoss("mailer", at + 250), Restart("mailer", at + 260)],
        ),
        *_on(RUNS, MAILS[1]),
    ),
)
