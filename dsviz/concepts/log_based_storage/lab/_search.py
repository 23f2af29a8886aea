"""What the search may do to the store of lab 19."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.log_based_storage.lab._cluster import KEYS, SETTLED, WITHIN, _change, _store
from dsviz.concepts.log_based_storage.lab._properties import PROMISES, goes_on
from dsviz.grading._search import (
    PREFIXES,
    FaultModel,
    Nodes,
    Search,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

MODEL = FaultModel((Nodes(("s",), ("Crash", "PowerLoss"), 15),), until=160)


def cluster(
    gaps: tuple[int, ...], classes: Classes, seed: int, over: float, extra_ms: int = 0
) -> Scenario:
    """Return puts and deletes that are about one of `gaps` ms apart, and reads among them.

    Most keys are written rarely, so that a lost or revived value is still there to be read.
    """
    random = Random(seed)
    keys, gap = random.sample(KEYS, random.choice((2, 4, len(KEYS)))), random.choice(gaps)
    weights = [random.choice((1, 1, 8)) for _ in keys]
    deletes, until = random.choice((0.0, 0.2, 0.4)), extra_ms + random.randint(50, MODEL.until)
    work, reads, at = [], [], 3.0
    purge = random.choice((0, 0, 30, 60))  # until then, deletes leave little or nothing to compact
    while at < until:
        [key] = random.choices(keys, weights)
        share = 0.9 if at < purge else deletes
        work.append(_change(key, None if random.random() < share else f"{key}{at:.0f}", at))
        at += random.randint(gap, gap + gap // 2)
    for at in random.sample(range(5, int(over)), 6):
        reads.append(Op("get", random.choice(keys), to="s", at=at))
    # Only a restart shows what the segments hold, because reads come from the index.
    outage = max(over, until) + random.randint(3, 45)
    last = outage + SETTLED + 2
    reads += [Op("get", key, to="s", at=last) for key in keys]
    reads.sort(key=lambda op: op.at or 0)
    run = _store("a store", classes, work, reads, int(last + WITHIN) + 5)
    return run.branch(PowerLoss("s", outage), Restart("s", outage + 1))


# Restarts postpone compactions, so a busy store may have to hold writes past rule 5's deadline.
_SAFETY = tuple(one for one in PROMISES if one is not goes_on)
_STEADY = Search("steady", partial(cluster, (6, 9, 20)), MODEL, PROMISES, runs=380, probes=("get",))
_BUSY = Search("busy", partial(cluster, (1, 2, 2, 3, 4)), MODEL, _SAFETY, runs=400, probes=("get",))
SEARCHES = (
    _STEADY,
    replace(_BUSY, storm_share=0),  # its rare bugs need all the runs
    odd_values(_STEADY, 120, writes=("put",), keys=PREFIXES),
    long_runs(_BUSY, 16, partial(cluster, (5, 7), extra_ms=14 * MODEL.until), times=15),
    long_outages(_STEADY, 15),
)
