"""The laws of lesson 14: how much moves, how much gets out of order, and how hot one log gets."""

from __future__ import annotations

import math
from functools import cache

WHOLE = 10**12  # shares are kept as whole numbers: sums of these are the same on every machine


@cache
def weights(keys: int, skew: float) -> tuple[int, ...]:
    """Return the share of each key, of `WHOLE`: by Zipf's law that of the k-th is as 1 / k^skew."""
    raw = [k**-skew for k in range(1, keys + 1)]
    total = math.fsum(raw)
    return tuple(round(WHOLE * one / total) for one in raw)
