"""The formulas of lesson 08, in ms: lost writes, waiting for followers, and draining a lag."""

from __future__ import annotations


def lost_at_failover(rate: float, lag_ms: float) -> float:
    """Return how many acknowledged writes a follower lacks when the leader dies: λ · lag."""
    return rate * lag_ms / 1000


def waits_for(count: int, followers: int, mean_ms: float) -> float:
    """Return how long it takes until `count` of the followers have answered.

    Each takes an exponentially distributed time: m (Hₙ - Hₙ₋ₖ), the mean of the k-th of n.
    """
    return mean_ms * sum(1 / n for n in range(followers - count + 1, followers + 1))


def drain_ms(backlog: float, rate: float, applies: float) -> float:
    """Return how long a backlog lasts: B / (μ - λ), with both rates by the second."""
    return 1000 * backlog / (applies - rate)
