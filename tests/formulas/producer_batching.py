"""The formula of lesson 13: what a batch holds. Times are ms."""

from __future__ import annotations


def batch(rate: float, linger: float) -> float:
    """Return how many records a batch holds when it is closed by time: 1 + λL.

    The first opens it, and on average λL more come by the time that it leaves. `rate` is that of
    one producer and one topic partition; records come at random (Poisson).
    """
    return 1 + rate * linger / 1000
