"""What the search may do to the store of lab 22."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import count
from random import Random

from dsviz.concepts.transactions.lab._cluster import FIRST, SIMILAR, _scenario
from dsviz.concepts.transactions.lab._properties import PROPERTIES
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
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

CLIENTS = ("ann", "bob", "eve")
KEYS = ("a", "a/1", "a/10", "a/2", "b/a", "b/1")  # some begin with others, or contain them
SHAPES = ("r", "w", "rr", "rw", "wr", "ww", "rrr", "rrw", "rww", "rwr", "wrw", "wwr", "www")
MODEL = FaultModel(
    (
        Nodes(("db",), ("Crash", "PowerLoss", "TornWrite"), 70),
        Links(between(("db",), CLIENTS), ("Cut", "Loss", "Delay"), 200),
    ),
    until=130,
    timeouts=(60,),
)


def _work(random: Random, keys: Sequence[str], values: Iterator[int], until: int) -> Iterator[Op]:
    """Yield one client's transactions. A slow client's snapshot outlasts many other commits."""
    at, pace = FIRST + random.randrange(10), random.choice((5, 5, 12, 40))
    while at < until:
        for verb in random.choice(SHAPES):
            key = random.choice(keys)
            if verb == "r":
                yield Op("read", random.choice((key, key, key[:2], "")), None, "db", at)
            else:
                yield Op("write", key, next(values), "db", at)
            at += random.randint(4, pace)
        yield Op("commit", "", None, "db", at)
        at += random.randint(4, pace)


def cluster(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return random transactions on a few keys, and an audit after the faults."""
    random, values = Random(seed), count(1)
    keys = random.sample(KEYS, random.choice((1, 2, 3, len(KEYS))))
    until = times * random.choice((40, 80, MODEL.until))
    work = {name: list(_work(random, keys, values, until)) for name in CLIENTS}
    return _scenario(classes, SIMILAR, work, over)


def durability(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with a last power failure, so that the audit shows what the disk holds."""
    at = over + Random(f"{seed}/last").randint(5, 100)
    return cluster(classes, seed, at + 1).branch(PowerLoss("db", at), Restart("db", at + 1))


_FAULTS = Search("faults", cluster, MODEL, PROPERTIES, runs=280)
SEARCHES = (
    Search("conflicts", cluster, FaultModel((), until=0), PROPERTIES, runs=120),
    _FAULTS,
    Search("durability", durability, MODEL, PROPERTIES, runs=110),
    odd_values(_FAULTS, 30, writes=("write",), values=("",)),  # the table starts with zeros
    long_runs(_FAULTS, 32, partial(cluster, times=TIMES)),
    long_outages(_FAULTS, 15),
)
