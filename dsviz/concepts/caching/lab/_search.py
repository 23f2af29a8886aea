"""What the search may do to the shop of lab 23."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.caching.demos import APPS
from dsviz.concepts.caching.lab._cluster import PRICES, RESPONSE_MS, STALE_MS, reads, shop, write
from dsviz.concepts.caching.lab._properties import PROMISES
from dsviz.concepts.caching.lab._situations import RELAY_FAULTS, RUNS
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
    starts,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Pause, Reorder
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")


def _few_cache_crashes(faults: Sequence[Fault]) -> bool:
    """Each crash of the cache costs a query, so no design keeps rule 3 through many of them."""
    return sum(isinstance(fault, Crash) and fault.node == "cache" for fault in faults) <= 3


MODEL = FaultModel(
    (
        Nodes(APPS, ("Crash", "Pause"), 250, may_stay_down=True),
        Nodes(("cache", "relay"), ("Crash", "Pause"), 250),
        Nodes(("db",), ("Pause",), 250),
        Links(between((*APPS, "relay"), ("cache", "db")), _LINK_FAULTS, 250),
    ),
    until=150,
    timeouts=(40, 100),
    allows=_few_cache_crashes,
)
#: The part of the model in which short races are likely.
RACES = FaultModel(
    (
        Nodes(APPS, ("Pause",), 60),
        Nodes(("cache",), ("Crash",), 10),
        Links(between(APPS, ("cache", "db")), ("Loss", "Delay", "Duplicate", "Reorder"), 120),
    ),
    until=100,
    timeouts=(30, 40),
)
#: The part that tests the relay.
RELAY = replace(
    MODEL,
    groups=(
        Nodes(("relay",), ("Crash", "Pause"), 60),
        Links(between(("relay",), ("cache", "db")), _LINK_FAULTS, 60),
    ),
)
#: The part that may last long. Retries would pile up at a db that is paused or cannot reply.
OUTAGES = replace(
    MODEL,
    groups=(
        Nodes((*APPS, "cache", "relay"), ("Crash",), 250),
        Links(between((*APPS, "relay"), ("cache", "db")), ("Partition",), 250),
        Links(between((*APPS, "relay"), ("cache",)), ("Cut",), 250),
    ),
)
#: Races around the time at which the first lease expires.
EXPIRY = replace(RACES, since=100, until=200)


def _traffic(random: Random, keys: Sequence[str], until: int, most_reads: int) -> list[Op]:
    times = random.sample(range(1, until + 30), random.randint(3, most_reads))
    work = [Op("read", random.choice(keys), to=random.choice(APPS), at=at) for at in times]
    for number, at in enumerate(random.sample(range(1, until), random.randint(1, 3))):
        work.append(write(at, 11 + number, random.choice(keys), random.choice(APPS)))
    return work


def races(classes: Classes, seed: int, over: float) -> Scenario:
    """Return reads and writes of one key. The relay is paused, or it would hide stale entries."""
    random = Random(seed)
    work = _traffic(random, ["tea"], RACES.until, random.choice((14, 14, 60)))
    work += reads((over + 5, over + 30, over + 60))
    run = shop(classes, work, over + 80).branch(Pause("relay", 0, over + 80))
    if random.random() < 0.4:  # rows that are slow, but in time, can be overtaken by a write
        run = run.branch(Delay(random.randint(12, 25), "db", random.choice(APPS), 0, over))
    return run


def expiry(classes: Classes, seed: int, over: float) -> Scenario:
    """Return reads and writes of a key whose first `set` arrives after its lease has expired."""
    random = Random(seed)
    later = _traffic(random, ["tea"], EXPIRY.until - EXPIRY.since, 14)
    work = [replace(op, at=(op.at or 0) + EXPIRY.since) for op in later]
    work += [*reads((1,), apps=APPS[:1]), *reads((over + 30, over + STALE_MS + 60))]
    run = shop(classes, work, over + RESPONSE_MS + 70)
    run = run.branch(Delay(random.randint(90, 170), APPS[0], "cache", 10, 20))
    if random.random() < 0.4:  # the next holder may fail too
        run = run.branch(Cut("db", random.choice(APPS), random.randint(100, 160), 40))
    return run


def relay_alone(classes: Classes, seed: int, over: float) -> Scenario:
    """Return writes of one key whose own deletes never arrive, so only the relay invalidates it."""
    random = Random(seed)
    times = sorted(random.sample(range(1, MODEL.until), random.randint(2, 4)))
    work = [write(at, 11 + number, app=APPS[1]) for number, at in enumerate(times)]
    during = range(random.randint(1, 6), MODEL.until + 40, random.choice((6, 15)))
    work += reads((*during, over + STALE_MS + 110), apps=APPS[:1])
    lost = Cut(APPS[1], "cache", 0, over + 40), Crash(APPS[1], over + 40)
    slow = (
        Delay(random.choice((1, 25, 34)), "cache", "relay", 0, over),
        Reorder(random.choice((1, 30, 45)), "db", "relay", 0, over),
    )
    return shop(classes, work, over + STALE_MS + 150).branch(*lost, *slow)


def recovery(classes: Classes, seed: int, over: float, is_long: bool = False) -> Scenario:
    """Return reads and writes of up to three keys, and last reads when nothing may be stale."""
    random = Random(seed)
    keys = list(PRICES)[: random.randint(1, 3)]
    work = _traffic(random, keys, MODEL.until, 25)
    if is_long:  # the writes leave db time for the three queries that each of them may cause
        times = range(2 * MODEL.until, int(over), 70)
        work += [write(at, at, random.choice(keys), random.choice(APPS)) for at in times]
        work += reads(range(MODEL.until, int(over), 23), " ".join(keys))
    work += reads([over + STALE_MS + 60 + n for n in range(len(keys))], " ".join(keys))
    return shop(classes, work, over + RESPONSE_MS + 70)


_RECOVERY = Search(
    "recovery", recovery, MODEL, PROMISES, runs=130, starts=starts(RUNS, *RELAY_FAULTS[:3])
)
SEARCHES = (
    Search("races", races, RACES, PROMISES, runs=420, probes=("read",)),
    Search("relay", relay_alone, RELAY, PROMISES, runs=130),
    Search("expiry", expiry, EXPIRY, PROMISES, runs=100, probes=("read",)),
    _RECOVERY,
    odd_values(_RECOVERY, 30, writes=("write",), values=("",)),  # prices are strings
    long_runs(_RECOVERY, 10, partial(recovery, is_long=True), times=50),  # over 100 writes
    long_outages(replace(_RECOVERY, model=OUTAGES), 15),
)
