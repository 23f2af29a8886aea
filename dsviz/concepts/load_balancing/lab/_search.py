"""What the search may do to the servers behind the balancer of lab 06."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.load_balancing.lab._cluster import Server, Users
from dsviz.concepts.load_balancing.lab._invariants import PATIENCE, REST, SERVERS, follows_the_rules
from dsviz.grading._search import (
    TIMES,
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
)
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Slow
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

MODEL = FaultModel(
    (
        Nodes(SERVERS, ("Crash", "Pause"), 250, may_stay_down=True),
        Links(between(("lb",), SERVERS), ("Cut", "Loss", "Delay", "Duplicate", "Reorder"), 120),
    ),
    until=150,
    timeouts=(PATIENCE, REST),
)


def cluster(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return light or heavy traffic, to servers of which any number fail fast or are slow."""
    random = Random(seed)
    until, every = min(over, 300 * times) + REST, random.choice((2, 4, 4, 8))
    at, requests = 1.0, []
    burst = random.choice((1, 1, 1, 6))  # so many requests arrive at once, on average
    while at < until:
        requests.append(Op("get", "page", to="lb", at=round(at, 2)))
        if random.random() < 1 / burst:
            at += random.expovariate(1 / (burst * every))
    nodes: dict[str, Node] = {"users": Users(operations=tuple(requests), timeout=5000.0)}
    nodes["lb"] = classes["Balancer"]()
    share = random.choice((0.0, 0.3, 0.6, 0.9))
    for name in SERVERS:
        begin = random.randint(0, MODEL.until * times)
        lasts = random.choice((15, 60, 300)) if random.random() < share else 0
        nodes[name] = Server(ill=(begin, begin + lasts))
    slow = (Slow(name, random.choice((3, 8))) for name in SERVERS if random.random() < 0.1)
    end = max(over, until + PATIENCE) + 5
    return Scenario("six servers", nodes, end, Network(0.5), tuple(slow))


_FAULTS = Search("faults", cluster, MODEL, (no_errors, follows_the_rules), runs=380)
SEARCHES = (
    _FAULTS,
    long_runs(_FAULTS, 12, partial(cluster, times=TIMES)),
    long_outages(replace(_FAULTS, cluster=partial(cluster, times=6)), 15),
)
