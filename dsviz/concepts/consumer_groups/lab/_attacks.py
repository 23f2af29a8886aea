"""Lab 16's runs in which an adversary aims faults at the student's messages. Times are in ms."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.concepts.consumer_groups.lab import _coordinator_situations as coordinator
from dsviz.concepts.consumer_groups.lab import _member_situations as member
from dsviz.concepts.consumer_groups.lab._cluster import CHANGE
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.lab import Case, Classes

HANDOVER = ("assign", "revoke", "revoked", "commit")
TO_MEMBER = ("assign", "revoke", "records")

AT_COORDINATOR = Adversary(
    ("coord",),
    (Lose(HANDOVER), Late(HANDOVER, (600, 3000)), Repeat(HANDOVER), Kill((20, 400), power=True)),
    cases=10,
    since=CHANGE,
    until=CHANGE + 1200,
    reach=1200,
)
AT_MEMBER = Adversary(
    ("c1",),
    (Late(TO_MEMBER, (300, 700, 1600)), Repeat(TO_MEMBER)),
    cases=12,
    until=3500,
    reach=1000,
)


def at_coordinator(classes: Classes, seed: int) -> Iterator[Case]:
    """Yield attacks on a handover. These runs last long enough to recover from them."""
    starts = (coordinator.commit_of_old_generation, coordinator.dies_in_barrier)
    return AT_COORDINATOR.upon([start(classes, seed) for start in starts])


def at_member(classes: Classes, seed: int) -> Iterator[Case]:
    """Yield attacks on a member whose partitions change while it works."""
    starts = (member.busy, member.outside, member.old_messages)
    return AT_MEMBER.upon([start(classes, seed) for start in starts])
