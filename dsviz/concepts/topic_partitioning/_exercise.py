"""The goal of the exercise: a partition of its own for the hot key."""

from __future__ import annotations

from copy import deepcopy
from typing import Any

from dsviz.check._goals import require
from dsviz.concepts.topic_partitioning import demos
from dsviz.sim.values import plain_number

_HOT, _PARTITIONS, _HOT_RATE = "key-1", 12, 1250


class _InAnotherProcess(str):
    """A key whose `hash` differs, as it would in a producer that has restarted."""

    def __hash__(self) -> int:
        return super().__hash__() // 7


def goal(producer: Any) -> str:
    """Each key has one partition, only the hot key has its own, and no other is busier."""
    second, first = deepcopy(producer), producer
    homes = {key: first.partition_for(key, 1) for key in demos._CROWD}
    for key, home in homes.items():
        exists = isinstance(plain_number(home), int) and 0 <= home < _PARTITIONS
        require(exists, f"{key} goes to partition {home!r}, but the partitions are 0 to 11.")
    sample = demos._CROWD[:40]
    for key in sample:
        for number in (2, 3, 4, 100):
            require(
                first.partition_for(key, number) == homes[key],
                f"The records of {key} go to different partitions, so they can be reordered.",
            )
    for key in reversed(sample[1:]):
        require(
            second.partition_for(_InAnotherProcess(key), 1) == homes[key],
            f"After a restart, {key} goes to another partition, so its records can be reordered.",
        )
    for key, home in homes.items():
        require(key == _HOT or home != homes[_HOT], f"{key} still waits behind {_HOT}.")
    busiest = demos.busiest(first)
    reason = f"Another partition receives {busiest:,} records per second, but the goal is 1,250."
    require(busiest <= _HOT_RATE, reason)
    return f"{_HOT} has a partition to itself, and every key keeps its order."
