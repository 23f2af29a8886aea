"""The users and servers around the balancer of lab 06."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random
from typing import Any

from dsviz.concepts.load_balancing import pictures
from dsviz.concepts.load_balancing.lab._invariants import SERVERS
from dsviz.grading.lab import Classes
from dsviz.sim.latency import Exponential
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.sim.station import Station
from dsviz.trace import Message
from dsviz.views import View

LATEST = 100  # ms: the users' deadline


class Users(OpenLoop):
    """Want an answer within `LATEST` ms."""

    role = "users"
    timeout = 300.0

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"deadline": self.now + LATEST}


class Server(Station):
    """Needs 10 ms for a request on average. During `ill`, it replies with an error at once."""

    role = "server"
    work = Exponential(1 / 10)
    ill: tuple[float, float] = (0.0, 0.0)  # from when to when
    shows = ("queue",)

    def _built_in_fault(self) -> tuple[str, float, float]:
        return "replies with errors", *self.ill

    def on_work(self, msg: Message) -> None:
        if self.ill[0] <= self.now < self.ill[1]:
            self.reply(msg, "error", number=msg.number)
        else:
            self.take(msg)

    def served(self, msg: Message) -> None:
        self.reply(msg, "done", number=msg.number)

    def data_views(self) -> View:
        return pictures.queue(self.line)


def cluster(
    classes: Classes,
    seed: int,
    over: float,
    kind: str = "Balancer",
    ill: Mapping[str, float] | None = None,
) -> Scenario:
    """Users, a balancer and six servers. `ill` says for how many ms a server fails fast."""
    over = max(over, 170 + max((ill or {}).values(), default=0.0))
    until, random, at, operations = over + 300, Random(f"{seed}/users"), 20.0, []
    while at < until:
        operations.append(Op("get", "page", to="lb", at=round(at, 2)))
        at += random.expovariate(1 / 3)
    nodes = {"users": Users(operations=tuple(operations)), "lb": classes[kind]()}
    begin = 150.0 + seed % 20
    nodes |= {s: Server(ill=(begin, begin + (ill or {}).get(s, 0.0))) for s in SERVERS}
    return Scenario("six servers", nodes, until + LATEST + 50, Network(0.5))
