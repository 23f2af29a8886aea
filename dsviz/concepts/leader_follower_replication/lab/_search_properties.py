"""The parts of rules 1, 2, 6 and 7 of lab 08 that only the search checks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable
from typing import Any

from dsviz.check.timeline import Saved, Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.leader_follower_replication.lab._cluster import SERVERS
from dsviz.concepts.leader_follower_replication.lab._invariants import (
    CURRENT,
    KEPT,
    MATCHING,
    SAVED,
    _entries,
)
from dsviz.concepts.leader_follower_replication.lab._step_properties import DESCRIBED
from dsviz.trace import Message, Trace

ADOPTED_MS = 6  # for adopting and saving an epoch, which a design may do in the background


class _Durable(Saved):
    """Does not count what a node reads back after a crash, until it has synced again."""

    def has(self, node: str, fact: Hashable) -> bool:
        return fact in self._synced[node]

    def forget(self, node: str, facts: set[str]) -> None:
        """Note that the node has overwritten these facts."""
        self._synced[node] -= facts


def entries_are_durable(trace: Trace) -> Verdict:
    """Check that a power loss could not take an entry, every time that it is sent or confirmed."""
    durable = _Durable()
    told: dict[int, dict[int, Any]] = defaultdict(dict)  # by a leader's epoch: index -> epoch
    values: dict[int, dict[Any, str]] = defaultdict(dict)  # by index: epoch -> value
    for step in timeline(trace):
        durable.follow(step)
        if step.what not in ("deliver", "send"):
            continue
        msg, server = step.data, step.node
        if step.receives("write"):
            durable.learn(server, [msg.value])
        elif step.receives("entries"):
            durable.learn(server, [str(entry[1]) for entry in _entries(msg).values()])
        elif step.sends("entries", "ack"):
            log = told[field(msg, "epoch", int)]
            if msg.kind == "entries":
                did, claimed = "sent", _epochs_in(msg)
                log.update(claimed)
                for index, (its, value, *_) in _entries(msg).items():
                    values[index].setdefault(its, str(value))
            else:
                lsn = field(msg, "lsn", int) or 0
                did, claimed = "confirmed", {i: its for i, its in log.items() if i < lsn}
            for index, its in claimed.items():
                if (value := values[index].get(its)) is None:
                    continue
                if not durable.has(server, value):
                    but = "but no sync had completed since it stored that entry"
                    return step.violates(SAVED, f"{did} {value} at LSN {index + 1}", but)
                if len(values[index]) > 1:  # a replaced entry has to be saved again if it returns
                    durable.forget(server, set(values[index].values()) - {value})
    return Verdict(SAVED, "ok", "Every entry was durable when it was sent or confirmed.")


def logs_are_kept(trace: Trace) -> Verdict:
    """Check that a server has what it sent or confirmed, until a leader sends other entries."""
    logs = _Logs()
    for step in timeline(trace):
        if step.node in SERVERS and (verdict := logs.follow(step)) is not None:
            return verdict
    return Verdict(KEPT, "ok", "Every server kept the entries that it had sent or confirmed.")


def _epochs_in(msg: Message) -> dict[int, Any]:
    """Return the epochs that an `entries` message states, by index in the log."""
    after, previous = field(msg, "after", int), field(msg, "prev_epoch", int)
    before = {after - 1: previous} if after and previous is not None else {}
    return before | {index: entry[0] for index, entry in _entries(msg).items()}


class _Logs:
    """What the messages so far prove about each log. An index and an epoch identify an entry."""

    def __init__(self) -> None:
        self.held: dict[str, dict[int, Any]] = defaultdict(dict)  # by server: index -> epoch
        self.told: dict[int, dict[int, Any]] = defaultdict(dict)  # the same by a leader's epoch
        self.values: dict[tuple[int, Any], Any] = {}  # by entry
        self.previous: dict[tuple[int, Any], Any] = {}  # by entry: the epoch of the one before it
        self.requests: dict[int, Message] = {}

    def follow(self, step: Step) -> Verdict | None:
        """Take a server's step into account, and return the verdict if it violates a rule."""
        held = self.held[step.node]
        if step.what == "state":
            lsn = step.data.get("lsn")
            if isinstance(lsn, int) and lsn <= max(held, default=-1):
                return self._lost(step, max(held))
        elif step.what == "deliver":
            self.requests[step.data.id] = step.data
            if step.data.kind == "entries":
                stated = _epochs_in(step.data).items()
                conflict = next((index for index, its in stated if held.get(index) != its), None)
                if conflict is not None:
                    self.held[step.node] = {i: its for i, its in held.items() if i < conflict}
        elif step.sends("entries"):
            return self._send(step)
        elif step.what == "send" and (request := self.requests.get(step.data.re)) is not None:
            if step.data.kind == "ack" and request.kind == "entries":
                lsn, told = field(step.data, "lsn", int), self.told[field(request, "epoch", int)]
                held.update((index, its) for index, its in told.items() if index < (lsn or 0))
            elif request.kind == "get_log":
                return self._inspect(step, field(step.data, "value", tuple | list))
        return None

    def _lost(self, step: Step, index: int) -> Verdict:
        did = f"lacked the entry of epoch {self.held[step.node][index]} at LSN {index + 1}"
        but = "although it had sent or confirmed it, and no leader had sent a different one"
        return step.violates(KEPT, did, but)

    def _send(self, step: Step) -> Verdict | None:
        held, stated = self.held[step.node], _epochs_in(step.data)
        for index, its in stated.items():
            if held.setdefault(index, its) != its:
                did = f"told {step.data.dst} that LSN {index + 1} has epoch {its}"
                return step.violates(DESCRIBED, did, f"but its own entry has epoch {held[index]}")
            if index - 1 in stated:
                self.previous[index, its] = stated[index - 1]
        for index, (its, value, *_) in _entries(step.data).items():
            if (first := self.values.setdefault((index, its), value)) != value:
                did = f"sent {value} as the entry of epoch {its} at LSN {index + 1}"
                return step.violates(DESCRIBED, did, f"but that entry is {first}")
        self.told[field(step.data, "epoch", int)].update(stated)
        return None

    def _inspect(self, step: Step, log: Any) -> Verdict | None:
        if log is None or not all(isinstance(one, tuple | list) and len(one) > 1 for one in log):
            return None  # a design may keep its entries in another form
        for index, its in self.held[step.node].items():
            if not 0 <= index < len(log) or log[index][0] != its:
                return self._lost(step, index)
        for index, (its, value, *_) in enumerate(log):
            did, before = f"had {value} at LSN {index + 1}", log[index - 1][0]
            if (right := self.values.get((index, its), value)) != value:
                return step.violates(MATCHING, did, f"but the leader's entry is {right}")
            if index and self.previous.get((index, its), before) != before:
                return step.violates(MATCHING, did, "after an entry that no leader had before it")
        return None


def epochs_are_kept(trace: Trace) -> Verdict:
    """Check that a server adopts and saves each newer epoch, and acts on no older one."""
    epochs: dict[str, int] = {}  # as each server shows it
    heard: dict[str, dict[int, float]] = defaultdict(dict)  # by server: epoch -> when first
    stale: dict[int, Message] = {}  # by handler
    saved, durable = Saved(), _Durable()
    for step in timeline(trace):
        saved.follow(step)
        durable.follow(step)
        server, due = step.node, step.time - ADOPTED_MS
        if step.what == "crash":
            heard[server] = {epoch: at for epoch, at in heard[server].items() if at < due}
        elif step.what == "deliver" and server in epochs:
            newest = max((epoch for epoch, at in heard[server].items() if at < due), default=0)
            if epochs[server] < newest:
                but = (
                    f"although it had learned of epoch {newest} at {heard[server][newest]:,.0f} ms"
                )
                return step.violates(CURRENT, f"was in epoch {epochs[server]}", but)
            if epochs[server] == newest > 0 and not saved.has(server, newest):
                return step.violates(CURRENT, f"was in epoch {newest}", "but had not saved it")
            if (epoch := field(step.data, "epoch", int)) is None:
                continue
            saved.learn(server, [epoch])
            durable.learn(server, [epoch])
            # An epoch that it read back after a crash is no news to it, but may not be durable.
            own = epochs[server]
            cached = epoch <= own and saved.has(server, own) and not durable.has(server, own)
            if step.data.kind in ("entries", "lead", "get_log_end") and not cached:
                heard[server].setdefault(epoch, step.time)
            if step.data.kind in ("entries", "ack") and epoch < epochs[server]:
                stale[step.event] = step.data
        elif (msg := stale.get(step.event)) is not None:
            changes = step.what == "state" and bool({"lsn", "epoch"} & set(step.data))
            if changes or step.sends("ok"):
                did = f"acted on “{msg.kind}” from epoch {msg.epoch}"
                return step.violates(CURRENT, did, f"although it knew of epoch {epochs[server]}")
        elif step.what == "state" and server in SERVERS and isinstance(step.data.get("epoch"), int):
            epochs[server] = step.data["epoch"]
    return Verdict(CURRENT, "ok", "Every server kept the newest epoch, and ignored older ones.")
