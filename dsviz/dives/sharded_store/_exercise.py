"""The goal of the exercise: spreading keys that only increase."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dsviz.check._goals import require, run
from dsviz.dives.sharded_store import splitting
from dsviz.sim.values import plain_number

_GOAL = 155  # requests per second


def goal(stored_key: Callable[[int], Any], server: splitting.BaseServer) -> str:
    """Each key has a number of its own, and both halves of the split get work."""
    owners: dict[int, int] = {}
    for key in splitting.sequential():
        stored = stored_key(key)
        is_valid = isinstance(plain_number(stored), int) and 0 <= stored < splitting.KEYS
        require(
            is_valid, f"Key {key} becomes {stored!r}, which is not a whole number from 0 to 999."
        )
        require(
            stored not in owners,
            f"Keys {owners.get(stored)} and {key} both become {stored}, so they collide.",
        )
        owners[stored] = key
    for stored, key in reversed(owners.items()):
        reason = f"Key {key} does not get the same number again, so it could not be read back."
        require(stored_key(key) == stored, reason)
    done = splitting.throughput(run(splitting.overload(server, list(owners))))
    reason = f"One server still gets most of the requests, so only {done} are completed per second."
    require(done >= _GOAL, reason)
    return "Both servers share the work, and no two keys collide."
