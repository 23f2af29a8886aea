"""What the search may do between the producer and the broker of lab 13."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random

from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_batching.lab._cluster import cluster as steady
from dsviz.concepts.producer_batching.lab._cluster import few_records
from dsviz.concepts.producer_batching.lab._invariants import RECOVERY
from dsviz.concepts.producer_batching.lab._properties import (
    DEADLINE,
    LINGER,
    _free_slot,
    batches,
    taken,
    writes,
)
from dsviz.concepts.producer_batching.lab._situations import EVERYTHING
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
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Duplicate, Fault
from dsviz.sim.node import Client
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


def _few_duplicates(faults: Sequence[Fault]) -> bool:
    """A producer may retry at each error, so duplicates would multiply with every round trip."""
    return sum(fault.duration or 0 for fault in faults if isinstance(fault, Duplicate)) <= 40


MODEL = FaultModel(
    (
        Nodes(("b",), ("Pause",), 300),
        Links(between(("p",), ("b",)), ("Cut", "Loss", "Delay", "Duplicate", "Reorder"), 300),
        Links((("r", "b"),), ("Cut",), 200),  # which makes the broker refuse batches
    ),
    until=120,
    timeouts=(LINGER, 40, DEADLINE),
    allows=_few_duplicates,
)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Return single records and bursts, a few flushes, and records that test the recovery."""
    random = Random(seed)
    sizes = random.choice(((1, 2), (1, 3, 4, 5), (1, 4, 9, 18)))
    moments = random.sample(range(1, MODEL.until + 60), random.randint(1, 5))
    times = [at for at in moments for _ in range(random.choice(sizes))]
    if random.random() < 0.4:  # small batches in flight leave room for a long accumulator
        first = random.randint(1, 20)
        times = [*range(first, first + 66, LINGER + 1), *(at + 45 for at in times)]
    times.sort()
    recovered = int(over) + 1 + RECOVERY
    flushes = random.choices(range(1, MODEL.until + 80), k=random.choice((0, 1, 3)))
    run = few_records(classes, seed, over, [*times, recovered, recovered + 1], flushes)
    app = run.nodes["app"]
    assert isinstance(app, Client)
    app.operations = tuple(sorted(app.operations, key=lambda op: op.at or 0))
    return run


def nothing_is_left_behind(trace: Trace) -> Verdict:
    """Check the records that failed without leaving, which `leaves_in_time` does not see."""
    name, found, calls = "leaves in time", batches(trace), writes(trace)
    left = {value for batch in found for value in batch.values}
    for value, since in taken(trace).items():
        failed = calls[value].return_ms or 0.0
        free = _free_slot([batch for batch in found if batch.begin <= failed])
        if value not in left and failed > (due := max(since + LINGER, free)) + 1:
            said = f"{value} could have left at {due:,.0f} ms, but had not by {failed:,.0f} ms"
            return broken(name, trace, said, calls[value], label="batches leave on time")
    return Verdict(name, "ok", "No record was left behind.")


_FAULTS = Search("faults", cluster, MODEL, (*EVERYTHING, nothing_is_left_behind), runs=660)
SEARCHES = (
    _FAULTS,
    odd_values(_FAULTS, 30, writes=("write",)),
    long_runs(_FAULTS, 12, steady, times=25, bursts=False),  # over 100 batches
    long_outages(_FAULTS, 15),
)
