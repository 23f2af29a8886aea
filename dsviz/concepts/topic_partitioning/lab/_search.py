"""What the search may do to the topic of lab 14."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.topic_partitioning.lab._cluster import GROWS, HOT, WITHIN, App, Topic, cluster
from dsviz.concepts.topic_partitioning.lab._invariants import LOGS
from dsviz.concepts.topic_partitioning.lab._properties import PROMISES
from dsviz.grading._search import (
    TIMES,
    FaultModel,
    Links,
    Nodes,
    Search,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

PARTITIONS = tuple(f"t{number}" for number in range(max(LOGS.values())))
MODEL = FaultModel(
    (
        Nodes(("c",), ("Crash",), 130),
        Nodes((*PARTITIONS, "ctl"), ("Pause",), 220),
        Links((("ctl", "p"),), ("Cut", "Loss", "Delay", "Reorder"), 220),
        Links(tuple(("p", partition) for partition in PARTITIONS), ("Duplicate",), 220),
    ),
    since=min(GROWS) - 40,
    until=max(GROWS) + 30,
    timeouts=(40, 100),
)
#: Keys that are easy to mistake for the hot one.
SIMILAR = (f"{HOT}s", HOT[:3], HOT.upper())


def topic(classes: Classes, seed: int, over: float, more: int = 0) -> Scenario:
    """Return records around both resizes. A version may get none, and a partition stay empty."""
    random = Random(seed)
    lengths = random.choices(range(1, 20), k=random.randint(1, 4))
    keys = ["".join(random.choices("abcXYZ09- é店", k=length)) for length in lengths]
    keys += random.choice(((), (HOT, HOT), (random.choice(SIMILAR),)))
    times = random.sample(range(MODEL.since - 20, MODEL.until + 40), random.choice((4, 10, 20)))
    # These are so far apart that the consumer clears any backlog within rule 4's deadline.
    times += random.sample(range(10, TIMES * MODEL.until, 20), more)
    sent, writes = Counter[str](), []
    for at in (*sorted(times), over + 45):
        key = random.choice(keys)
        sent[key] += 1
        writes.append(Op("write", key, sent[key], "p", at))
    run = cluster(classes, 0, 0, grows=False)
    nodes = {**run.nodes, "app": App(operations=tuple(writes), timeout=5000.0), "ctl": Topic()}
    return replace(run, nodes=nodes, duration=over + 50 + WITHIN)


_FAULTS = Search("faults", topic, MODEL, PROMISES, runs=880)
SEARCHES = (
    _FAULTS,
    odd_values(_FAULTS, 30, keys=("", "0", "k#1")),
    long_runs(_FAULTS, 16, partial(topic, more=160)),
    long_outages(_FAULTS, 15),
)
