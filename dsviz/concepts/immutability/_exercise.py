"""The goal of the exercise: a store whose old versions never change."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import require, run, safe_runs, succeeded
from dsviz.check.invariants import fresh_reads
from dsviz.concepts.immutability import demos
from dsviz.sim.node import Node


def goal(store: Node) -> str:
    """No read is torn, and readers see each new offer."""
    shop = demos.shop(store)
    safe_runs(shop, range(50), demos.DELAYS)
    run(replace(shop, checks=(fresh_reads,)))
    when = "The offer changes while a reader is between its name and its price."
    trace = run(demos.shop(store, gap=50.0), when)
    for kind, count in (("write", 6), ("read", 8)):
        done = succeeded(trace, kind)
        require(done == count, f"{when} Only {done} of {count} {kind}s succeed.")
    return "No read is torn, and readers see each new offer."
