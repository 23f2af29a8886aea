"""The goal of the exercise: an election that makes commits on two servers safe."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dsviz.check._goals import extra_test, require, run, succeeded
from dsviz.concepts.consensus import demos
from dsviz.sim.faults import Partition
from dsviz.sim.scenario import Scenario


def goal(server: type[Any]) -> str:
    """Two copies commit a write, no partition loses it, and a crashed leader is replaced."""
    split = demos.two_against_three(server)
    leaders = demos.leaders(run(replace(demos.election(server), checks=())))
    require(leaders, "Five healthy servers never elect a leader.")
    for partner in ("s2", "s4", "s5"):
        others = tuple(name for name in demos.FIVE if name not in ("s1", partner))
        cut = Partition(("c1", "s1", partner), ("c2", *others), at=350)
        if partner == "s2":
            _require_durable_write(replace(split, faults=(cut,)))
            continue
        # s3 has to time out first on its side, because the client reads there.
        slow = server(election_timeout=(240.0, 300.0))
        with extra_test(f"the partition cuts off servers 1 and {partner[1]} instead"):
            _require_durable_write(replace(split.with_nodes(s2=slow), faults=(cut,)))
    require(len(leaders) > 1, "After the leader crashes, no other server is elected.")
    run(demos.election(server))
    return (
        "Two copies commit a write, a partition cannot lose it, and a crashed leader is replaced."
    )


def _require_durable_write(partitioned: Scenario) -> None:
    trace = run(replace(partitioned, checks=()))
    require(
        succeeded(trace, "write"),
        "Ann's write is not acknowledged during the partition, but two copies should be enough.",
    )
    reads = [op for op in trace.history() if op.f == "read" and op.status == "ok"]
    require(
        all(read.result is not None for read in reads),
        "Ann's write is acknowledged, but Bob, on the other side of the partition, cannot find it.",
    )
    run(partitioned)
