"""The laws of lesson 20: what moves, what a hot key leaves, and what all shards together cost."""

from __future__ import annotations


def moved(shards: int, consistent: bool = True) -> float:
    """Return which share of the keys moves when there is one shard more than `shards`.

    The new shard must get its part, 1 / (n + 1): consistent hashing moves no more. With the
    remainder of a division a key stays only if both remainders are the same: 1 / (n + 1) of them.
    """
    return 1 / (shards + 1) if consistent else shards / (shards + 1)
