"""The retrying client that sets a card's limit in lesson 05."""

from __future__ import annotations

from typing import Any

from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop

APIS = ("api1", "api2")


class Payer(OpenLoop):
    """Sends a payment, and sends it again, to any of the APIs, until somebody answers."""

    __label__ = "client"

    again = 200.0  # ms to wait for an answer
    timeout = 60_000.0  # ms after which it gives up
    apis: tuple[str, ...] = APIS
    refusal_is_final = True

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        self.set_timer("again", self.again, request=max(self.waiting))

    def on_timer_again(self, request: int) -> None:
        if request in self.waiting:
            self.ask_again(self.random.choice(self.apis), request)
            self.set_timer("again", self.again, request=request)


class Owner(Payer):
    """Sets the limit of a card, and numbers what it wants."""

    __label__ = "cardholder"

    apis = ("card",)

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"number": self.operations.index(op) + 1}
