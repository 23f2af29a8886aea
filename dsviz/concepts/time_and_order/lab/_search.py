"""What the search may do to the chat servers of lab 21."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.time_and_order.lab._clock_properties import MAX_OFFSET
from dsviz.concepts.time_and_order.lab._cluster import SERVERS, SETTLED, Script, post, reads
from dsviz.concepts.time_and_order.lab._feed_properties import requests_are_answered
from dsviz.concepts.time_and_order.lab._properties import CLOCKS, PROMISES
from dsviz.grading._search import (
    TIMES,
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import ClockSkew
from dsviz.sim.scenario import Scenario

MAX_SKEW = 300  # ms
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (
        Nodes(SERVERS, ("PowerLoss",), 150, may_stay_down=True),
        Links(between(SERVERS, SERVERS), _LINK_FAULTS, 350),
    ),
    until=130,
    timeouts=(20, 100),
)
#: The part of the model that tests the clock of one server.
RESTARTS = FaultModel((Nodes(("a",), ("PowerLoss",), 30),), until=200)


def _skews(random: Random, until: int) -> Iterator[ClockSkew]:
    """Yield clocks that start ahead, and that may lose some of their lead in one step."""
    for server in SERVERS:
        if lead := random.choice((0, MAX_SKEW, random.randint(1, MAX_SKEW))):
            yield ClockSkew(server, lead)
            if random.random() < 0.5:
                back = random.choice((lead, random.randint(1, lead)))
                yield ClockSkew(server, -back, random.randint(1, until))


def clocks(classes: Classes, seed: int, over: float) -> Scenario:
    """Return reads at one server, in bursts, whose `after` is equal, behind or near the limit."""
    random = Random(seed)
    moments = random.choices(range(1, int(over) + 30), k=random.randint(2, 7))
    times = sorted(at for at in moments for _ in range(random.choice((1, 1, 3))))
    lead = random.choice((-50, 100, 400, MAX_OFFSET + random.randint(-10, MAX_SKEW + 10)))
    claims = [(0, 0)]
    for at in times:
        time = random.choice((0, 0, claims[-1][0], claims[-1][0] + 100, max(0, at + lead)))
        claims.append((time, random.choice((0, 0, 3, 40)) if time else 0))
    script = Script(reads("a", 0, over + 30), reads("a", *times), tuple(claims[1:]))
    return replace(script(classes, seed, over), faults=tuple(_skews(random, RESTARTS.until)))


def chat(
    classes: Classes, seed: int, over: float, more: int = 0, until: int = 2 * TIMES * MODEL.until
) -> Scenario:
    """Return a few posts, reads during the faults, and last reads when every post is due."""
    random = Random(seed)
    times = random.sample(range(1, MODEL.until + 40), random.randint(2, 8))
    times += random.sample(range(1, until), more)
    work = [post(f"m{n}", random.choice(SERVERS), at) for n, at in enumerate(times, 1)]
    for at in random.sample(range(1, int(over) + 120), 8):
        work += reads(random.choice(SERVERS), at)
    calm = max(over, *times) + 15
    work += reads(SERVERS, calm, calm + SETTLED + 30)
    script = Script(tuple(sorted(work, key=lambda op: op.at or 0)))
    skews = tuple(_skews(random, MODEL.until))
    if skews and random.random() < 0.3:  # an `after` that only some of the servers would accept
        at = random.randint(1, MODEL.until)
        claim = (at + MAX_OFFSET + random.randint(-50, MAX_SKEW), 0)
        script = replace(script, bob=(post("ahead", random.choice(SERVERS), at),), claims=(claim,))
    return replace(script(classes, seed, over), faults=skews)


def backlog(classes: Classes, seed: int, over: float) -> Scenario:
    """Return posts until the faults are over, which a server may have to catch up on."""
    return chat(classes, seed, over, more=min(90, int(over) // 15), until=int(over))


_FEEDS = Search("feeds", chat, MODEL, PROMISES, runs=440, probes=("read",))
# A server that catches up may sync each post, and keep a request waiting meanwhile.
_PATIENT = replace(
    _FEEDS, properties=tuple(one for one in PROMISES if one is not requests_are_answered)
)
SEARCHES = (
    Search("clocks", clocks, RESTARTS, CLOCKS, runs=300),
    _FEEDS,
    odd_values(_FEEDS, 30, writes=("write",), values=("",)),
    long_runs(_PATIENT, 10, partial(chat, more=120), times=2 * TIMES, bursts=False),
    long_outages(replace(_PATIENT, cluster=backlog), 15),
)
