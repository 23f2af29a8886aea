"""The formulas of lesson 09: how often a decision conflicts, and when to take a snapshot."""

from __future__ import annotations

from math import exp, sqrt


def conflicts(rate: float, think_ms: float) -> float:
    """Return the share of decisions that meet a conflict: 1 - e^(-λT).

    Others append `rate` events a second to the same stream, at random, and a decision takes
    `think_ms` from loading to appending.
    """
    return 1 - exp(-rate * think_ms / 1000)


def best_snapshot(snapshot: float, event: float, loads: float = 1.0) -> float:
    """Return after how many events to keep a snapshot: √(2C / (r·c)).

    A `snapshot` costs C, reading an `event` costs c, and a stream is loaded r times for each event
    that it gets. It is Young's formula of lesson 02 with events in place of time.
    """
    return sqrt(2 * snapshot / (loads * event))
