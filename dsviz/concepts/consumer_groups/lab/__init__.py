"""Lab 16 · GroupCoordinator and Member: one owner for each partition in each generation.

The learner writes how partitions are dealt out, the coordinator that hands them over, and the
member that takes them and gives them back.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import islice
from pathlib import Path

from dsviz.concepts.consumer_groups.lab import attacks, cases
from dsviz.concepts.consumer_groups.lab.coordinator_cases import _dies_after_joining
from dsviz.concepts.consumer_groups.lab.dealing import dealt_well
from dsviz.concepts.consumer_groups.lab.hints import HINTS
from dsviz.concepts.consumer_groups.lab.invariants import SAVED
from dsviz.concepts.consumer_groups.lab.properties import (
    ALL,
    COMMITS,
    COORDINATOR_ALONE,
    DEALT,
    MEMBER_ALONE,
    OWNERS,
    RESTARTED,
    WORKED_ON,
)
from dsviz.grading.kit import number
from dsviz.grading.lab import Case, Check, Classes, Lab, Questions, Rule
from dsviz.grading.properties import no_errors
from dsviz.old_names import moved_from

__getattr__ = moved_from(__name__)

ALONE = (no_errors, dealt_well)
GROUP = ("GroupCoordinator", "Member")
EVERYTHING = ("Assignor", *GROUP)
Seeds = Sequence[int]
Family = Callable[[Classes, int], Iterator[Case]]


# Steps: they accompany the work and carry no points --------------------------------------------


def _first_dealing(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for seed in seeds:
        yield from cases.dealing(classes, seed)


def _first_group(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """Yield the calm ones first, then all in which a coordinator can go wrong by itself."""
    for make in (cases.joins, cases.leaves, cases.crash, cases.changes_in_barrier):
        yield make(classes, seeds[0])
    for src, dst in (("coord", "c4"), ("coord", "c1"), ("c1", "coord")):
        yield cases.unheard(classes, seeds[0], src, dst)
    for make in (cases.dies_in_barrier, cases.comes_back, cases.zombie, cases.late_commit):
        yield make(classes, seeds[0])
    for make in (cases.late_confirmation, cases.greedy, cases.commit_of_old_generation):
        yield make(classes, seeds[0])


def _first_restart(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """Yield restarts of a coordinator by itself."""
    yield cases.killed(classes, seeds[0])
    for step in range(3):
        yield cases.power_in_barrier(classes, seeds[0], step)
    for step in range(2):
        yield cases.power_at_commit(classes, seeds[0], step)


def _first_member(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """Yield the calm ones first, then all in which a member can go wrong by itself."""
    for make in (cases.keeps, cases.busy, cases.outside, cases.records_too_late):
        yield make(classes, seeds[0])
    for make in (cases.refused, cases.old_messages, cases.same_again, cases.overtaken):
        yield make(classes, seeds[0])
    yield cases.records_overtaken(classes, seeds[0])


# Checks ---------------------------------------------------------------------------------------


def _at_first(*families: Family):
    """Return the cases of these families at the first seed."""

    def chosen(classes: Classes, seeds: Seeds) -> Iterator[Case]:
        for family in families:
            yield from family(classes, seeds[0])

    return chosen


def _progress(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """The last case is not in `live_cases`, because the hidden check draws from those by lot."""
    yield from cases.live_cases(classes, seeds[0])
    yield _dies_after_joining(classes, seeds[0])


def _hidden(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    """Each seed brings one directed case, drawn by lot, and a random one."""
    yield from cases.dealt_in_groups(classes, seeds[0])
    for place, seed in enumerate(seeds):
        yield cases.one_of(classes, seed)
        yield (cases.storm, cases.stalls, cases.bad_links)[place % 3](classes, seed)
    for attack in (attacks.at_member, attacks.at_coordinator):
        yield from islice(attack(classes, seeds[0]), 4)


# Questions ------------------------------------------------------------------------------------

NUMBERS = Questions(
    "partition-seconds",
    cell="numbers",
    variable="NUMBERS",
    items=(
        number(
            "cooperative, partition-seconds",
            24,
            0.01,
            "how many partitions stop per change, for how long, and how often?",
            near={
                144: "that is the eager cost, when all 24 stop at each change",
                72: "that is the static cost, when nobody takes over during a restart",
                12: "a restart is two changes, one when it leaves and one when it is back",
            },
        ),
        number(
            "static ids break even, s",
            1,
            0.01,
            "for how long is a restarting member's partition unread in each case?",
            near={0.5: "cooperative members pause once when one leaves, and once when it is back"},
        ),
    ),
)

RULES = {
    "served": Rule(1),
    "one owner": Rule(2),
    SAVED: Rule(3, "If the power fails just after this message, what is on the disk?"),
    "commits": Rule(4),
    "own partitions": Rule(5),
    "hands over": Rule(6),
    "goes on": Rule(7),
    "nothing lost": Rule(7),
    "balanced": Rule(8),
    "dealt well": Rule(8),
    "asks for little": Rule(9, cost=True),
    "well formed": Rule(10),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}

LAB = Lab(
    slug="16-consumer-groups",
    title="A group coordinator",
    classes={"Assignor": "assign", "GroupCoordinator": "coordinator", "Member": "member"},
    given=Path(__file__).with_name("given.py").read_text(encoding="utf-8"),
    checks=(
        Check(
            "it deals out",
            0,
            ALONE,
            _first_dealing,
            ("Assignor",),
            step="assign",
            label="the assignment is balanced and sticky",
        ),
        Check(
            "the group forms",
            0,
            COORDINATOR_ALONE,
            _first_group,
            ("GroupCoordinator",),
            step="coordinator",
        ),
        Check(
            "it outlives a power loss",
            0,
            RESTARTED,
            _first_restart,
            ("GroupCoordinator",),
            step="coordinator",
            label="state survives a power loss",
        ),
        Check("a member works", 0, MEMBER_ALONE, _first_member, ("Member",), step="member"),
        Check(
            "one owner in each generation",
            1,
            OWNERS,
            _at_first(cases.owner_cases, attacks.at_member),
            GROUP,
            fixed_seeds=True,
        ),
        Check(
            "no stale commit", 1, COMMITS, _at_first(cases.commit_cases), GROUP, fixed_seeds=True
        ),
        Check(
            "every partition goes on",
            1,
            WORKED_ON,
            _progress,
            GROUP,
            label="every partition makes progress",
            fixed_seeds=True,
        ),
        Check(
            "balanced, few moves", 1, (*DEALT, dealt_well), _at_first(cases.dealt_cases), EVERYTHING
        ),
        Check(
            "the coordinator restarts",
            1,
            RESTARTED,
            _at_first(cases.restart_cases, attacks.at_coordinator),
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
    ),
    questions=(NUMBERS,),
    hints=HINTS,
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
