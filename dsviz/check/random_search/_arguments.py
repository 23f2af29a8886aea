"""Accepts the obvious spellings of the arguments of `hunt` and `sweep`, and explains the others."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dsviz.check.random_search.chaos import Schedule
from dsviz.errors import DsvizError

_HUNT = "hunt(scenario, range(200), Schedule())"


def seeds_of(seeds: Any) -> Iterable[int]:
    """Return the seeds. A number stands for that many."""
    if isinstance(seeds, int):
        return range(seeds)
    if isinstance(seeds, Schedule):
        raise DsvizError(f"seeds: a Schedule is the third argument of hunt, so write {_HUNT}")
    if not isinstance(seeds, Iterable) and not hasattr(seeds, "__getitem__"):
        raise DsvizError(f"seeds={seeds!r} must be a range or a list, such as range(200)")
    found: Iterable[int] = seeds
    return found


def check_schedules(schedules: Any) -> None:
    """Raise DsvizError unless this is None, or makes the faults of a run."""
    if schedules is Schedule:
        raise DsvizError(f"schedules: the parentheses after Schedule are missing, so write {_HUNT}")
    if schedules is not None and not callable(schedules):
        raise DsvizError(
            f"schedules={schedules!r} must be a Schedule or a function of a scenario and a seed; "
            "to add fixed faults, pass scenario.branch(*faults) as the scenario"
        )


def sweep_check(scenario: Any, check: Any) -> Any:
    """Return the one check of a sweep: the given one, or the scenario's first."""
    if callable(scenario):
        raise DsvizError("scenario: sweep takes a Scenario, not a function; use hunt for that")
    if isinstance(check, Schedule):
        raise DsvizError(f"check: sweep adds no faults; for random ones, write {_HUNT}")
    if check is None and not scenario.checks:
        raise DsvizError(
            "check: the scenario has no checks; pass one, for example check=linearizable"
        )
    if check is not None and not callable(check):
        raise DsvizError(f"check={check!r} must be one check; call sweep once for each")
    return scenario.checks[0] if check is None else check
