"""Recognizes a notebook for a version of its lab that cannot be graded. See docs/formats.md."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from dsviz.errors import DsvizError
from dsviz.grading._lab_data.guide import VERSION
from dsviz.grading.lab import Lab

_CLASS = re.compile(r"^class +(\w+)", re.MULTILINE)
_OPEN_LAB = "open_lab"  # every notebook with steps calls it, and none of version 1
#: The classes of each lab's version 1, and the questions that only that version asks.
VERSION1_NAMES: dict[str, tuple[str, ...]] = {
    "01-immutability": ("Shelf", "Store", "Writer"),
    "02-checkpointing": (
        "Operator",
        "Reader",
        "seconds between checkpoints",
        "seconds to catch up",
    ),
    "03-failover": ("Candidate", "Disk", "Monitor", "Server", "Storage", "Voter"),
    "04-quorum": ("Coordinator", "Replica"),
    "05-idempotence": ("Api", "App", "Desk"),
    "06-load-balancing": ("Balancer", "Chooser", "Ejector", "Front", "tries", "two choices"),
    "07-eventual-consistency": ("Copy", "Site"),
    "08-leader-follower-replication": ("Member", "Server"),
    "09-event-sourcing": ("Desk", "Handler", "Mailer"),
    "10-cqrs": ("Counter", "Database", "Pages", "Shop", "View"),
    "11-consensus": ("Member", "Replica", "Server", "Voter"),
    "12-producer-acks": ("Broker", "Controller", "Producer", "Registry", "Replica"),
    "13-producer-batching": ("Client", "Producer"),
    "14-topic-partitioning": ("Consumer", "Producer", "Reader", "Sender"),
    "15-offset-management": ("Consumer", "Reader", "Tracker"),
    "16-consumer-groups": ("Assignor", "Consumer", "GroupCoordinator", "Member"),
    "17-exactly-once": ("Coordinator", "Desk", "Log", "Shelf"),
    "18-write-ahead-log": ("BankDb", "Corrupt", "Wal"),
    "19-log-based-storage": ("Files", "Store"),
    "20-database-sharding": ("Directory", "Holder", "Mover", "Placement", "Shard"),
    "A-message-log": ("Broker", "Follower", "Leader", "Record", "Replica"),
    "B-replicated-database": ("Keeper", "Member", "Server"),
    "C-ordering-service": ("Cashier", "Counter", "Desk", "Mailer", "Office", "Reader"),
    "D-stream-processor": ("Inputs", "Manager", "Office", "Worker"),
    "E-sharded-store": ("Copy", "Member", "Placement", "Planner", "Shard", "Store"),
}


class Version1Error(DsvizError):
    """The notebook gets no grade, because today's checks would fail even a correct solution."""

    def __init__(self, lab: str) -> None:
        super().__init__(lab)
        self.lab = lab

    def __str__(self) -> str:
        return (
            f"this notebook is for version 1 of lab {self.lab}, whose steps and classes have "
            "changed since, so this release cannot grade it, but commit 75bfdb57 of dsviz can"
        )


def require_current(lab: Lab, names: Collection[str], metadata: Mapping[str, Any]) -> None:
    """Raise DsvizError if a notebook is for another version of the lab. See `is_version1`."""
    if is_version1(lab, names, metadata):
        raise Version1Error(lab.slug)
    version = metadata.get("version")
    if version not in (None, 1 if lab._guide is None else VERSION):
        raise DsvizError(
            f"this notebook is version {version!r} of lab {lab.slug}, which this release of dsviz "
            "does not have; upgrade dsviz"
        )


def is_version1(lab: Lab, names: Collection[str], metadata: Mapping[str, Any]) -> bool:
    """Whether a notebook is for version 1 of a lab that now has steps.

    `names` come from `names_in` or from a check, and `metadata` is the notebook's entry ``dsviz``.
    A student's helper class can have a name from the other version, so the names are counted.
    """
    if lab._guide is None or lab.slug not in VERSION1_NAMES or _OPEN_LAB in names:
        return False
    then, now = {*VERSION1_NAMES[lab.slug]}, {*lab.classes, *class_names(lab.given)}
    old, new = len((then - now).intersection(names)), len((now - then).intersection(names))
    version = metadata.get("version")
    if version is None:  # version 1 recorded only its lab, so that decides a tie
        return old >= new if "lab" in metadata else old > new
    # An old solution may have been pasted over all the cells of a new notebook.
    return version == 1 or (version == VERSION and old > 0 and new == 0)


def names_in(sources: Iterable[str]) -> set[str]:
    """Return the names in a notebook's code cells that tell its version."""
    code = "\n".join(sources)
    return {*class_names(code), *([_OPEN_LAB] if f"{_OPEN_LAB}(" in code else [])}


def class_names(source: str) -> list[str]:
    """Return the classes that a cell defines, even if it has a syntax error."""
    return _CLASS.findall(source)
