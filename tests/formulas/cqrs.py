"""The formulas of lesson 10: how old a view is, and what that costs. Rates are per second."""

from __future__ import annotations

from math import exp, inf


def not_yet_seen(pause_ms: float, rate: float, applies: float) -> float:
    """Return how often one's own write is not in the view after a pause: e^(-(μ-λ)τ).

    The view is a queue with one server (M/M/1), which takes in `rate` events a second and applies
    `applies`: how long one of them stays there is exponentially distributed.
    """
    return exp(-(applies - rate) * pause_ms / 1000)


def oversold(rate: float, lag_ms: float) -> float:
    """Return how many are sold too many when the stock is read `lag_ms` late: λ · lag."""
    return rate * lag_ms / 1000


def rebuild_s(events: float, rate: float, applies: float) -> float:
    """Return how many seconds it takes to catch up with so many events: H / (μ - λ)."""
    return events / (applies - rate) if applies > rate else inf
