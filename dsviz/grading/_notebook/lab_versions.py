"""Tells which version of a lab a notebook was written for. See docs/formats.md."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from dsviz.errors import DsvizError
from dsviz.grading._lab_data.guide import VERSION
from dsviz.grading.lab import Case, Check, Classes, Lab, Question

_CLASS = re.compile(r"^class +(\w+)", re.MULTILINE)
#: The labs that had a version 1, with the classes and questions that only that version has.
VERSION1_NAMES: dict[str, tuple[str, ...]] = {
    "01-immutability": ("Shelf",),
    "02-checkpointing": ("Reader", "seconds between checkpoints", "seconds to catch up"),
    "03-failover": ("Candidate", "Disk", "Voter"),
    "04-quorum": ("Coordinator", "Replica"),
    "05-idempotence": ("Api", "App", "Desk"),
    "06-load-balancing": ("Chooser", "Ejector", "Front", "tries", "two choices"),
    "07-eventual-consistency": ("Copy", "Site"),
    "08-leader-follower-replication": ("Member", "Server"),
    "09-event-sourcing": ("Desk",),
    "10-cqrs": ("Counter", "Pages", "Shop", "View"),
    "11-consensus": ("Member", "Replica", "Server"),
    "12-producer-acks": ("Registry", "Replica"),
    "13-producer-batching": ("Client",),
    "14-topic-partitioning": ("Reader", "Sender"),
    "15-offset-management": ("Reader", "Tracker"),
    "16-consumer-groups": ("Assignor", "GroupCoordinator", "Member"),
    "17-exactly-once": ("Desk", "Log", "Shelf"),
    "18-write-ahead-log": ("BankDb", "Corrupt", "Wal"),
    "19-log-based-storage": ("Files",),
    "20-database-sharding": ("Directory", "Holder", "Mover"),
    "A-message-log": ("Broker", "Follower", "Leader", "Replica"),
    "B-replicated-database": ("Keeper", "Member", "Server"),
    "C-ordering-service": ("Cashier", "Counter", "Desk", "Office", "Reader"),
    "D-stream-processor": ("Inputs", "Manager", "Office"),
    "E-sharded-store": ("Copy", "Member", "Planner", "Shard", "Store"),
}


def with_classes_named(check: Check, names: Mapping[str, str]) -> Check:
    """Return a check that runs other classes: `names` maps those that it needs to them."""

    def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
        yield from check.cases({n: classes[names.get(n, n)] for n in check.needs}, seeds)

    needs = tuple(names.get(n, n) for n in check.needs)
    return replace(check, cases=cases, needs=needs, _finished=check)


def version_of(lab: Lab) -> int:
    """Return the version of the notebooks that a lab grades."""
    return 1 if lab._guide is None else VERSION


def in_version(lab: Lab, version: Any) -> Lab:
    """Return the lab for notebooks of a version. Raises DsvizError if there is no such version."""
    if version == version_of(lab):
        return lab
    if version == 1 and lab._version1 is not None:
        return lab._version1(lab)
    raise DsvizError(
        f"this notebook is version {version!r} of lab {lab.slug}, which this release of dsviz "
        "does not have; upgrade dsviz"
    )


def for_classes(lab: Lab, names: Collection[str]) -> Lab:
    """Return the version of a lab that has these classes or questions; if in doubt, today's."""
    only_old = VERSION1_NAMES.get(lab.slug, names)
    if lab._version1 is None or not {*only_old} & {*names}:
        return lab
    old = lab._version1(lab)
    theirs, ours = (
        {*one.classes, *class_names(one.given), *(q.name for q in _questions(one))}
        for one in (old, lab)
    )
    return old if len((theirs - ours) & {*names}) > len((ours - theirs) & {*names}) else lab


def questions_of_all_versions(lab: Lab) -> list[Question]:
    """Return today's questions, and then those that only an older notebook asks."""
    today = _questions(lab)
    old = _questions(lab._version1(lab)) if lab._version1 else []
    return today + [one for one in old if one not in today]


def _questions(lab: Lab) -> list[Question]:
    return [question for group in lab.questions for question in group.items]


def class_names(source: str) -> list[str]:
    """Return the classes that a cell defines, even if it has a syntax error."""
    return _CLASS.findall(source)
