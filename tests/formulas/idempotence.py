"""The formulas of lesson 05: how many keys there are to remember."""

from __future__ import annotations

from math import exp


def keys_kept(rate: float, keeps_ms: float) -> float:
    """Return how many keys are remembered at a time, by Little's law: λ · TTL, λ a second."""
    return rate * keeps_ms / 1000


def false_positives(bits_per_key: float, hashes: int) -> float:
    """Return how often a Bloom filter takes a new key for an old one: (1 - e^(-k/b))^k."""
    return (1 - exp(-hashes / bits_per_key)) ** hashes
