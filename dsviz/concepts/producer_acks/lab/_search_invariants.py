"""The parts of lab 12's rules that only the search checks."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import Step
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_acks.lab import _invariants as invariants
from dsviz.concepts.producer_acks.lab._cluster import WITHIN
from dsviz.concepts.producer_acks.lab._properties import REPEATS_WISH, SETTLED
from dsviz.grading.kit.promises import broken
from dsviz.trace import Trace

SILENT_HEARTBEATS = 12  # 240 ms, where step 7 allows 150. A paused leader sends none.
UNDECIDED_REPORTS = 3  # of the failure detector, where step 8 decides at once


@dataclass
class _Epoch:
    """What the leader of one epoch has learned and done."""

    confirmed: dict[str, set[Any]] = field(default_factory=lambda: defaultdict(set))
    reported: set[Any] = field(default_factory=set)
    proposed: tuple[str, ...] = ()  # the members of all its proposals
    silent: int = 0  # heartbeats since the last proposal


@dataclass
class _Replication(invariants.Replication):
    """Counts a fetch only in its own epoch, and a proposal until the epoch ends."""

    epochs: dict[int, _Epoch] = field(default_factory=lambda: defaultdict(_Epoch))
    sequences: dict[Any, Any] = field(default_factory=dict)  # the value of each record
    copies: Counter[int] = field(default_factory=Counter)  # deliveries, by the id of a `produce`
    handled: dict[int, int] = field(default_factory=dict)  # the id of a `produce`, by event
    appended: dict[int, int] = field(default_factory=dict)  # the event, by the id of a `produce`

    def follow(self, step: Step) -> Verdict | None:
        found = super().follow(step)
        if found is not None or (found := self._answers(step)) is not None:
            return found
        broker = self.brokers[step.node]
        if step.sends("records") and step.data.records:
            log = self.logs[step.data.epoch]
            if len(set(log.values())) < len(log):
                [(value, _)] = Counter(log.values()).most_common(1)
                return step.violates("no record twice", f"had {value}", "in its log twice")
        elif step.sends("heartbeat") and broker.asked:
            epoch = self.epochs[broker.epoch]
            epoch.silent += 1
            if epoch.silent > SILENT_HEARTBEATS:
                did = f"had stopped repeating its proposal {list(broker.asked)}"
                return step.violates(REPEATS_WISH, did, "although it knew of no new epoch")
        return None

    def _answers(self, step: Step) -> Verdict | None:
        """Check what `stored` and `refused` claim, whatever the producer makes of them."""
        msg = step.data
        if step.receives("produce"):
            self.sequences[step.field("sequence")] = step.field("value")
            self.handled[step.event] = msg.id
            self.copies[msg.id] += 1
        elif step.what == "write" and msg == "log" and step.event in self.handled:
            self.appended[self.handled[step.event]] = step.event
        elif step.sends("stored") and isinstance(sequence := step.field("sequence"), int):
            if sequence in self.sequences:
                return self._reports(step, "reported {} as stored", [self.sequences[sequence]])
        elif step.sends("refused") and msg.re in self.appended:
            only_copy = self.copies[msg.re] == 1
            if only_copy and self.appended[msg.re] != step.event:
                did = f"refused an attempt to send {self.values[msg.re]}"
                return step.violates("failed means absent", did, "although it had appended it")
        return None

    def _confirms(self, follower: str, epoch: int, values: list[Any]) -> None:
        self.epochs[epoch].confirmed[follower].update(values)

    def _advance(self, name: str) -> None:
        broker = self.brokers[name]
        epoch = self.epochs[broker.epoch]
        self.confirmed = epoch.confirmed
        if broker.asked:  # the controller may still accept a proposal that was replaced
            broker.asked = epoch.proposed = tuple(dict.fromkeys((*epoch.proposed, *broker.asked)))
        super()._advance(name)

    def _wishes(self, step: Step, broker: invariants.Broker) -> Verdict | None:
        epoch = self.epochs[broker.epoch]
        epoch.silent, self.confirmed = 0, epoch.confirmed
        # A deposed leader cannot know what its successors have committed.
        known = (one.reported for number, one in self.epochs.items() if number <= broker.epoch)
        self.reported = set().union(*known)
        return super()._wishes(step, broker)

    def _reports(self, step: Step, did: str, values: Any) -> Verdict | None:
        self.reported = self.epochs[self.brokers[step.node].epoch].reported
        return super()._reports(step, did, values)


@dataclass
class _Decisions(invariants.Decisions):
    """Also checks the answers to proposals, and what the controller does after a restart."""

    known: tuple[int, set[str] | None] = (0, None)  # an epoch, and who was eligible in it
    #: By epoch: the times of its first proposal, and of the failure detector's later reports.
    reports: dict[int, list[float]] = field(default_factory=dict)
    unsynced: bool = False

    def follow(self, step: Step, saved: float) -> Verdict | None:
        found = self._settles(step)
        if found is None:
            found = self._announces(step)
        if found is None:
            found = super().follow(step, saved)
        if step.sends("role") and step.field("epoch") == (epoch := max(self.lists)):
            if len(self.lists[epoch]) >= invariants.MIN:
                self.safe = set(self.lists[epoch])
            elif self.safe is None and self.known[0] == epoch:
                self.safe = self.known[1]
            self.known = epoch, self.safe
        return found

    def _settles(self, step: Step) -> Verdict | None:
        """Check that a proposal is decided, either way. Until then, it can block every write."""
        epoch = max(self.lists)
        if step.what == "crash":
            self.reports.clear()
        elif step.receives("alive") and epoch in self.reports:
            self.reports[epoch].append(step.time)
        elif step.receives("alter_isr") and step.field("epoch") == epoch:
            isr = tuple(step.field("isr") or ())
            # A pause or a duplicate can deliver several reports at once, so time must pass too.
            since, *reports = self.reports.setdefault(epoch, [step.time])
            overdue = len(reports) >= UNDECIDED_REPORTS and step.time > since + WITHIN
            if overdue and isr != self.lists[epoch]:
                but = f"but had started no new epoch since the first one, at {since:,.0f} ms"
                return step.violates(SETTLED, f"received the proposal {list(isr)} again", but)
        return None

    def _announces(self, step: Step) -> Verdict | None:
        """Check that a new epoch is synced, even if it was read back, and adds nobody unasked."""
        if step.what in ("synced", "undone") or (step.what == "write" and step.data == "state"):
            self.unsynced = step.what == "write"
        if not step.sends("role") or step.field("epoch") in self.lists:
            return None
        isr, cause = list(step.field("isr") or ()), self.received.get(step.event)
        did = f"announced epoch {step.field('epoch')} with the ISR {isr}"
        if self.unsynced:
            return step.violates(invariants.EPOCHS, did, "before that was synced")
        if cause and cause.receives("alter_isr") and self.safe is not None:
            proposed = set(cause.field("isr") or ())
            if added := set(isr) - self.safe - proposed:
                but = f"although {min(added)} was neither proposed nor eligible"
                return step.violates(invariants.ELIGIBLE, did, but)
        return None


def follows_every_epoch(trace: Trace) -> Verdict:
    """Check the protocol epoch by epoch, which shows a mistake before a record is lost."""
    return invariants.followed(trace, _Replication(), _Decisions())


def last_writes_succeed(trace: Trace) -> Verdict:
    """Check the writes of the client `late`, which waits until delayed messages have arrived."""
    name, label = "goes on", "writes succeed after recovery"
    for op in (op for op in trace.history() if op.process == "late"):
        due = (op.call_ms or 0.0) + WITHIN
        if op.status != "ok" or (op.return_ms or 0.0) > due:
            said = f"write {op.value}, sent at {op.call_ms:,.0f} ms, was not acknowledged by "
            said += f"{due:,.0f} ms, although there were no new faults after "
            return broken(name, trace, f"{said}{last_fault(trace):,.0f} ms", op, label=label)
    return Verdict(name, "ok", "Every write after the recovery was acknowledged.", label=label)


def equal_values_survive(trace: Trace) -> Verdict:
    """Check that the last read has a value as often as it was acknowledged."""
    name, label = "acked records survive", "acknowledged writes are durable"
    done = [op for op in trace.history() if op.status == "ok"]
    acknowledged = Counter(op.value for op in done if op.f == "write")
    for read in [op for op in done if op.f == "read"][-1:]:
        for value in acknowledged - Counter(read.result):
            said = f"{acknowledged[value]} records with the value {value} were acknowledged, "
            said += f"but the log has {read.result.count(value)} at the end of the run"
            return broken(name, trace, said, read, label=label)
    return Verdict(name, "ok", "Every acknowledged write is in the log.", label=label)
