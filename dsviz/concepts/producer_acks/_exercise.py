"""The goal of the exercise: acknowledging a record only once it is in two racks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import extra_test, require, run, succeeded
from dsviz.concepts.producer_acks import checks, demos, system
from dsviz.sim.faults import Crash, Pause
from dsviz.sim.node import Node

_RECORDS = 16
_LOSSES = {
    "broker 3 freezes, and then rack A fails": (
        Pause("b3", at=95, duration=900),
        Crash("b1", at=720),
        Crash("b2", at=720),
    ),
    "rack A freezes, and then broker 3 fails": (
        Pause("b1", at=95, duration=900),
        Pause("b2", at=95, duration=900),
        Crash("b3", at=720),
    ),
}


def goal(broker: Node) -> str:
    """Neither rack's loss takes an acknowledged record, and writes continue without broker 2."""
    cluster = demos._audited(broker, system.UncleanController(), "all", records=_RECORDS)
    cluster = replace(cluster, checks=(checks.acked_records_survive,))
    for failure, faults in _LOSSES.items():
        with extra_test(f"the producer sends {_RECORDS} records instead of 6, {failure}"):
            run(cluster.branch(*faults))
    for failure, down in (("no broker fails", ()), ("broker 2 fails", (Crash("b2", at=95),))):
        with extra_test(f"the producer sends {_RECORDS} records instead of 6, and {failure}"):
            acked = succeeded(run(cluster.branch(*down)), "produce")
            require(acked == _RECORDS, f"The leader acknowledges {acked} of them.")
    return "Acknowledged records survive the loss of either rack, and broker 2 can fail."
