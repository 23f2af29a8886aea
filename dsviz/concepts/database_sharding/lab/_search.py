"""What the search may do to the shards and the rebalancer of lab 20."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.database_sharding.lab._cluster import (
    ROUTERS,
    SHUTTLES,
    SOON,
    Shuttle,
    asked,
    cluster,
)
from dsviz.concepts.database_sharding.lab._properties import JUDGED
from dsviz.grading._search import (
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
from dsviz.sim.faults import Cut, Delay, PowerLoss, Restart
from dsviz.sim.node import Client, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

SHARDS = ("s1", "s2")
BEGIN = 250  # ms: a bucket that shuttles from then on moves several times
LONG = 6  # a long run is so many times as long
_CONTROL = between(SHARDS, (*SHARDS, "mv")) + between(("mv",), ("map",))
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (
        Nodes((*SHARDS, "mv"), ("Crash", "PowerLoss", "Pause"), 100),
        Nodes(ROUTERS, ("Crash",), 20),
        Links(_CONTROL, _LINK_FAULTS, 200),
        Links(between(SHARDS, ROUTERS), _LINK_FAULTS, 200),
        Links(tuple(("map", one) for one in (*SHARDS, *ROUTERS)), _LINK_FAULTS[1:], 200),
    ),
    since=BEGIN - 20,
    until=SHUTTLES,
    timeouts=(20, 30, 60),
)


def moves(classes: Classes, seed: int, over: float, is_long: bool = False) -> Scenario:
    """Return one move or many, with requests during them, and a last write and read."""
    random = Random(seed)
    times = sorted(random.sample(range(MODEL.since, MODEL.until + 30), random.choice((3, 8, 14))))
    if is_long:
        times += range(MODEL.until + 30, LONG * MODEL.until, 12)
    work = [
        Op("write", "bucket", f"w{number}", random.choice(ROUTERS), at)
        if random.random() < 0.7
        else Op("read", "bucket", to=random.choice(ROUTERS), at=at)
        for number, at in enumerate(times)
    ]
    calm = max(over, times[-1]) + 1
    work += [
        Op("write", "bucket", "last", random.choice(ROUTERS), calm),
        Op("read", "bucket", to=random.choice(ROUTERS), at=calm + SOON - 20),
    ]
    run = cluster(classes, seed, 0)
    nodes = {name: node for name, node in run.nodes.items() if name != "reader"}
    nodes["app"] = OpenLoop(operations=tuple(work), timeout=5000.0)
    order = Op("move", "bucket", "s2", "map", BEGIN + random.randrange(60))
    nodes["ops"] = OpenLoop(operations=(order,))
    if is_long:  # without longer rests, every retry of a write could find the bucket frozen
        nodes["map"] = Shuttle(rests=120, until=LONG * MODEL.until)
    elif random.random() < 0.7:
        nodes["map"] = Shuttle()
    return replace(run, nodes=nodes, duration=calm + SOON + 20)


def stragglers(classes: Classes, seed: int, over: float) -> Scenario:
    """Return messages that arrive after the last move, when no further one repairs their damage.

    Some nodes have restarted by then, and some of the reactions are lost.
    """
    random, late = Random(f"{seed}/late"), SHUTTLES + 120
    run = moves(classes, seed, late + 50)
    for link in (*_CONTROL, *between(SHARDS, ROUTERS)):
        if random.random() < 0.7:
            at = random.randint(BEGIN, SHUTTLES)
            run = run.branch(Delay(late - at, *link, at, random.randint(4, 25)))
        if random.random() < 0.3:
            run = run.branch(Cut(*link, late, 50))
    for node in random.sample((*SHARDS, "mv"), random.randint(0, 3)):
        run = run.branch(PowerLoss(node, late - 10), Restart(node, late - 5))
    return run


def placement(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that places the keys on each number of shards that rule 1 covers."""
    run, counts = asked(classes, seed, over), Random(seed).sample(range(1, 11), 10)
    work = tuple(Op("where", "keys", count, "p") for count in counts)
    return replace(run, nodes={**run.nodes, "c": Client(operations=work, timeout=40.0)})


_MOVES = Search("moves", moves, MODEL, JUDGED, runs=520, probes=("read",))
SEARCHES = (
    Search("placement", placement, FaultModel((), until=0), JUDGED, runs=1),
    _MOVES,
    Search("stragglers", stragglers, FaultModel((), until=0), JUDGED, runs=120, is_extreme=True),
    odd_values(_MOVES, 30, writes=("write",)),
    long_runs(_MOVES, 16, partial(moves, is_long=True), times=LONG),
    long_outages(_MOVES, 15),
)
