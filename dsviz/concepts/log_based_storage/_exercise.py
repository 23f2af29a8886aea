"""The goal of the exercise: the order in which a flush or a compaction takes effect."""

from __future__ import annotations

from typing import Any

from dsviz.check._goals import extra_test, require, run, showing
from dsviz.concepts.log_based_storage import demos
from dsviz.errors import listed
from dsviz.sim.faults import Crash, PowerLoss, Restart
from dsviz.sim.node import Node


def goal(tree: Node) -> str:
    """No moment of failure loses data, and the obsolete files are deleted."""
    watched = showing(type(tree), "obsolete", obsolete=property(_obsolete))
    calm = run(demos.two_flushes(watched(**vars(tree))))
    scenario = demos.two_flushes(tree)
    # Only the disk's state matters, so it is enough to fail just before and after each change.
    changes = {round(event.time) for event in calm.select(("write", "synced"))}
    for at in sorted({time + shift for time in changes if time > 45 for shift in (-0.5, 0.5)}):
        for what, fault in (("crashes", Crash("s", at)), ("loses power", PowerLoss(("s",), at))):
            with extra_test(f"the database {what} at {at:g} ms"):
                run(scenario.branch(fault, Restart("s", at + 5)))
    left = calm.shown("s", "obsolete")[-1][1]
    require(not left, f"These obsolete files are never deleted: {listed(left)}.")
    return "No crash or power loss loses data, and the obsolete files are deleted."


def _obsolete(tree: Any) -> list[str]:
    """Name what is on the disk, and no longer needed."""
    live = {table.name for table in tree.l0 + tree.l1}
    names = (f"#{number}" for number in range(1, tree.last_number + 1))
    left = [f"SSTable {name}" for name in names if name not in live and tree.disk.read(name)]
    has_old_log = len(tree.disk.read("wal", default=())) > tree.memtable_limit
    return [*left, "the old WAL"] if has_old_log else left
