"""Invariants for lab 10, checked on messages and disk events, so that any design can be judged."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from dsviz.check.timeline import Step, with_last_save
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

SHOPS = ("a", "b")
OLD, NEW = 10, 13  # points for an order, before and after the rebuild
STAND_IN = "stand-in view"  # its role in a trace

SAME = "a retry gets the same response"
ORDER_SAVED = "an order is saved before it is confirmed"
PAGE_SAVED = "a page counts only saved events"
MONOTONIC = "no page has fewer points than an earlier one"
REBUILD_SAVED = "a rebuild is saved before it is acknowledged"


@dataclass
class Shops:
    """What the shops have received and answered so far, by order."""

    received: dict[Any, float] = field(default_factory=dict)
    responses: dict[Any, str] = field(default_factory=dict)

    def follow(self, step: Step, saved: float) -> Verdict | None:
        """Note a shop's step, and return the violation that it is, if any."""
        if step.receives("place_order"):
            self.received.setdefault(step.data.order, step.time)
        elif step.sends("stored", "sold_out"):
            order, stored = step.field("order"), step.sends("stored")
            response = f"position {step.field('position')}" if stored else "“sold_out”"
            first = self.responses.setdefault(order, response)
            did = f"answered order {order} with {response}"
            if first != response:
                return step.violates(SAME, did, f"but its first response was {first}")
            if stored and saved < self.received.get(order, 0.0):
                return step.violates(ORDER_SAVED, did, "before that order was on its disk")
        return None


@dataclass
class View:
    """What the view has received and answered so far."""

    #: By customer: when each of their orders first arrived, by its shop and position.
    orders: dict[Any, dict[Any, float]] = field(default_factory=lambda: defaultdict(dict))
    readers: dict[int, Any] = field(default_factory=dict)  # the customer, by message id
    pages: dict[Any, Step] = field(default_factory=dict)  # the latest, by customer
    rebuild: float | None = None

    def follow(self, step: Step, saved: float) -> Verdict | None:
        """Note a step of the view, and return the violation that it is, if any."""
        msg = step.data
        if step.receives("events"):
            for position, customer in enumerate(msg.customers, msg.since):
                self.orders[customer].setdefault((msg.src, position), step.time)
        elif step.receives("read"):
            self.readers[msg.id] = msg.customer
        elif step.receives("rebuild") and self.rebuild is None:
            self.rebuild = step.time
        elif step.sends("ok") and self.rebuild is not None and saved < self.rebuild:
            return step.violates(REBUILD_SAVED, "acknowledged the rebuild", "before saving it")
        elif step.sends("page") and msg.re in self.readers:
            return self._serves(step, self.readers[msg.re], saved)
        return None

    def _serves(self, step: Step, customer: Any, saved: float) -> Verdict | None:
        points = step.field("points")
        if not isinstance(points, int):
            return None  # the customer's own check reports this
        did, before = f"sent {points} points for {customer}", self.pages.get(customer, step)
        self.pages[customer] = step
        if points < before.data.points:
            but = f"after it had sent {before.data.points} at {before.time:,.0f} ms"
            return step.violates(MONOTONIC, did, but)
        arrivals = self.orders[customer].values()
        worth = OLD if self.rebuild is None else NEW
        if worth * sum(at <= saved for at in arrivals) < points <= worth * len(arrivals):
            return step.violates(PAGE_SAVED, did, "before all of those orders were on its disk")
        return None


def follows_the_protocol(trace: Trace) -> Verdict:
    """Check each response of the shops and, unless it is a stand-in, of the view."""
    shops, view = Shops(), View()
    for step, saved in with_last_save(trace):
        found = None
        if step.node in SHOPS:
            found = shops.follow(step, saved)
        elif step.node == "view" and trace.nodes["view"] != STAND_IN:
            found = view.follow(step, saved)
        if found is not None:
            return found
    return Verdict("follows the protocol", "ok", "Every response followed the rules.")
