"""What rates say about offsets; all times in ms."""

from __future__ import annotations


def repeated(rate: float, interval: float) -> float:
    """Return how many records are done again after a crash, on average.

    With `rate` records a second it comes half an `interval` (ms) after the last commit.
    """
    return rate * interval / 2000


def catch_up(outage: float, speed: float) -> float:
    """Return how long it takes to catch up after an outage, in the outage's own unit.

    The group can do `speed` times what comes in.
    """
    return outage / (speed - 1)
