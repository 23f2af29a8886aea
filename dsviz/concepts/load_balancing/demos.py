"""The scenarios of lesson 06, built around a load balancer that the notebook defines."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import inf
from random import Random
from typing import Any

from dsviz.concepts.load_balancing import cluster, pictures
from dsviz.concepts.load_balancing.checks import CHECKS, _most_succeed, failed, flow
from dsviz.content._cast import Cast
from dsviz.sim.faults import Crash, Fault, Restart, Slow
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Status

Balancer = Callable[..., Node]
_SHOP = Cast(__file__, "shop")


class Server(cluster.Server):
    """Serves one request at a time, in 100 ms on average, and answers health checks at once."""

    def on_check(self, msg: Message) -> None:
        self.reply(msg, "health", ok=not self.broken)


def pool(
    name: str,
    balancer: Balancer,
    until: float,
    faults: Sequence[Fault] = (),
    *,
    size: int = 10,
    rate: float = 70.0,
    latency: float = 0.5,
    drain: float = 0.0,
    breaks_at: float = inf,
    server: type[Server] = Server,
) -> Scenario:
    """Return `size` servers that get `rate` requests per second until `until` ms.

    The run continues for another `drain` ms. From `breaks_at` on, s1 fails every request.
    """
    servers = tuple(f"s{i}" for i in range(1, size + 1))
    members = {"users": cluster.Users(rate=rate, until=until), "lb": balancer(servers=servers)}
    members |= dict.fromkeys(servers, server())
    members["s1"] = server(breaks_at=breaks_at)
    checks = CHECKS if until > 10_000 else ()  # a short run ends before recovery can be judged
    return Scenario(name, members, until + drain, Network(latency), tuple(faults), checks)


def _small(name: str, balancer: Balancer, until: float, *faults: Fault, **options: Any) -> Scenario:
    made = pool(name, balancer, until, faults, size=4, rate=28, latency=5, **options)
    return _SHOP(made)


def healthy(balancer: Balancer) -> Scenario:
    """Return 30 seconds of ten healthy servers."""
    return pool("ten healthy servers", balancer, 30_000)


def four_healthy(balancer: Balancer, until: float = 2000) -> Scenario:
    """Return `until` ms of four healthy servers."""
    return _small("four healthy servers", balancer, until)


def four_with_crash(balancer: Balancer) -> Scenario:
    """Return four servers, of which s2 is down from 600 to 2,200 ms."""
    return _small("s2 crashes", balancer, 3000, Crash("s2", at=600), Restart("s2", at=2200))


def slow_server(balancer: Balancer) -> Scenario:
    """Return ten servers: s1 is ten times slower from 20 s on, and every request finishes."""
    return pool("one slow server", balancer, 120_000, [Slow("s1", 10, at=20_000)], drain=800_000)


def four_with_slow_server(balancer: Balancer) -> Scenario:
    """Return four servers, of which s1 is ten times slower from 500 ms on."""
    return _small("s1 is slow", balancer, 3000, Slow("s1", 10, at=500))


def failing_server(balancer: Balancer, until: float = 40_000) -> Scenario:
    """Return ten servers: from 10 s on, s1 fails every request immediately."""
    return pool("one failing server", balancer, until, breaks_at=10_000)


def four_with_failing_server(balancer: Balancer) -> Scenario:
    """Return four servers, of which s1 fails every request from 500 ms on."""
    made = _small("s1 fails fast", balancer, 3600, breaks_at=500)

    def views(trace: Trace) -> Iterator[tuple[float, str, Any]]:
        yield 500, "s1", Status("broken")
        if not hasattr(balancer, "threshold"):  # a breaker draws its own count of failures
            yield from pictures._shares(500, trace)

    return replace(made, checks=(partial(_most_succeed, 500, 3300),), _views=views)


def _down(servers: Sequence[str], since: float, until: float) -> list[Fault]:
    return [*(Crash(s, at=since) for s in servers), *(Restart(s, at=until) for s in servers)]


def outage(balancer: Balancer, server: type[Server] = Server, until: float = 105_000) -> Scenario:
    """Return ten servers, three of which are down from 30 to 40 s."""
    faults = _down(("s1", "s2", "s3"), 30_000, 40_000)
    return pool("three servers crash", balancer, until, faults, server=server)


def brief_outage(balancer: Balancer, server: type[Server] = Server) -> Scenario:
    """Return 16 seconds of four servers, two of which are down from 4 to 8 s."""
    faults = _down(("s1", "s2"), 4000, 8000)
    made = _small("a four-second outage", balancer, 16_000, *faults, server=server)
    return replace(made, _views=pictures._responses)


def aftermath(balancer: Balancer, server: type[Server] = Server) -> str:
    """Return a sentence about the last four seconds of `brief_outage`."""
    run = brief_outage(balancer, server).run(seed=1)
    _, attempts = flow(run, 4000)["tries"][-1]
    return (
        f"From 12 to 16 s, the servers get {attempts:.0f} attempts per second, "
        f"and {failed(run, 12_000):.0f}% of requests fail."
    )


def retry_arrivals(
    delay: Callable[[int, Random], float], clients: int = 1000, retries: int = 4, step: int = 20
) -> list[tuple[float, float]]:
    """Return the retries per `step` ms of clients that fail together at 0 ms, and keep failing."""
    random = Random(1)
    arrivals: Counter[int] = Counter()
    for _ in range(clients):
        at = 0.0
        for retry in range(retries):
            at += delay(retry, random)
            arrivals[int(at // step)] += 1
    return [(i * step, arrivals[i]) for i in range(max(arrivals) + 2)]
