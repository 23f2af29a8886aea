"""The goal of the exercise: the merge of a grow-only counter."""

from __future__ import annotations

from typing import Any

from dsviz.check._goals import extra_test, safe_runs
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.eventual_consistency import cluster, demos
from dsviz.sim.node import Client, Op

_GOSSIP_FAULTS = Schedule(("Delay", "Duplicate", "Reorder", "Cut"), nodes=cluster.SITES, until=0.4)


def goal(counter: type[Any]) -> str:
    """Every replica ends with the number of likes, however gossip is delayed or repeated."""
    likes = demos.likes(counter)
    safe_runs(likes, range(20))
    work = [Op("like", "x", to=name, at=100 + 110 * i) for i, name in enumerate("aabacbabcaa")]
    work += [Op("read", "x", to=name, at=4000) for name in cluster.SITES]
    more = likes.with_nodes(fans=Client(operations=tuple(work)))
    with extra_test("gossip is delayed, repeated and reordered"):
        safe_runs(more, range(60), _GOSSIP_FAULTS)
    return "Every like counts once, even if gossip is delayed, repeated or reordered."
