"""What shrinking must leave in a failing run, because correct code would fail without it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, TypeVar

from dsviz.check.verdict import Verdict
from dsviz.sim.faults import BitRot

Judge = TypeVar("Judge", bound=Callable[..., Verdict])


def relies_on(*kinds: str) -> Callable[[Judge], Judge]:
    """Mark a property that assumes a run's "faults", its "operations", or those of one kind."""

    def mark(judge: Judge) -> Judge:
        vars(judge)["relies_on"] = kinds
        return judge

    return mark


def required_parts(judge: object, parts: Sequence[tuple[str, Any]], is_search: bool) -> set[int]:
    """Return the ids of the faults and operations that a counterexample to `judge` has to keep."""
    kinds = set(getattr(judge, "relies_on", ()))
    if is_search:  # its fault model allows any subset of the faults
        kinds.discard("faults")
    if any(isinstance(item, BitRot) for _, item in parts):  # it hits a record by its position
        kinds.add("operations")
    return {
        id(item)
        for owner, item in parts
        if kinds & ({"faults"} if owner == "fault" else {"operations", item.f})
    }
