"""Invariants for lab 17, checked on messages and disk events, so that any design can be judged."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from math import inf
from typing import Any

from dsviz.check.timeline import Step, with_last_save
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

LOGS = ("o1", "o2")
STAND_IN = "stand-in coordinator"  # its role in a trace
TOLD_WITHIN = 300  # ms

ONE_OPEN = "one transaction is open at a time"
FINAL = "a decision never changes"
DECISION_SAVED = "the coordinator saves before it announces"
ENDED = "a commit waits for both partitions"
TOLD = "both partitions receive every decision"
LOG_SAVED = "a partition saves before it answers"
FENCED = "a partition fences exactly the aborted epochs"
VISIBLE = "readers see exactly the committed results"


@dataclass
class Coordinator:
    """What the coordinator has received and announced so far. Keys are epochs unless noted."""

    begins: dict[int, float] = field(default_factory=dict)  # by message id: when it arrived
    begun: dict[Any, Step] = field(default_factory=dict)
    ends: dict[Any, float] = field(default_factory=dict)
    decisions: dict[Any, tuple[bool, Step]] = field(default_factory=dict)
    marked: set[tuple[Any, str]] = field(default_factory=set)  # (epoch, log)

    def follow(self, step: Step, saved: float) -> Verdict | None:
        """Note one of its sends or deliveries, and return the violation that it is, if any."""
        epoch = step.field("epoch")
        if step.receives("begin"):
            self.begins.setdefault(step.data.id, step.time)
        elif step.receives("end_txn"):
            self.ends.setdefault(epoch, step.time)
        elif step.receives("marked"):
            self.marked.add((epoch, step.data.src))
        elif step.sends("begun"):
            return self._opens(step, epoch, saved)
        elif step.sends("marker", "fenced", "ended"):
            return self._announces(step, epoch, saved)
        return None

    def _opens(self, step: Step, epoch: Any, saved: float) -> Verdict | None:
        first, did = self.begun.setdefault(epoch, step), f"gave epoch {epoch} to {step.data.dst}"
        if first.data.dst != step.data.dst:
            return step.violates(ONE_OPEN, did, f"although {first.data.dst} already had it")
        if first is step and saved < self.begins.get(step.data.re, 0.0):
            return step.violates(DECISION_SAVED, did, "before that epoch was on its disk")
        return None

    def _announces(self, step: Step, epoch: Any, saved: float) -> Verdict | None:
        commit = bool(step.field("commit")) if step.sends("marker") else step.sends("ended")
        did = f"told {step.data.dst} that epoch {epoch} is {'committed' if commit else 'aborted'}"
        decided, first = self.decisions.setdefault(epoch, (commit, step))
        if decided != commit:
            return step.violates(FINAL, did, f"but said the opposite at {first.time:,.0f} ms")
        if first is step:
            opened = self.begun[epoch].time if epoch in self.begun else 0.0
            ended = self.ends.get(epoch, inf)
            if commit and ended == inf:
                return step.violates(ONE_OPEN, did, "although its worker had not sent “end_txn”")
            if commit and any(opened < other.time < ended for other in self.begun.values()):
                return step.violates(
                    ONE_OPEN, did, "although another one began before its “end_txn”"
                )
            if saved < (ended if commit else opened):
                return step.violates(DECISION_SAVED, did, "before that decision was on its disk")
        missing = [log for log in LOGS if (epoch, log) not in self.marked]
        if step.sends("ended") and missing:
            return step.violates(ENDED, did, f"before {missing[0]} had said “marked”")
        return None


@dataclass
class Log:
    """What one log has received and confirmed so far, by epoch."""

    writes: dict[Any, Step] = field(default_factory=dict)
    marks: dict[Any, Step] = field(default_factory=dict)
    written: dict[Any, float] = field(default_factory=dict)
    marked: dict[Any, float] = field(default_factory=dict)

    def follow(self, step: Step, saved: float) -> Verdict | None:
        """Note one of its sends or deliveries, and return the violation that it is, if any."""
        epoch = step.field("epoch")
        if step.receives("write", "marker"):
            (self.writes if step.receives("write") else self.marks).setdefault(epoch, step)
        elif step.sends("written", "marked", "fenced"):
            return self._answers(step, epoch, saved)
        elif step.sends("ok") and isinstance(step.field("value"), tuple | list):
            return self._shows(step, step.data.value)
        return None

    def _is(self, epoch: Any, commit: bool) -> bool:
        return epoch in self.marks and bool(self.marks[epoch].field("commit")) == commit

    def _answers(self, step: Step, epoch: Any, saved: float) -> Verdict | None:
        did = f"answered “{step.data.kind}” for epoch {epoch}"
        if step.sends("fenced"):
            wrong = not self._is(epoch, False)
            return step.violates(FENCED, did, "but knew of no abort") if wrong else None
        asked, told = (self.writes, self.written)
        if step.sends("marked"):
            asked, told = (self.marks, self.marked)
        elif self._is(epoch, False) and self.marked.get(epoch, inf) < step.time:
            return step.violates(FENCED, did, "after it had marked that epoch as aborted")
        if epoch in asked and saved < asked[epoch].time:
            return step.violates(LOG_SAVED, did, "before that was on its disk")
        told.setdefault(epoch, step.time)
        return None

    def _shows(self, step: Step, values: Any) -> Verdict | None:
        committed = {e: one.data.value for e, one in self.writes.items() if self._is(e, True)}
        for value in values:
            if value not in committed.values():
                return step.violates(VISIBLE, f"showed {value}", "but knew of no commit for it")
            if values.count(value) > 1:
                return step.violates(VISIBLE, f"showed {value} twice", "in one answer")
        ordered = [value for _, value in sorted(committed.items()) if value in values]
        if ordered != list(values):
            return step.violates(VISIBLE, f"showed {list(values)}", f"but the order is {ordered}")
        undecided = [epoch for epoch in self.written if epoch not in self.marks]
        unsaved = [epoch for epoch in self.writes if self.marked.get(epoch, inf) >= step.time]
        for epoch, value in committed.items():
            arrived = self.writes[epoch].time
            ahead = [other for other in undecided if self.written[other] < arrived]
            if value in values and ahead:
                but = f"although the result of epoch {ahead[0]} before it was undecided"
                return step.violates(VISIBLE, f"showed {value}", but)
            if value not in values and all(other > epoch for other in unsaved):
                but = "although it had marked that result and all earlier ones"
                return step.violates(VISIBLE, f"did not show {value}", but)
        return None


def follows_the_protocol(trace: Trace, ignored: Collection[str] = ()) -> Verdict:
    """Check each message of the logs and, unless it is a stand-in, of the coordinator.

    `ignored` names the invariants that a step has not introduced yet.
    """
    ctl, coordinator = Coordinator(), trace.nodes["ctl"] != STAND_IN
    logs: dict[str, Log] = defaultdict(Log)
    for step, saved in with_last_save(trace):
        if step.what not in ("send", "deliver"):
            continue
        found = None
        if step.node in LOGS:
            found = logs[step.node].follow(step, saved)
        elif step.node == "ctl" and coordinator:
            found = ctl.follow(step, saved)
        if found is not None and found.check not in ignored:
            return found
    for epoch, (_, step) in ctl.decisions.items():
        missing = [log for log in LOGS if epoch not in logs[log].marks]
        if missing and step.time + TOLD_WITHIN < trace.duration:
            return step.violates(TOLD, f"decided epoch {epoch}", f"but {missing[0]} never got it")
    return Verdict("follows the protocol", "ok", "Every message followed the rules.")
