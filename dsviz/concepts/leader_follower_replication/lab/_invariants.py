"""The invariants of lab 08, checked on messages and disks, so that any design can be judged.

They catch a bug where it happens. A client would notice it only after further leader changes.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import Saved, Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.grading._checking.required_parts import relies_on
from dsviz.trace import Message, Trace

MATCHING = "a follower acknowledges only matching entries"
SAVED = "entries are saved before they are announced"
REPLICATED = "ok waits for a follower"
REPLACED = "ok is only for entries that are still in the log"
KEPT = "only conflicting entries are removed"
CURRENT = "older epochs are ignored"


def replicates_safely(trace: Trace) -> Verdict:
    """Check every `entries`, `ack` and `ok`, and every change in the length of a log."""
    return _first_violation(trace, _Cluster())


def followers_are_truthful(trace: Trace) -> Verdict:
    """Leave out `ok` and epochs, for the steps in which replication is still asynchronous."""
    return _first_violation(trace, _Cluster(waits=False, fences=False))


@relies_on("faults")
def replicates_without_fencing(trace: Trace) -> Verdict:
    """Leave out epochs, for the steps in which a follower still accepts any leader."""
    return _first_violation(trace, _Cluster(fences=False))


def _first_violation(trace: Trace, cluster: _Cluster) -> Verdict:
    for step in timeline(trace):
        verdict = cluster.follow(step)
        if verdict is not None:
            return verdict
    return Verdict(MATCHING, "ok", "Every acknowledgment was true, and stayed true.")


def _entries(msg: Message) -> dict[int, Any]:
    """Return the entries of a message by their index in the log."""
    start, entries = field(msg, "after", int), field(msg, "entries", tuple | list)
    pairs = enumerate(entries or (), start) if start is not None else ()
    return {place: one for place, one in pairs if isinstance(one, tuple | list) and len(one) > 1}


def _length(shown: dict[str, Any]) -> int:
    return int(shown.get("lsn", 0))


class _Cluster:
    """What the messages so far prove about each server."""

    def __init__(self, waits: bool = True, fences: bool = True) -> None:
        self.waits = waits  # whether `ok` has to wait for a follower
        self.fences = fences  # whether a follower has to ignore older epochs
        self.saved = Saved()
        self.delivered: dict[int, Message] = {}
        self.handling: dict[int, Message] = {}  # by handler
        self.logs: dict[int, dict[int, Any]] = defaultdict(dict)  # by epoch: place -> entry's epoch
        self.places: dict[Any, tuple[int, int]] = {}  # by value: its place and epoch
        self.made: dict[tuple[int, Any], str] = {}  # by (place, epoch): the leader that made it
        self.received: dict[str, set[tuple[int, Any]]] = defaultdict(set)  # (place, epoch)
        self.epochs: dict[str, int] = defaultdict(int)  # the newest that each has answered in
        self.shown: dict[str, dict[str, Any]] = defaultdict(dict)
        # By follower: the newest epoch of `entries`, and the length acknowledged in it.
        self.promised: dict[str, tuple[int, int]] = defaultdict(lambda: (0, 0))
        self.acks: dict[int, int] = {}  # by message: the epoch of the `entries` that it answers
        self.confirmed: dict[str, set[tuple[int, Any]]] = defaultdict(set)  # by leader

    def follow(self, step: Step) -> Verdict | None:
        """Take a step into account, and return the verdict if it violates an invariant."""
        self.saved.follow(step)
        if step.what == "deliver":
            self._receive(step, step.data)
        elif step.what == "state":
            return self._shows(step)
        elif step.what == "send":
            msg = step.data
            if msg.kind == "log_end":
                self.epochs[msg.src] = max(self.epochs[msg.src], msg.epoch)
            check = {"entries": self._send, "ack": self._ack, "ok": self._ok}.get(msg.kind)
            return check(step, msg) if check else None
        return None

    def _receive(self, step: Step, msg: Message) -> None:
        self.delivered[msg.id] = self.handling[step.event] = msg
        if msg.kind == "write":
            self.saved.learn(msg.dst, [msg.value])
        elif msg.kind == "entries":
            entries = [(place, entry[0]) for place, entry in _entries(msg).items()]
            self.received[msg.dst].update(entries)
            self.saved.learn(msg.dst, entries)
            if (field(msg, "epoch", int) or 0) > self.promised[msg.dst][0]:
                self.promised[msg.dst] = msg.epoch, 0  # a newer leader may have other entries
        elif msg.id in self.acks:
            log = self.logs[self.acks[msg.id]]
            self.confirmed[msg.dst].update(one for one in log.items() if one[0] < msg.lsn)

    def _send(self, step: Step, msg: Message) -> Verdict | None:
        epoch, start = field(msg, "epoch", int), field(msg, "after", int)
        if start and field(msg, "prev_epoch", int) is not None:
            self.logs[epoch][start - 1] = msg.prev_epoch
        for place, (its, value, *_) in _entries(msg).items():
            self.logs[epoch][place] = its
            if isinstance(value, str) and value not in self.places:
                self.places[value] = place, its
                self.made[place, its] = msg.src
                if not self.saved.has(msg.src, value):
                    said = f"{msg.src} sent {value} to {msg.dst} at {step.time:,.0f} ms, before it "
                    return step.violation(SAVED, f"{said}had saved that entry itself")
        return None

    def _ack(self, step: Step, msg: Message) -> Verdict | None:
        server, upto = msg.src, field(msg, "lsn", int)
        epoch = field(self.delivered.get(msg.re, msg), "epoch", int)
        if upto is None or epoch is None:
            return None
        said = f"{server} confirmed LSN {upto} to {msg.dst} in epoch {epoch} at "
        said += f"{step.time:,.0f} ms"
        newest = max(self.epochs[server], self.shown[server].get("epoch", 0))
        if epoch < newest and self.fences:
            return step.violation(CURRENT, f"{said}, although it already knew of epoch {newest}")
        log = self.logs[epoch]
        if upto > max(log, default=-1) + 1:
            return step.violation(MATCHING, f"{said}, more than that leader had told it of")
        for entry in log.items():
            if entry[0] >= upto or self.saved.has(server, entry) or self.made.get(entry) == server:
                continue
            if entry in self.received[server]:
                said += f", without saving the entry at LSN {entry[0] + 1}"
                return step.violation(SAVED, said)
            said += f", but it never received the leader's entry at LSN {entry[0] + 1}"
            return step.violation(MATCHING, said)
        self.acks[msg.id] = self.epochs[server] = epoch
        self.promised[server] = max(self.promised[server], (epoch, upto))
        return None

    def _ok(self, step: Step, msg: Message) -> Verdict | None:
        request = self.delivered.get(msg.re)
        if request is None or request.kind != "write" or not self.waits:
            return None
        entry = self.places.get(request.value)
        if self._is_confirmed(entry, msg.src):
            return None
        said = f"{msg.src} acknowledged write {request.value} at {step.time:,.0f} ms"
        cause = self.handling.get(step.event)
        epoch = self.acks.get(cause.id) if cause else None
        if entry and epoch is not None and epoch < entry[1]:
            said += f" in epoch {entry[1]}, because of a follower's reply from epoch {epoch}"
            return step.violation(CURRENT, said)
        if entry and epoch and self.logs[epoch].get(entry[0], entry[1]) != entry[1]:
            said += f" in epoch {epoch}, although it had stored that write in epoch {entry[1]}"
            return step.violation(REPLACED, f"{said}, and another entry has replaced it since")
        return step.violation(REPLICATED, f"{said}, before any follower had confirmed it")

    def _is_confirmed(self, entry: tuple[int, int] | None, leader: str) -> bool:
        """An ack also covers what preceded a confirmed entry when it was made, if not resent."""
        if entry in self.confirmed[leader]:
            return True
        covered = set(self.confirmed[leader])
        for epoch in sorted(filter(None, self.logs), reverse=True):
            last = max((place for place, its in covered if its == epoch), default=0)
            covered.update(one for one in self.logs[epoch].items() if one[0] < last)
        return entry in covered

    def _shows(self, step: Step) -> Verdict | None:
        server, shown = step.node, self.shown[step.node]
        before = _length(shown)
        shown.update({name: value for name, value in step.data.items() if isinstance(value, int)})
        length, promised = _length(shown), self.promised[server][1]
        if length >= min(before, promised):
            return None
        said = f"the log of {server} shrank to {length} entries at {step.time:,.0f} ms, after it "
        said += f"had acknowledged {promised}, and no newer leader had sent it others"
        return step.violation(KEPT, said)
