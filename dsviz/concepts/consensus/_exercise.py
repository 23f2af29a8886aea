"""The goal of the exercise: an election that makes commits on two servers safe."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dsviz.check._goals import require, run, succeeded
from dsviz.concepts.consensus import demos
from dsviz.sim.faults import Partition


def goal(server: type[Any]) -> str:
    """Two copies commit a write, no partition loses it, and a crashed leader is replaced."""
    split = demos.two_against_three(server)
    leaders = demos.leaders(run(replace(demos.election(server), checks=())))
    require(leaders, "Five healthy servers never elect a leader.")
    for partner in ("s2", "s4", "s5"):
        others = tuple(name for name in demos.FIVE if name not in ("s1", partner))
        cut = Partition(("c1", "s1", partner), ("c2", *others), at=350)
        when = f"A partition leaves the leader, s1, with only {partner}."
        # s3 has to time out first on its side, because the client reads there.
        slow = server(election_timeout=(240.0, 300.0))
        scenario = split if partner == "s2" else split.with_nodes(s2=slow)
        trace = run(replace(scenario, faults=(cut,)), when)
        require(succeeded(trace, "write"), f"{when} The write is not committed on two copies.")
    require(len(leaders) > 1, "After the leader crashes, no other server is elected.")
    run(demos.election(server))
    return (
        "Two copies commit a write, a partition cannot lose it, and a crashed leader is replaced."
    )
