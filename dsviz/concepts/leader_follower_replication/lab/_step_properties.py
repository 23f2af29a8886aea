"""The properties that only the steps of lab 08 check, so that a mistake fails its own step.

One graded situation also uses `confirmed_entries_match`.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import Saved, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.leader_follower_replication.lab._invariants import CURRENT, MATCHING, SAVED
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit.promises import broken
from dsviz.trace import Message, Trace
from dsviz.trace._history import Operation

APPENDED = "writes are appended"
DESCRIBED = "messages describe the leader's log"
EXACT = "an ack covers exactly its message"
ONLY_NEW = "confirmed entries are not sent again"
ONCE = "a write is acknowledged once"
ANSWERED = "writes are acknowledged"
ACCEPTED = "accepted writes are acknowledged"
CAUGHT_UP = "followers catch up"
ONE_LEADER = "one leader in each epoch"
SAVED_AT_ONCE = "a new epoch is saved at once"


def _plain(entries: Any) -> Any:
    """Return entries as a list of tuples, and anything else as it is."""
    if not isinstance(entries, tuple | list):
        return entries
    return [tuple(one) if isinstance(one, list) else one for one in entries]


def _operations(trace: Trace, kind: str) -> list[Operation]:
    return [op for op in trace.history() if op.f == kind]


def _final_logs(trace: Trace) -> dict[str, Operation]:
    return {str(op.key): op for op in _operations(trace, "get_log") if op.status == "ok"}


def writes_are_appended(trace: Trace) -> Verdict:
    """Check the log of the only leader, a, and the LSNs that it acknowledged."""
    writes, final = _operations(trace, "write"), _final_logs(trace).get("a")
    expected = [(1, op.value) for op in writes]
    if final is not None and _plain(final.result) != expected:
        said = f"the log of a should be {expected} at the end, but it is {_plain(final.result)}"
        return broken(APPENDED, trace, said, final)
    for lsn, op in enumerate(writes, 1):
        if op.status == "ok" and op.result not in (None, lsn):
            said = f"a acknowledged {op.value} with LSN {op.result}, but its LSN is {lsn}"
            return broken(APPENDED, trace, said, op)
    return Verdict(APPENDED, "ok", "The leader appended every write.")


def saved_before_ok(trace: Trace) -> Verdict:
    """Check that the leader has saved a write when it acknowledges it."""
    saved, values = Saved(), {}
    for step in timeline(trace):
        saved.follow(step)
        if step.receives("write"):
            values[step.data.id] = step.data.value
            saved.learn(step.node, [step.data.value])
        elif step.sends("ok") and step.data.re in values:
            value = values[step.data.re]
            if not saved.has(step.node, value):
                return step.violates(SAVED, f"acknowledged {value}", "before it had saved it")
    return Verdict(SAVED, "ok", "Every write was saved before it was acknowledged.")


def messages_describe_the_log(trace: Trace) -> Verdict:
    """Check each `entries` of the only leader, and that every write is sent to both followers."""
    log: list[tuple[int, Any]] = []
    reached: dict[str, int] = defaultdict(int)
    for step in timeline(trace):
        if step.receives("write"):
            log.append((1, step.data.value))
        elif step.sends("entries"):
            after, to = step.field("after"), step.data.dst
            did = f"sent “entries” to {to} with after={after!r}"
            if not isinstance(after, int) or not 0 <= after <= len(log):
                return step.violates(DESCRIBED, did, f"but its own LSN is {len(log)}")
            expected = {"epoch": 1, "prev_epoch": min(after, 1), "entries": log[after:]}
            for name, right in expected.items():
                if (found := _plain(step.field(name))) != right:
                    given = "missing" if found is None else repr(found)
                    return step.violates(DESCRIBED, did, f"but {name} is {given}, not {right}")
            if after > reached[to]:
                return step.violates(DESCRIBED, did, f"but it had never sent LSN {after} to {to}")
            reached[to] = len(log)
    for follower in ("b", "c"):
        if reached[follower] < len(log):
            said = f"a never sent {log[reached[follower]][1]} to {follower}"
            return broken(ANSWERED, trace, said)
    return Verdict(DESCRIBED, "ok", "Every message described the leader's log.")


def sends_when_idle(trace: Trace) -> Verdict:
    """Check that the only leader also sends `entries` while its log is still empty."""
    for step in timeline(trace):
        if step.sends("entries"):
            break
        if step.receives("write"):
            but = "but had sent no “entries” until then. Send one even if there is nothing new"
            return step.violates(DESCRIBED, "received its first write", but)
    return Verdict(DESCRIBED, "ok", "The leader sent a message even when nothing was new.")


def acks_are_exact(trace: Trace) -> Verdict:
    """Check that each `ack` has the epoch and the last LSN of the message that it answers."""
    handling: dict[int, Message] = {}
    for step in timeline(trace):
        if step.receives("entries"):
            handling[step.event] = step.data
        elif step.sends("ack") and (msg := handling.get(step.event)) is not None:
            last = (field(msg, "after", int) or 0) + len(field(msg, "entries") or ())
            for name, right in (("lsn", last), ("epoch", field(msg, "epoch"))):
                if step.field(name) != right:
                    did = f"sent “ack” with {name}={step.field(name)!r}"
                    return step.violates(EXACT, did, f"but its message calls for {name}={right}")
    return Verdict(EXACT, "ok", "Every ack covered exactly its message.")


def sends_only_what_is_missing(trace: Trace) -> Verdict:
    """Check that the only leader continues from the highest LSN that a follower has confirmed."""
    confirmed: dict[str, int] = defaultdict(int)
    for step in timeline(trace):
        if step.receives("ack"):
            confirmed[step.data.src] = max(confirmed[step.data.src], step.field("lsn") or 0)
        elif step.sends("entries") and step.field("after") != confirmed[step.data.dst]:
            to = step.data.dst
            did = f"sent {to} the entries after LSN {step.field('after')}"
            return step.violates(ONLY_NEW, did, f"although {to} had confirmed LSN {confirmed[to]}")
    return Verdict(ONLY_NEW, "ok", "The leader sent only what was not confirmed yet.")


def acknowledged_once(trace: Trace) -> Verdict:
    """Check that no write gets a second `ok`."""
    values, answered = {}, set()
    for step in timeline(trace):
        if step.receives("write"):
            values[step.data.id] = step.data.value
        elif step.sends("ok") and step.data.re in values:
            if step.data.re in answered:
                return step.violates(ONCE, f"acknowledged {values[step.data.re]}", "a second time")
            answered.add(step.data.re)
    return Verdict(ONCE, "ok", "No write was acknowledged twice.")


def _acknowledged(trace: Trace, writes: list[Operation], name: str = ANSWERED) -> Verdict:
    for op in writes:
        if op.status != "ok":
            said = f"write {op.value}, sent at {op.call_ms:,.0f} ms, was never acknowledged"
            return broken(name, trace, said, op)
    return Verdict(name, "ok", "The leader acknowledges writes.")


def every_write_is_acknowledged(trace: Trace) -> Verdict:
    """Check all the writes of a run with only one leader."""
    return _acknowledged(trace, _operations(trace, "write"))


def accepted_writes_are_acknowledged(trace: Trace) -> Verdict:
    """Check a run with one leader. During faults, it may shed writes before appending them."""
    steps, writes = timeline(trace), _operations(trace, "write")
    if any(step.what == "crash" or step.sends("get_log_end") for step in steps):
        writes = []
    elif trace.faults:
        # Searching the text works for entries of any shape, including malformed ones.
        sent = repr([step.field("entries") for step in steps if step.sends("entries")])
        writes = [op for op in writes if repr(op.value) in sent]
    return _acknowledged(trace, writes, ACCEPTED)


@relies_on("write")
def last_write_is_acknowledged(trace: Trace) -> Verdict:
    """Check the write that a step's run sends after its last failover."""
    return _acknowledged(trace, _operations(trace, "write")[-1:])


def followers_catch_up(trace: Trace) -> Verdict:
    """Check that every running server ends with the log of the last leader."""
    leads = [step.data.leader for step in timeline(trace) if step.sends("lead")]
    logs = _final_logs(trace)
    if leads and leads[-1] in logs:
        right = _plain(logs[leads[-1]].result)
        for server, op in logs.items():
            if _plain(op.result) != right:
                said = f"{server} ends with the log {_plain(op.result)}, but the leader, "
                return broken(CAUGHT_UP, trace, f"{said}{leads[-1]}, has {right}", op)
    return Verdict(CAUGHT_UP, "ok", "Every running server has the leader's log.")


def confirmed_entries_match(trace: Trace) -> Verdict:
    """Check the final logs against what the followers confirmed to the last leader."""
    steps = timeline(trace)
    logs = {n: op for n, op in _final_logs(trace).items() if isinstance(op.result, tuple | list)}
    leads = [step.data for step in steps if step.sends("lead")]
    if leads and leads[-1].leader in logs:
        leader, epoch = leads[-1].leader, leads[-1].epoch
        for step in steps:
            op = logs.get(step.node)
            if not (op and step.sends("ack") and step.field("epoch") == epoch):
                continue
            lsn = field(step.data, "lsn", int)
            if lsn is None or step.time >= (op.call_ms or 0.0):
                continue
            own, right = _plain(op.result)[:lsn], _plain(logs[leader].result)[:lsn]
            if own != right:
                said = f"but its log starts with {own}, and that of {leader} with {right}"
                return step.violates(MATCHING, f"confirmed LSN {lsn} to {leader}", said)
    return Verdict(MATCHING, "ok", "Every follower has the entries that it confirmed.")


def one_leader_per_epoch(trace: Trace) -> Verdict:
    """Check that only the server that the controller chose for an epoch sends entries in it."""
    leaders: dict[int, str] = {}
    for step in timeline(trace):
        if step.sends("lead"):
            leaders[step.data.epoch] = step.data.leader
        elif step.sends("entries") and leaders.get(epoch := step.field("epoch")) != step.node:
            did = f"sent entries in epoch {epoch}"
            return step.violates(ONE_LEADER, did, "although it is not the leader of that epoch")
    return Verdict(ONE_LEADER, "ok", "Only the leader of an epoch sent entries in it.")


def followers_reply(trace: Trace) -> Verdict:
    """Check that a follower answers every `entries` with an `ack`, in a run with one leader."""
    steps = timeline(trace)
    answered = {step.event for step in steps if step.sends("ack")}
    for step in steps:
        in_time = step.time < trace.duration - 5  # otherwise its sync may outlast the run
        if step.receives("entries") and in_time and step.event not in answered:
            return step.violates(EXACT, "received “entries”", "but sent no “ack”")
    return Verdict(EXACT, "ok", "Every message got its ack.")


def none_is_skipped(trace: Trace) -> Verdict:
    """Check that an `ack` releases all the writes that it covers, in a run with one leader."""
    if any(step.sends("get_log_end") for step in timeline(trace)):
        return last_write_is_acknowledged(trace)
    return every_write_is_acknowledged(trace)


def new_epochs_are_saved(trace: Trace) -> Verdict:
    """Check that a follower saves an epoch that it adopts, even if it rejects the entries."""
    steps = timeline(trace)
    wrote = {step.event for step in steps if step.what == "write"}
    handled = {step.event for step in steps if step.receives("entries")}
    for step in steps:
        if step.what == "state" and "epoch" in step.data and step.event in handled - wrote:
            did = f"adopted epoch {step.data['epoch']}"
            return step.violates(SAVED_AT_ONCE, did, "without saving")
    return Verdict(SAVED_AT_ONCE, "ok", "Every new epoch was saved.")


def replies_in_saved_epochs(trace: Trace) -> Verdict:
    """Check that a follower has saved an adopted epoch when it replies, as with group commit."""
    steps = timeline(trace)
    adopted = {step.event for step in steps if step.what == "state" and "epoch" in step.data}
    unsaved: dict[str, int] = {}
    for step in steps:
        if step.receives("entries") and step.event in adopted:
            unsaved[step.node] = step.field("epoch")
        elif step.what == "write":
            unsaved.pop(step.node, None)
        elif step.sends("ack", "reject") and (step.node, step.field("epoch")) in unsaved.items():
            did = f"replied in epoch {unsaved[step.node]}"
            return step.violates(CURRENT, did, "without saving that epoch")
    return Verdict(CURRENT, "ok", "Every new epoch was saved.")
