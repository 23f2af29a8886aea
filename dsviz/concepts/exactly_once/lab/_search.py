"""What the search may do to the coordinator, the partitions and the workers of lab 17."""

from __future__ import annotations

from dataclasses import replace
from random import Random

from dsviz.concepts.exactly_once.lab._cluster import LOGS, WITHIN, WORKERS, Worker, cluster
from dsviz.concepts.exactly_once.lab._invariants import TOLD, follows_the_protocol
from dsviz.concepts.exactly_once.lab._properties import LOG_PROMISES, NO_ERRORS, all_or_nothing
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
from dsviz.grading.kit import promises
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Loss, Reorder
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

MODEL = FaultModel(
    (
        Nodes(("ctl", *LOGS), ("Crash", "PowerLoss", "Pause"), 120),
        Nodes(WORKERS, ("Crash", "Pause"), 120),
        Links(
            between(("ctl",), LOGS) + between(WORKERS, ("ctl", *LOGS)),
            ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
            150,
        ),
    ),
    until=90,
    timeouts=(15, 20),
)
# Two workers can fence each other several times in a row, so the search allows more than rule 8.
RECOVERY = 2 * WITHIN


class CarefulWorker(Worker):
    """Never uses an epoch twice, even if a copy of its `begun` arrives a transaction later."""

    def on_begun(self, msg: Message) -> None:
        if self.asked and not self.epoch and msg.epoch != self.disk.read(f"used {msg.epoch}"):
            self.disk.write(f"used {msg.epoch}", msg.epoch)
            super().on_begun(msg)


def _run(classes: Classes, seed: int, over: float, last: list[float], end: float) -> Scenario:
    """Return a few results, more at the times `last`, reads among them, and a read at the end."""
    random = Random(seed)
    times = [*sorted(random.sample(range(1, MODEL.until), random.randint(1, 4))), *last]
    writes = [Op("write", "t", f"w{n}", random.choice(WORKERS), at) for n, at in enumerate(times)]
    moments: list[float] = [*sorted(random.sample(range(15, int(over)), 6))]
    looks = [(at, random.choice(LOGS)) for at in moments]
    looks += [(end - 10, log) for log in LOGS]
    reads = [Op("read" if log == "o1" else "audit", "t", to=log, at=at) for at, log in looks]
    run = cluster(classes, seed, 0)
    nodes = {
        **run.nodes,
        **dict.fromkeys(WORKERS, CarefulWorker()),
        "app": OpenLoop(operations=tuple(writes), timeout=5000.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=5000.0),
    }
    return replace(run, nodes=nodes, duration=end + 30)  # for a slow answer to the last reads


def transactions(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that ends soon after the faults."""
    return _run(classes, seed, over, [], over + 60)


def disorder(classes: Classes, seed: int, over: float) -> Scenario:
    """Return many reads of a partition whose writes and markers arrive in any order."""
    random, end = Random(f"{seed}/disorder"), 3 * MODEL.until
    run = _run(classes, seed, end, [*range(MODEL.until, end, 40)], end + 60)
    reads = tuple(Op("read", "t", to="o1", at=at) for at in range(30, end + 50, 10))
    run = replace(run, nodes={**run.nodes, "reader": OpenLoop(operations=reads, timeout=5000.0)})
    return run.branch(
        Reorder(random.choice((60, 150)), random.choice(WORKERS), "o1", 0, end),
        Loss(random.choice((0.6, 0.85)), "ctl", "o1", 0, end),
    )


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with one more result after the faults, which has to be committed."""
    return _run(classes, seed, over, [over + 1], over + RECOVERY + 20)


def steady(classes: Classes, seed: int, over: float) -> Scenario:
    """Return results until the faults are over, and time to resend all the markers after that."""
    return _run(classes, seed, over, [*range(2 * MODEL.until, int(over), 40)], over + RECOVERY)


_SAFETY = (NO_ERRORS, follows_the_protocol, *LOG_PROMISES[:-1])
_ALL = (*_SAFETY, all_or_nothing, promises.goes_on(RECOVERY))
# A short run can end while a marker that is yet to be resent still hides the later results.
_SO_FAR = tuple(one for one in _SAFETY if one is not promises.acked_records_survive)
_SAFE = Search("transactions", transactions, MODEL, _SO_FAR, 640, ("read", "audit"), waived=(TOLD,))
_RECOVERY = Search("recovery", recovery, MODEL, _ALL, runs=150)
SEARCHES = (
    _SAFE,
    replace(_RECOVERY, storm_share=0),  # its rare bugs need all the runs, for chains of crashes
    replace(_SAFE, name="disorder", cluster=disorder, runs=80),
    odd_values(_SAFE, 30, writes=("write",)),
    long_runs(replace(_SAFE, properties=_SAFETY), 8, steady, times=50),  # over 100 epochs
    long_outages(_RECOVERY, 15),
)
