"""The formulas of lesson 23: the load that a cache lets through."""

from __future__ import annotations


def database_load(reads_per_s: float, hit_ratio: float) -> float:
    """Return the queries per second that reach the database, one for each miss."""
    return reads_per_s * (1 - hit_ratio)


def stampede_size(reads_per_s: float, refill_ms: float) -> float:
    """Return how many reads miss while one key is being refilled (Little's law, 1961)."""
    return reads_per_s * refill_ms / 1000
