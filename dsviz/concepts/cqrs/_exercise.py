"""The goal of the exercise: the highest rate at which an import causes no stale read."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dsviz.check._goals import require, run
from dsviz.concepts.cqrs import checks, demos
from dsviz.sim.node import Node
from dsviz.sim.values import plain_number


def goal(rate: Any, service: Node, read_model: Node) -> str:
    """No lookup misses at this rate, and one does at the next."""
    is_whole = isinstance(plain_number(rate), int | float) and rate >= 1 and rate % 1 == 0
    reason = f"The rate must be a whole number of events per second, from 1 up, not {rate!r}."
    require(is_whole, reason)

    def missed(rate: float) -> int:
        scenario = replace(demos.long_import(service, read_model, rate), checks=())
        return len(checks.missed(run(scenario)))

    reason = f"At {rate:g} events per second, the backlog grows, and some lookups miss their order."
    require(not missed(rate), reason)
    require(missed(rate + 1), "No lookup misses its order, but the import could be faster.")
    return f"No lookup misses at {rate:g} events per second, and some do at {rate + 1:g}."
