"""What can be hunted: each cluster that has promises, in all its variants.

A concept offers its cluster in its file ``_hunts.py``, by a table::

    HUNTS = {"correct": scenario_of, "forgets its vote": partial(scenario_of, variant="forgets")}
    SCHEDULE = Schedule(kinds=("Crash", "Partition"))    # optional: faults beside its own

Each entry of `HUNTS` is a function from a seed to a `Scenario` with its checks (and its faults,
when the system makes up its own). It must be importable, or workers could not see it.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from dsviz import concepts
from dsviz.errors import DsvizError, listed
from dsviz.sim.scenario import Scenario


@dataclass(frozen=True)
class Target:
    """One variant of a system: how to make it, and what may go wrong around it."""

    system: str
    variant: str
    make: Callable[[int], Scenario]
    schedules: Callable[[Scenario, int], tuple[Any, ...]] | None


def targets(system: str, variant: str | None = None) -> list[Target]:
    """Return the variants of a system, or the one that is named. Raises DsvizError for others."""
    current = variants_of(system)
    if not current:
        raise DsvizError(
            f"there is no system {system!r} to hunt in; the systems are {listed(hunting_grounds())}"
        )
    if variant is None:
        return list(current.values())
    found = current.get(variant)
    if found is None:
        raise DsvizError(f"{system} has no variant {variant!r}; its variants are {listed(current)}")
    return [found]


def hunting_grounds() -> list[str]:
    """Return the systems that offer something to hunt."""
    return [name for name in concepts.names() if "_hunts" in concepts.files(name)]


def variants_of(system: str) -> dict[str, Target]:
    """Return the variants of a system by name, and none if there is no such system."""
    module = concepts.part(system, "_hunts") if system in concepts.names() else None
    if module is None:
        return {}
    schedule = getattr(module, "SCHEDULE", None)
    return {name: Target(system, name, make, schedule) for name, make in module.HUNTS.items()}
