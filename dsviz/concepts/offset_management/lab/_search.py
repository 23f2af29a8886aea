"""What the search may do to the consumers and the log of lab 15."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.offset_management.lab._cluster import (
    FORGETS,
    NEW_LOG,
    SILENT,
    WITHIN,
    Log,
    cluster,
    written,
)
from dsviz.concepts.offset_management.lab._invariants import CONSUMERS
from dsviz.concepts.offset_management.lab._properties import JUDGED, goes_on
from dsviz.grading._search import TIMES, FaultModel, Links, Nodes, Search, long_outages, long_runs
from dsviz.grading.lab import Classes
from dsviz.sim.scenario import Scenario

MODEL = FaultModel(
    (
        Nodes((*CONSUMERS, "log"), ("Crash", "Pause"), 150),
        Links(tuple(("log", one) for one in CONSUMERS), ("Cut", "Loss", "Delay", "Reorder"), 150),
        Links(tuple((one, "log") for one in CONSUMERS), ("Cut", "Loss"), 150),
    ),
    until=160,
    timeouts=(20, SILENT, FORGETS),
)


def _group(classes: Classes, seed: int, until: float, end: float, times: int = 1) -> Scenario:
    """Return records that arrive `until` then, and up to `3 * times` planned handovers."""
    random = Random(seed)
    is_new = random.random() < 0.3
    moves = sorted(random.sample(range(10, times * MODEL.until + 40), times * random.randint(0, 3)))
    log = Log(records=written(seed, until, is_new), moves=tuple(moves))
    run = cluster("Consumer", CONSUMERS, classes, seed, 0)
    name = NEW_LOG if is_new else run.name
    return replace(run, name=name, nodes={**run.nodes, "log": log}, duration=end)


def handovers(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return a run that ends soon after the faults."""
    return _group(classes, seed, over + 75, over + 75, times)


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that lasts until the records from the time of the faults are due."""
    return _group(classes, seed, over + 20, over + 20 + WITHIN)


_SAFETY = tuple(one for one in JUDGED if one is not goes_on)
_HANDOVERS = Search("handovers", handovers, MODEL, _SAFETY, runs=520)
SEARCHES = (
    _HANDOVERS,
    Search("recovery", recovery, MODEL, JUDGED, runs=270),
    # These have no deadline, because an expired offset means processing the whole log again.
    long_runs(_HANDOVERS, 16, partial(handovers, times=TIMES)),
    long_outages(_HANDOVERS, 15),
)
