"""Durability for lab 16, checked on the disk events, so that no power loss has to expose it."""

from __future__ import annotations

from typing import Any

from dsviz.check.timeline import Step, with_last_save
from dsviz.check.verdict import Verdict
from dsviz.concepts.consumer_groups.lab._history import ours
from dsviz.trace import Trace

SAVED = "state is saved before it is announced"


def saves_before_announcing(trace: Trace) -> Verdict:
    """Check that a synced write precedes each new generation and each acknowledged new offset.

    One write can reserve many generations, and a trace does not show how many. So any save since
    the last start counts, and `_power_after_changes` exposes a reservation that has run out.
    """
    started = 0.0
    generation, changed = 0, 0.0  # the newest one, and when it was announced
    commits: dict[int, Step] = {}  # by message id
    arrived: dict[tuple[Any, Any], float] = {}  # by partition and offset
    kept: dict[Any, int] = {}  # by partition
    for step, saved in with_last_save(trace) if ours(trace) else ():
        if step.node != "coord":
            continue
        if step.what == "start":
            started = step.time
        elif step.receives("commit"):
            commits[step.data.id] = step
            arrived.setdefault((step.data.partition, step.data.offset), step.time)
        elif step.sends("assign") and step.data.generation > generation:
            generation = step.data.generation
            if saved < min(changed, started):
                did = f"announced generation {generation}"
                return step.violates(SAVED, did, "before that generation was on its disk")
            changed = step.time
        elif step.sends("committed") and step.data.status == "ok" and step.data.re in commits:
            commit = commits[step.data.re].data
            partition, offset = commit.partition, commit.offset
            if offset > kept.get(partition, 0):
                kept[partition] = offset
                if saved < arrived[partition, offset]:
                    did = f"acknowledged offset {offset} of p{partition}"
                    return step.violates(SAVED, did, "before that offset was on its disk")
    return Verdict(SAVED, "ok", "Every generation and offset was saved first.")
