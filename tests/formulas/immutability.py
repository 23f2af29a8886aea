"""The formulas of lesson 01, in ms: torn reads, versions kept, names of content."""

from __future__ import annotations

from math import expm1


def torn_reads(rate: float, gap_ms: float) -> float:
    """Return the share of reads between whose two halves something was overwritten: 1 - e^(-λg).

    `rate` changes a second at random moments (a Poisson process), `gap_ms` between the halves.
    """
    return -expm1(-rate * gap_ms / 1000)


def versions_kept(rate: float, keeps_ms: float) -> float:
    """Return how many versions there are at a time: the newest, and λ · retention older ones."""
    return 1 + rate * keeps_ms / 1000


def collision(names: int, bits: int) -> float:
    """Return how likely two of so many random names of `bits` bits are the same.

    The birthday bound: 1 - e^(-n² / 2^(b+1)).
    """
    return -expm1(-(names**2) / 2 ** (bits + 1))
