"""The playground of lesson 10: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.cqrs.checks import _is_late, _orders, _read_your_writes, missed
from dsviz.concepts.cqrs.demos import order as _order
from dsviz.content._wording import playground_text
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

CONTROLS: dict[str, Any] = {
    "publishing": ["outbox", "commit first", "publish first"],
    "idempotent": [True, False],
    "lookups_go_to": ["read_model", "service"],
    "poll_ms": (20, 300, 10, 50),
}
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's `shop`. `services` has a class for each way of publishing."""

    shop: Callable[[Node, Node], Scenario]
    services: Mapping[str, type[Node]]
    plain: type[Node]
    idempotent: type[Node]

    def scenario(
        self, publishing: str, idempotent: bool, lookups_go_to: str, poll_ms: float
    ) -> Scenario:
        """Return three orders, each of which is looked up 70 ms later."""
        options = {"poll_ms": poll_ms} if publishing == "outbox" else {}
        read_model = self.idempotent if idempotent else self.plain
        made = self.shop(self.services[publishing](**options), read_model())
        work = []
        for n in (1, 2, 3):
            work += [
                _order(n, 100 * n),
                Op("find_order", f"#{n}", None, lookups_go_to, 100 * n + 70),
            ]
        made = made.with_nodes(customer=Client(operations=tuple(work), timeout=60.0))
        return replace(made, checks=(*made.checks, _read_your_writes))

    def numbers(
        self, publishing: str, idempotent: bool, lookups_go_to: str, poll_ms: float
    ) -> list[tuple[str, str]]:
        """Return what the customer sees in that run without faults."""
        trace = self.scenario(publishing, idempotent, lookups_go_to, poll_ms).run(0)
        return [("lookups that miss their order", f"{len(missed(trace))} of 3")]


def _only_in(seen: Look, model: str, other: str) -> bool:
    """Return whether one model has an order that the other will never get."""
    extra = _orders(seen.trace, model).keys() - _orders(seen.trace, other).keys()
    is_lost = any(not _is_late(seen.trace, order) for order in extra)
    return is_lost and seen.status("models agree") == "violated"


def _counted_twice(seen: Look) -> bool:
    return max(_orders(seen.trace, "read_model").values(), default=0) > 1


def _found_despite_lag(seen: Look) -> bool:
    found = [op for op in seen.trace.history() if op.f == "find_order" and op.result]
    if seen.faults or len(found) < 3:
        return False
    # A lookup takes equally long to either model, so one that beats its event would have missed.
    events = seen.trace.select("deliver", "read_model", "order_placed")
    return any(
        not any(e.data.order == lookup.data.key and e.seq < lookup.seq for e in events)
        for lookup in seen.trace.select("deliver", "service", "find_order")
    )


MISSIONS = (
    Mission(
        **_TEXT["missions"]["1"],
        done=lambda seen: (
            seen.settings["publishing"] != "outbox" and _only_in(seen, "service", "read_model")
        ),
    ),
    Mission(
        **_TEXT["missions"]["2"],
        done=lambda seen: (
            seen.settings["publishing"] == "publish first"
            and _only_in(seen, "read_model", "service")
        ),
    ),
    Mission(
        **_TEXT["missions"]["3"],
        done=lambda seen: seen.settings["publishing"] == "outbox" and _counted_twice(seen),
    ),
    Mission(
        **_TEXT["missions"]["4"], done=lambda seen: not seen.faults and bool(missed(seen.trace))
    ),
    Mission(**_TEXT["missions"]["5"], done=_found_despite_lag),
)
