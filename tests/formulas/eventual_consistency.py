"""The formulas of lesson 07, in ms: how long a write needs to reach all, and how old a read is."""

from __future__ import annotations

from math import expm1, log, log2


def gossip_rounds(sites: int) -> float:
    """Return after about how many rounds a write is everywhere: log₂ n + ln n.

    Each site that has it tells one other site a round, drawn by lot (Pittel, *On Spreading a
    Rumor*, SIAM J. Appl. Math. 47, 1987). What is left out stays below two rounds.
    """
    return log2(sites) + log(sites)


def stale_reads(rate: float, lag_ms: float) -> float:
    """Return the share of reads that miss the newest write: 1 - e^(-λL).

    `rate` writes a second at random moments, and a site that is `lag_ms` behind.
    """
    return -expm1(-rate * lag_ms / 1000)
