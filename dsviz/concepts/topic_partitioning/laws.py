"""The laws of lesson 14: how much moves, how much gets out of order, and how hot one log gets."""

from __future__ import annotations

import math
from functools import cache

WHOLE = 10**12  # shares are kept as whole numbers: sums of these are the same on every machine


def moved(before: int, after: int) -> float:
    """Return the share of keys whose topic partition changes, when it is a remainder of a hash.

    Only remainders below both counts are kept, once in their least common multiple.
    """
    return 1 - min(before, after) / math.lcm(before, after)


def out_of_order(before: int, after: int, rate: float, behind: float) -> float:
    """Return the share of keys that are processed out of order after topic partitions were added.

    A key has `rate` records a second, at random; consumers are `behind` by so many seconds, and the
    new partitions are empty. A key suffers if it moves to a new one, and has two records close
    enough for the later one to overtake.
    """
    waiting = rate * behind
    return (after - before) / after * (1 - (1 + waiting) * math.exp(-waiting))


@cache
def weights(keys: int, skew: float) -> tuple[int, ...]:
    """Return the share of each key, of `WHOLE`: by Zipf's law that of the k-th is as 1 / k^skew."""
    raw = [k**-skew for k in range(1, keys + 1)]
    total = math.fsum(raw)
    return tuple(round(WHOLE * one / total) for one in raw)
