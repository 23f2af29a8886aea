"""The goal of the exercise: acknowledging a record only once it is in two racks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import require, run, succeeded
from dsviz.concepts.producer_acks import checks, demos, system
from dsviz.sim.faults import Crash, Pause
from dsviz.sim.node import Node

_RECORDS = 16
_LOSSES = {
    "Broker 3 freezes, and then rack A fails.": (
        Pause("b3", at=95, duration=900),
        Crash("b1", at=720),
        Crash("b2", at=720),
    ),
    "Rack A freezes, and then broker 3 fails.": (
        Pause("b1", at=95, duration=900),
        Pause("b2", at=95, duration=900),
        Crash("b3", at=720),
    ),
}


def goal(broker: Node) -> str:
    """Neither rack's loss takes an acknowledged record, and writes continue without broker 2."""
    cluster = demos._audited(broker, system.UncleanController(), "all", records=_RECORDS)
    cluster = replace(cluster, checks=(checks.acked_records_survive,))
    for when, faults in _LOSSES.items():
        run(cluster.branch(*faults), when)
    for when, down in (("No broker fails.", ()), ("Broker 2 fails.", (Crash("b2", at=95),))):
        acked = succeeded(run(cluster.branch(*down), when), "produce")
        require(acked == _RECORDS, f"{when} Only {acked} of {_RECORDS} records are acknowledged.")
    return "Acknowledged records survive the loss of either rack, and broker 2 can fail."
