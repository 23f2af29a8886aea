"""What the search may do to the operator and the logs of lab 02."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import lru_cache, partial
from random import Random

from dsviz.concepts.checkpointing.lab import _properties as rules
from dsviz.concepts.checkpointing.lab._cluster import (
    BARRIER,
    LATER,
    LENGTH,
    PERIOD,
    Contents,
    Entry,
    Log,
    cluster,
)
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
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Fault, Pause, PowerLoss
from dsviz.sim.scenario import Scenario


def _announcements_leave(faults: Sequence[Fault]) -> bool:
    """A pause holds back what a busy handler sends, and a crash would then lose it for good."""
    pauses = [f for f in faults if isinstance(f, Pause) and f.node == "op"]
    stops = [f.at for f in faults if isinstance(f, Crash | PowerLoss) and "op" in f.nodes]
    return not any(one.at <= at <= one.at + one.duration for one in pauses for at in stops)


_STOPS = ("Crash", "PowerLoss", "TornWrite")
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (
        Nodes(("op", *LATER), (*_STOPS, "Pause"), 240),
        Links(between(("op",), LATER), _LINK_FAULTS, 240),
    ),
    until=260,
    timeouts=(20, 100),
    allows=_announcements_leave,
)
#: The part of the model that interrupts checkpoints and recoveries.
RESTARTS = FaultModel((Nodes(("op",), _STOPS, 20),), since=100, until=320)


@lru_cache(maxsize=4)
def contents(
    name: str, seed: int, length: int = 2 * LENGTH, odd: bool = False
) -> tuple[Entry, ...]:
    """Return a log with equal records, keys that both logs have, and periods without records."""
    random = Random(f"{seed}/{name}")
    later = random.choice((0, 0, 15, max(LATER.values())))
    entries, both = [], Random(seed)
    keys = both.choice((("cat",), ("cat", "dog", name)))
    values: Sequence[int] = both.choice(((1, 7), (0, 0, 0, 1)))  # a record need not change a sum
    if odd:
        keys, values = ("", "1", "10"), (-1, 0, 1)
    for n in range(1, length // PERIOD):
        end = PERIOD * n + later
        count = 0 if both.random() < 0.35 else random.choice((0, 1, 1, 4, 4))
        for at in sorted(random.choices(range(end - PERIOD + 1, end), k=count)):
            entries.append((float(at), random.choice(keys), random.choice(values)))
        entries.append((end + 0.5, BARRIER, n))
    return tuple(entries)


def recovery(classes: Classes, seed: int, over: float, contents: Contents = contents) -> Scenario:
    """Return a run that lasts until every barrier is due."""
    run = cluster(classes, 0, over)
    logs = {name: Log(entries=contents(name, seed)) for name in LATER}
    return replace(run, nodes={**run.nodes, **logs})


def _search(name: str, model: FaultModel, logs: Contents, runs: int = 0) -> Search:
    """Return a search whose properties know what its logs hold."""
    exact = partial(rules.sums_are_exact, contents=logs)
    kept = partial(rules.told_is_kept, contents=logs)
    properties = (no_errors, exact, kept, rules.goes_on)
    return Search(name, partial(recovery, contents=logs), model, properties, runs)


_LONG_LOGS = partial(contents, length=10 * LENGTH)


def backlog(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with extra time, because each barrier that has piled up needs its syncs."""
    return recovery(classes, seed, 2 * over, _LONG_LOGS)


SEARCHES = (
    _search("restarts", RESTARTS, contents, runs=950),
    _search("recovery", MODEL, contents, runs=400),
    odd_values(_search("restarts", RESTARTS, partial(contents, odd=True)), 30),
    # The faults come just after barrier 100.
    long_runs(_search("restarts", RESTARTS, _LONG_LOGS), 12, times=33),
    long_outages(replace(_search("recovery", MODEL, _LONG_LOGS), cluster=backlog), 15),
)
