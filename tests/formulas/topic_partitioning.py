"""The formulas of lesson 14: how many keys move, and how many get out of order."""

from __future__ import annotations

import math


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
