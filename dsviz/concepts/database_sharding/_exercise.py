"""The goal of the exercise: when a rebalancer may switch the shard map."""

from __future__ import annotations

from dataclasses import replace
from itertools import product

from dsviz.check._goals import extra_test, require, run, safe_runs
from dsviz.concepts.database_sharding import demos, system
from dsviz.sim.faults import Delay
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_NAMES = {"s1": "shard 1", "s2": "shard 2", "mv": "the rebalancer"}
_LINKS = (("s1", "mv"), ("mv", "s1"), ("s1", "s2"), ("s2", "s1"))


def goal(rebalancer: Node) -> str:
    """The bucket moves, and every write is answered and kept, whichever link is slow."""
    move = demos.move_bucket(system.FencedShard(), rebalancer)
    _require_move(replace(move, checks=()))
    for (src, dst), ms, at in product(_LINKS, (6, 15, 35), (60, 69, 80)):
        link = f"messages from {_NAMES[src]} to {_NAMES[dst]}"
        with extra_test(f"{link} are delayed by {ms} ms, starting at {at} ms"):
            _require_move(move.branch(Delay(ms, src, dst, at=at, duration=90)))
    safe_runs(move, range(50), demos.DELAYS)
    return "The bucket moves, and every write is answered and kept."


def _require_move(scenario: Scenario) -> None:
    trace = run(scenario)
    require(trace.shown("map", "owner")[-1][1] == "s2", "The bucket never moves to shard 2.")
    waiting = [op.value for op in trace.history() if op.f == "write" and op.status != "ok"]
    require(not waiting, f"These writes are never answered: {', '.join(waiting)}.")
