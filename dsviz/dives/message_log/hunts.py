"""What `hunt` looks at in the notebooks: the whole log, and the same without one piece."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from random import Random
from typing import Any

from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.consumer_groups.nodes import Sink
from dsviz.dives.message_log.nodes import BROKERS, CONSUMERS, Broker, Consumer
from dsviz.dives.message_log.runs import everybody_but, log
from dsviz.sim.faults import Fault, Partition
from dsviz.sim.scenario import Scenario

#: Followers that are so far behind that a crash of the leader makes a difference.
BEHIND: dict[str, Any] = {"lag": 80.0}


def short(seed: int, **options: Any) -> Scenario:
    """Return a short run; it is the same for all seeds, which only decide what goes wrong."""
    behind: dict[str, Any] = {"broker": Broker(**BEHIND), "consumer": Consumer(work=15.0)}
    return log("short", (), 1500, 50.0, 4500.0, **behind | options)


HUNTS: dict[str, Callable[[int], Scenario]] = {
    "whole": short,
    "acks=1": partial(short, acks=1),
    "only the leader knows the numbers": partial(short, broker=Broker(rebuilds=False, **BEHIND)),
    "no epochs": partial(short, broker=Broker(epochs=False, **BEHIND)),
    "commits before the work": partial(short, consumer=Consumer(early=True, work=15.0)),
    "the database asks no generation": partial(short, db=Sink()),
}
#: What may go wrong by chance. Power stays on: what all disks lose is lost.
STORM = Schedule(("Crash", "Pause"), (3, 5), (*BROKERS, *CONSUMERS), until=0.5)


def SCHEDULE(scenario: Scenario, seed: int) -> tuple[Fault, ...]:
    """Return faults made by chance; in half of the runs a broker is also cut off with p1."""
    faults = STORM(scenario, seed)
    if seed % 2:
        return faults
    random = Random(f"{seed}/cut off")
    alone = (random.choice(BROKERS), "p1")
    at, lasts = random.randint(300, 800), random.randint(500, 1500)
    cut_off = Partition(alone, everybody_but(*alone), at=at, duration=lasts)
    return tuple(sorted((*faults, cut_off), key=lambda fault: fault.at))
