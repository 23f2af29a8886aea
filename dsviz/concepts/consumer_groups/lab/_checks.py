"""The graded checks of lab 16."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import islice

from dsviz.concepts.consumer_groups.lab import _attacks as attacks
from dsviz.concepts.consumer_groups.lab._assignment_properties import dealt_well
from dsviz.concepts.consumer_groups.lab._coordinator_situations import (
    _MANY_GENERATIONS,
    _dies_after_joining,
)
from dsviz.concepts.consumer_groups.lab._properties import (
    ALL,
    COMMITS,
    DEALT,
    OWNERS,
    RESTARTED,
    WORKED_ON,
)
from dsviz.concepts.consumer_groups.lab._situations import (
    bad_links,
    commit_cases,
    dealt_cases,
    dealt_in_groups,
    live_cases,
    one_of,
    owner_cases,
    restart_cases,
    stalls,
    storm,
)
from dsviz.grading.lab import Case, Check, Classes

GROUP = ("Coordinator", "Consumer")
EVERYTHING = ("StickyAssignor", *GROUP)
Seeds = Sequence[int]
Family = Callable[[Classes, int], Iterator[Case]]


def _at_first(*families: Family) -> Callable[[Classes, Seeds], Iterator[Case]]:
    """Return the cases of these families at the first seed."""

    def chosen(classes: Classes, seeds: Seeds) -> Iterator[Case]:
        for family in families:
            yield from family(classes, seeds[0])

    return chosen


def _progress(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """The last case is not in `live_cases`, because the hidden check draws from those by lot."""
    yield from live_cases(classes, seeds[0])
    yield _dies_after_joining(classes, seeds[0])


def _late_restarts(classes: Classes, seed: int) -> Iterator[Case]:
    return (build(classes, seed) for build in _MANY_GENERATIONS)


def _hidden(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """Each seed brings one directed case, drawn by lot, and a random one."""
    yield from dealt_in_groups(classes, seeds[0])
    for place, seed in enumerate(seeds):
        yield one_of(classes, seed)
        yield (storm, stalls, bad_links)[place % 3](classes, seed)
    for attack in (attacks.at_member, attacks.at_coordinator):
        yield from islice(attack(classes, seeds[0]), 4)


GRADED = (
    Check(
        "one owner in each generation",
        1,
        OWNERS,
        _at_first(owner_cases, attacks.at_member),
        GROUP,
        fixed_seeds=True,
    ),
    Check("no stale commit", 1, COMMITS, _at_first(commit_cases), GROUP, fixed_seeds=True),
    Check(
        "every partition goes on",
        1,
        WORKED_ON,
        _progress,
        GROUP,
        label="every partition makes progress",
        fixed_seeds=True,
    ),
    Check("balanced, few moves", 1, (*DEALT, dealt_well), _at_first(dealt_cases), EVERYTHING),
    Check(
        "the coordinator restarts",
        1,
        RESTARTED,
        _at_first(restart_cases, attacks.at_coordinator, _late_restarts),
        GROUP,
    ),
    Check(
        "mishaps of every kind, hidden seeds",
        3,
        ALL,
        _hidden,
        GROUP,
        visible=False,
        label="random faults, hidden seeds",
        repeats=(
            "one owner in each generation",
            "no stale commit",
            "every partition goes on",
            "the coordinator restarts",
        ),
    ),
)
