"""Invariants for lab 14, checked on the messages alone, so that any design can be judged.

They catch a missing barrier even when no key happens to be reordered by it.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

LOGS = {1: 3, 2: 4, 3: 5}  # the number of partitions in each version
ONCE = "each barrier is sent once"
MARKED = "barriers separate the versions"
WAITS = "a record waits for its barriers"


def marks_before_new_records(trace: Trace) -> Verdict:
    """Check that every partition of the last record's version gets a mark before a newer record."""
    used = 1
    marked: dict[Any, set[str]] = defaultdict(set)  # by version
    sent = [
        step for step in timeline(trace) if step.node == "p" and step.sends("barrier", "produce")
    ]
    for step in sent:
        version = step.field("version")
        if step.sends("barrier"):
            marked[version].add(step.data.dst)
        elif version in LOGS and version > used:
            missing = [f"t{log}" for log in range(LOGS[used]) if f"t{log}" not in marked[version]]
            if missing:
                but = f"before it had sent that version's barrier to {', '.join(missing)}"
                return step.violates(MARKED, f"sent a record of version {version}", but)
            used = version
    for step in (step for step in sent if step.sends("barrier")):
        version, total = step.field("version"), step.field("total")
        if total != len(marked[version]):
            did = f"sent a barrier for version {version} with total={total}"
            return step.violates(MARKED, did, f"but {len(marked[version])} partitions got one")
    return Verdict(MARKED, "ok", "Every new version began with its barriers.")


def waits_for_barriers(trace: Trace) -> Verdict:
    """Check that the consumer has received all marks of a version before it processes a record."""
    versions: dict[tuple[Any, Any], Any] = {}  # by record
    marked: dict[Any, set[str]] = defaultdict(set)  # by version: partitions
    read: dict[Any, set[str]] = defaultdict(set)
    for step in timeline(trace):
        if step.sends("barrier"):
            marked[step.field("version")].add(step.data.dst)
        elif step.receives("entry") and step.data.what == "mark":
            read[step.data.version].add(step.data.src)
        elif step.receives("entry"):
            versions[step.data.key, step.data.seq] = step.data.version
        elif step.sends("apply"):
            key, seq = step.field("key"), step.field("seq")
            version = versions.get((key, seq))
            if missing := sorted(marked[version] - read[version]):
                but = (
                    f"before it had read the barrier for version {version} in {', '.join(missing)}"
                )
                return step.violates(WAITS, f"processed record {seq} of {key}", but)
    return Verdict(WAITS, "ok", "Every record waited for its barriers.")
