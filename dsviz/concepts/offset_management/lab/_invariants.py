"""Invariants for lab 15, checked on the messages alone, so that any design can be judged."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from dsviz.check.timeline import Step, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

CONSUMERS, WORKERS = ("c1", "c2"), 4
REPORTED_WITHIN = 70  # ms

LIMITED = "at most four records are in progress"
ONCE = "no record is processed twice without need"
HANDOVER = "a handover is clean"
REPORTED = "a missing offset is reported"


@dataclass
class Consumer:
    """What one consumer has heard and done since it last started.

    Rule 1 is not checked across restarts, because released notebooks did not say how to recognize
    an `assigned` from before one. A consumer may accept or ignore such a message.
    """

    epoch: int = 0
    revoked: set[Any] = field(default_factory=set)  # epochs
    released: set[Any] = field(default_factory=set)
    begun: set[tuple[Any, Any]] = field(default_factory=set)  # (epoch, offset)
    running: set[tuple[Any, Any]] = field(default_factory=set)
    lost: set[Any] = field(default_factory=set)  # `first` of each assignment without an offset
    unreported: Step | None = None
    started: Any = None  # as its polls say

    def follow(self, step: Step) -> Verdict | None:
        """Note one of its steps, and return the violation that it is, if any."""
        msg = step.data
        if self.unreported and step.time > self.unreported.time + REPORTED_WITHIN:
            did = "was assigned the partition without an offset"
            return self.unreported.violates(REPORTED, did, "and did not send “reset”")
        if step.receives("assigned") and msg.epoch > self.epoch:
            self.epoch = msg.epoch
            if msg.offset is None:
                self.lost.add(msg.first)
                self.unreported = step if msg.started == self.started else None
        elif step.sends("poll"):
            self.started = step.field("started")
        elif step.receives("revoke") and msg.epoch == self.epoch:
            self.revoked.add(msg.epoch)
        elif step.receives("done"):
            self.running.discard((msg.epoch, msg.offset))
        elif step.sends("work"):
            return self._begins(step, msg.epoch, msg.offset)
        elif step.sends("released"):
            return self._releases(step, step.field("epoch"), step.field("offset"))
        elif step.sends("reset"):
            return self._resets(step, step.field("offset"))
        return None

    def _begins(self, step: Step, epoch: int, offset: Any) -> Verdict | None:
        did = f"started record {offset}"
        if (epoch, offset) in self.begun:
            return step.violates(ONCE, did, f"for the second time in epoch {epoch}")
        if epoch in self.released:
            return step.violates(HANDOVER, did, f"after it had released epoch {epoch}")
        if sum(its == epoch for its, _ in self.running) >= WORKERS:
            return step.violates(LIMITED, did, f"while all {WORKERS} workers were busy")
        self.begun.add((epoch, offset))
        self.running.add((epoch, offset))
        return None

    def _releases(self, step: Step, epoch: Any, offset: Any) -> Verdict | None:
        if epoch not in self.revoked:
            return step.violates(HANDOVER, f"released epoch {epoch}", "which was not revoked")
        self.released.add(epoch)
        last = max((begun for its, begun in self.begun if its == epoch), default=-1)
        if isinstance(offset, int) and last >= offset:
            did = f"released the partition with offset {offset}"
            return step.violates(ONCE, did, f"although it had started record {last}")
        return None

    def _resets(self, step: Step, offset: Any) -> Verdict | None:
        self.unreported = None
        if offset in self.lost:
            return None
        but = (
            f"but the oldest record is {min(self.lost)}" if self.lost else "but no offset was lost"
        )
        return step.violates(REPORTED, f"reported a reset to {offset}", but)


def follows_the_protocol(trace: Trace) -> Verdict:
    """Check each message of the consumers against what they had heard."""
    consumers: dict[str, Consumer] = {}
    for step in (step for step in timeline(trace) if step.node in CONSUMERS):
        if step.what in ("start", "crash"):
            consumers[step.node] = Consumer()
        elif (found := consumers[step.node].follow(step)) is not None:
            return found
    return Verdict("follows the protocol", "ok", "Every message followed the rules.")
