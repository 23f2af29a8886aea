"""The goal of the exercise: choosing the follower to promote."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from dsviz.check._goals import extra_test, require, run, safe_runs
from dsviz.check.random_search.reduce import operations_of
from dsviz.concepts.leader_follower_replication import demos, system
from dsviz.sim.faults import Partition
from dsviz.sim.open_loop import OpenLoop


def goal(choose: Callable[[dict[str, int]], Any]) -> str:
    """The chosen follower always has every acknowledged write."""

    def checked(lsns: Mapping[str, int]) -> Any:
        chosen = choose(dict(lsns))
        reason = f"For {lsns}, your function returns {chosen!r}, which is not a follower's id."
        require(chosen in demos.FOLLOWERS, reason)
        return chosen

    promotion = demos.promotion(system.SemiSyncReplica(), system.SemiSyncReplica(), checked)
    safe_runs(promotion, range(40), demos.CRASHES)
    for writes in (1, 15):
        writer = OpenLoop(operations=operations_of(promotion.nodes["c"])[:writes])
        for behind, name in zip(demos.FOLLOWERS, "BC", strict=True):
            with extra_test(f"server {name} is cut off from the start"):
                run(promotion.with_nodes(c=writer).branch(Partition((behind,))))
    return "The follower that you choose always has every acknowledged write."
