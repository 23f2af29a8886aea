"""Servers that each get a random share of the requests, as the leaders of keys do."""

from __future__ import annotations

from dsviz.concepts.load_balancing.cluster import Server, Users
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message


class Balancer(Node):
    """Sends each request to a random server, whether or not that one is busy."""

    servers: tuple[str, ...] = ()

    def on_start(self) -> None:
        self.requests: dict[int, Message] = {}

    def on_get(self, msg: Message) -> None:
        self.requests[msg.id] = msg
        self.send(self.random.choice(self.servers), "get", number=msg.id)

    def on_ok(self, msg: Message) -> None:
        self.reply(self.requests.pop(msg.number), "ok")

    def on_fail(self, msg: Message) -> None:
        self.reply(self.requests.pop(msg.number), "fail")


def fleet(name: str, duration: float, rate: float, size: int) -> Scenario:
    """Return `size` servers behind the balancer, which gets `rate` requests per second."""
    servers = tuple(f"s{i}" for i in range(1, size + 1))
    nodes: dict[str, Node] = {
        "users": Users(rate=rate, until=duration),
        "lb": Balancer(servers=servers),
    }
    return Scenario(name, nodes | dict.fromkeys(servers, Server()), duration, Network(0.5))
