"""The goal of the exercise: a store whose old versions never change."""

from __future__ import annotations

from dsviz.check._goals import extra_test, require, run, safe_runs, succeeded
from dsviz.check.invariants import fresh_reads
from dsviz.concepts.immutability import demos
from dsviz.sim.node import Node


def goal(store: Node) -> str:
    """No read is torn, and readers see each new offer."""
    shop = demos.shop(store)
    safe_runs(shop, range(50), demos.DELAYS)
    require(
        fresh_reads(run(shop)).ok,
        "No read is torn, but readers still get an old offer after a new one is acknowledged.",
    )
    with extra_test("the offer changes between a reader's two requests"):
        trace = run(demos.shop(store, gap=50.0))
        for kind, count in (("write", 6), ("read", 8)):
            done = succeeded(trace, kind)
            require(done == count, f"Only {done} of the {count} {kind}s succeed.")
    return "No read is torn, and readers see each new offer."
