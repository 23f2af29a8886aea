"""Accepts the obvious spellings of the arguments of `hunt` and `sweep`, and explains the others."""

from __future__ import annotations

from collections.abc import Iterable, Sized
from inspect import signature
from typing import Any

from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import holds_for_any_workload
from dsviz.errors import DsvizError
from dsviz.sim.faults import Fault
from dsviz.sim.values import plain_number

_HUNT = "hunt(scenario, range(200), Schedule())"


def seeds_of(seeds: Any) -> Iterable[int]:
    """Return the seeds. A number stands for that many."""
    if isinstance(seeds := plain_number(seeds), int):
        return range(seeds)
    if isinstance(seeds, Schedule):
        raise DsvizError(f"seeds: a Schedule is the third argument of hunt, so write {_HUNT}")
    if isinstance(seeds, str) or not (isinstance(seeds, Iterable) or hasattr(seeds, "__getitem__")):
        raise DsvizError(f"seeds={seeds!r} must be a range or a list, such as range(200)")
    if isinstance(seeds, range):
        return seeds
    plain: Iterable[int] = map(_seed, seeds)
    return list(plain) if isinstance(seeds, Sized) else plain


def _seed(seed: Any) -> Any:
    if isinstance(seed, Fault | type):
        raise DsvizError("seeds: the second argument is the seeds, so write faults=[Crash]")
    return plain_number(seed)


def check_hunt(scenario: Any, schedules: Any, faults: Any, smallest_of: int) -> None:
    """Raise DsvizError for arguments of `hunt` that are of the wrong kind or do not go together."""
    if smallest_of < 1:
        raise DsvizError(f"smallest_of={smallest_of!r} must be 1 or more")
    if takes(scenario, 0) and not takes(scenario, 1):
        raise DsvizError("scenario: this function takes no seed; call it, and pass what it returns")
    _check_schedules(schedules)
    if schedules is not None and faults is not None:
        raise DsvizError("faults: a schedule chooses the faults itself, so pass only one of them")


def _check_schedules(schedules: Any) -> None:
    if schedules is Schedule:
        raise DsvizError(f"schedules: the parentheses after Schedule are missing, so write {_HUNT}")
    if holds_for_any_workload(schedules) or (takes(schedules, 1) and not takes(schedules, 2)):
        raise DsvizError(
            "schedules: this must be a function of a scenario and a seed; pass a check as check="
        )
    if schedules is not None and (not callable(schedules) or isinstance(schedules, type)):
        raise DsvizError(
            f"schedules={schedules!r} must be a Schedule or a function of a scenario and a seed; "
            "to add fixed faults, pass scenario.branch(*faults) as the scenario"
        )


def takes(function: Any, count: int) -> bool:
    """Return whether something can be called with this many arguments."""
    try:
        signature(function).bind(*range(count))
    except (TypeError, ValueError):
        return False
    return True


def checks_of(check: Any) -> tuple[Any, ...]:
    """Return the argument `check`, which is one check or several."""
    if isinstance(check, Schedule):
        raise DsvizError(f"check: a Schedule is no check; for random faults, write {_HUNT}")
    if check is None:
        return ()
    checks = (*check,) if isinstance(check, Iterable) and not isinstance(check, str) else (check,)
    for one in checks:
        if not callable(one):
            raise DsvizError(
                f"check: {one!r} is not a check; pass the function itself, as in check=linearizable"
            )
    return checks


def require_schedule(**options: object) -> None:
    """Raise DsvizError for an option that is set, although the search is the guided one."""
    for name, is_set in options.items():
        if is_set:
            raise DsvizError(
                f"{name} needs a schedule, because without one each run depends on the earlier "
                f"ones; write {_HUNT[:-1]}, {name}=…)"
            )
