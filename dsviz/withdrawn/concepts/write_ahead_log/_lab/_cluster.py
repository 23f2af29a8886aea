"""The run that only version 1 of lab 18 has."""

from __future__ import annotations

from dsviz.concepts.write_ahead_log.lab._cluster import BEGIN, bank, transfers
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import PowerLoss, Restart


def torn_once(classes: Classes, seed: int) -> Case:
    """Return a run with a single torn write, which a log without checkpoints can survive."""
    faults = (PowerLoss("db", at=140.0 + seed * 1.3 % 60, torn=True), Restart("db", at=262))
    ops = transfers(seed, (BEGIN, 230.0, 4.0))
    name = "power fails once, torn"
    return Case(name, bank(classes, name, ops, (310.0,), faults, end=380.0), seed)
