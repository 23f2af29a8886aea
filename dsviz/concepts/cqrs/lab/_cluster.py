"""The customers, the visitor and the operator around the nodes of lab 10."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from typing import Any

from dsviz.concepts.cqrs.lab import _invariants as invariants
from dsviz.concepts.cqrs.lab._invariants import NEW, OLD, SHOPS
from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

STOCK = 4  # of each item, as the notebook gives it
LATER = 250.0  # ms: when the view is made again, after many orders
SETTLED = 150.0  # ms after the last fault, after which all goes on
REPLAY = 150.0  # ms more for a rebuild: a late `ack` stalls the replay until the next order
ASKED_SHOP = "asked the shop"  # what a customer notes who was told that the view is behind
SHOWN = 60.0  # ms after which an order is on its page when all is well
SOON = 110.0  # ms: how long a customer may wait for the page


class Customer(Client):
    """Orders, looks at the page, and orders again. An order is repeated until it is answered."""

    shop = "a"
    first = 0  # the number of the first order
    until = 0.0
    think = 12.0
    timeout = 10_000.0

    def on_start(self) -> None:
        self.turn = self.seen = 0
        super().on_start()

    def next_operation(self) -> Op | None:
        self.turn += 1
        count = self.turn // 2
        if self.now > self.until:
            return None
        if self.turn % 2 == 0:
            return Op("read", self.name, to="view")
        return Op("place_order", f"i{count // 3}", f"{self.name}-{self.first + count}", self.shop)

    def request_fields(self, op: Op) -> dict[str, Any]:
        if op.f == "read":
            return {"customer": self.name, "shop": self.shop, "token": self.seen}
        return {"order": op.value, "customer": self.name, "item": op.key}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        self.set_timer("again", 40 if self.turn % 2 else 150, turn=self.turn)

    def on_timer_again(self, turn: int) -> None:
        if turn == self.turn and self.pending:
            if self.pending.f == "read":
                self.answer("info")
            else:
                # Not `ask_again`, which accepts "ok": an order must be answered with "stored".
                self.send(self.shop, self.pending.f, **self.request_fields(self.pending))
                self.set_timer("again", 40, turn=turn)

    def on_stored(self, msg: Message) -> None:
        if self.pending and self.pending.value == msg.order:
            self.seen = max(self.seen, msg.position)
            self.answer("ok", msg.position)

    def on_sold_out(self, msg: Message) -> None:
        if self.pending and self.pending.value == msg.order:
            self.answer("fail", "sold out")

    def on_page(self, msg: Message) -> None:
        if msg.re == self.request:
            self.answer("ok", msg.points)

    def on_behind(self, msg: Message) -> None:
        if msg.re == self.request:
            self.send(self.shop, "count", customer=self.name, request=self.request)

    def on_counted(self, msg: Message) -> None:
        if msg.request == self.request:
            self.answer("ok", ASKED_SHOP)


class Visitor(OpenLoop):
    """Looks at the pages of others now and then, and has seen nothing before."""

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"customer": op.key, "shop": op.value, "token": 0}

    def on_page(self, msg: Message) -> None:
        self.answer("ok", msg.points, msg.re)

    def on_behind(self, msg: Message) -> None:
        self.answer("fail", "behind", msg.re)


class Operator(OpenLoop):
    """Requests a rebuild, and retries until it is acknowledged."""

    refusal_is_final = True

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"points": op.value}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        self.set_timer("again", 40)

    def on_timer_again(self) -> None:
        if self.waiting:
            self.ask_again("view")
            self.set_timer("again", 40)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two shops and a view; three customers, and a visitor. c0 has never ordered anything."""
    until = over + SETTLED + 60
    first = 100 + seed * 37 % 800
    pages = (("c1", "a"), ("c3", "b"), ("c0", "b"))
    looks = [Op("read", *pages[at // 25 % 3], "view", at) for at in range(60, int(until), 25)]
    nodes: dict[str, Node] = {
        "c1": Customer(first=first, until=until),
        "c2": Customer(first=first, until=until, think=15.0),
        "c3": Customer(first=first, until=until, shop="b", think=10.0),
        "v": Visitor(operations=tuple(looks), timeout=150.0),
        **dict.fromkeys(SHOPS, classes["OrderService"]()),
        "view": classes["ReadModel"](),
    }
    return Scenario("two shops", nodes, until + SETTLED + 10, Network(2.0))


def remade(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same, with a view that is made again when situations begin, after many orders."""
    made = cluster(classes, seed, over + REPLAY)
    work = (Op("rebuild", "points", NEW, "view", LATER - 10 + seed % 20),)
    return replace(made, nodes={**made.nodes, "op": Operator(operations=work, timeout=10_000.0)})


def _two_orders(classes: Classes, seed: int, over: float) -> Scenario:
    """Two queries wait for one batch, and no later message can release one that was skipped."""
    nodes: dict[str, Node] = {
        **{name: Customer(first=1, until=10.0, think=1.0) for name in ("c1", "c2")},
        **dict.fromkeys(SHOPS, classes["OrderService"]()),
        "view": classes["ReadModel"](),
    }
    return Scenario("two shops", nodes, over + SETTLED, Network(2.0))


class Lists(Node):
    """A read model that stands in until the learner has written one."""

    role = invariants.STAND_IN

    def on_start(self) -> None:
        self.pages: Counter[str] = Counter()
        self.positions = dict.fromkeys(SHOPS, 0)
        self.readers: list[Message] = []

    def on_events(self, msg: Message) -> None:
        have = self.positions[msg.src]
        if msg.since <= have:
            self.pages.update(msg.customers[have - msg.since :])
            self.positions[msg.src] = max(have, msg.since + len(msg.customers))
        self.reply(msg, "ack", position=self.positions[msg.src])
        waiting, self.readers = self.readers, []
        for reader in waiting:
            self.on_read(reader)

    def on_read(self, msg: Message) -> None:
        if self.positions[msg.shop] < msg.token:
            self.readers.append(msg)
        else:
            self.reply(msg, "page", points=OLD * self.pages[msg.customer])
