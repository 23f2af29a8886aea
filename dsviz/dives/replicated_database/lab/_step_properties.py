"""Properties that only the steps of lab B check, in runs with a few writes.

Some of them read the attributes that the given base class shows in the player.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import Step, steps
from dsviz.grading.kit import promises
from dsviz.trace import Trace

SAVED_BEFORE_OK = "saved before the acknowledgment"
KEEPS_WAL = "a server has the WAL that it announced"
KEEPS_EPOCH = "a server keeps its epoch"
TRUE_VOTE = "a vote describes the voter's WAL"
RIGHT_LSN = "a write is acknowledged with its LSN"
ALL_ANSWERED = "every request is answered"
PROMPT = "a write is acknowledged promptly"
WAL_ANSWERED = "a standby answers the primary"
ELECTED = "a primary has a vote for its epoch"
REMEMBERS_COMMITS = "a known commit needs no wait"

PROMPTLY = 15  # ms for a write without faults: two round trips and a few saves
HANDLER = 5  # ms that a handler may spend on saves before it sends its reply

State = dict[str, Any]


def keeps_what_it_announced(trace: Trace) -> Verdict:
    """Check that a server's epoch and WAL are never older than those in a message that it sent."""
    found = []
    for step, states in _with_states(trace, "wal", "flushed", "request_vote", "vote"):
        msg, body = step.msg, step.msg.body
        epoch, lsn = body.get("epoch", 0), body.get("lsn", len(body.get("records", ())))
        for since, state in states:
            at = max(since, step.time)
            said = f"{msg.src} sent “{msg.kind}” for epoch {epoch}"
            held = (state["wal_epoch"], state["lsn"])
            if state["epoch"] < epoch:
                name = KEEPS_EPOCH
                said += f" at {step.time:,.0f} ms, but at {at:,.0f} ms its own epoch was "
                said += str(state["epoch"])
            elif msg.kind in ("wal", "flushed") and held < (epoch, lsn):
                name = KEEPS_WAL
                said += f" up to LSN {lsn} at {step.time:,.0f} ms, but at {at:,.0f} ms its WAL "
                said += f"had the wal_epoch {held[0]} and ended at LSN {held[1]}"
            else:
                continue
            found.append((at, Verdict(name, "violated", said, at, (step.cause,))))
            break
    if found:
        return min(found, key=lambda one: one[0])[1]
    return Verdict(KEEPS_WAL, "ok", "Every server kept what it had announced.")


def votes_are_true(trace: Trace) -> Verdict:
    """Check that a vote has the voter's `wal_epoch`, and as many records as its WAL."""
    for (_, time, cause, msg), states in _with_states(trace, "vote"):
        held = states[0][1]
        missing = [field for field in ("epoch", "wal_epoch", "records") if field not in msg.body]
        said = f"{msg.src} sent “vote” at {time:,.0f} ms"
        if missing:
            said += f" without the field {missing[0]}"
        elif (msg.wal_epoch, len(msg.records)) != (held["wal_epoch"], held["lsn"]):
            said += f" for a WAL from epoch {msg.wal_epoch} up to LSN {len(msg.records)}, but its "
            said += f"WAL was from epoch {held['wal_epoch']} and ended at LSN {held['lsn']}"
        else:
            continue
        return Verdict(TRUE_VOTE, "violated", said, time, (cause,))
    return Verdict(TRUE_VOTE, "ok", "Every vote described the voter's WAL.")


def primaries_are_elected(trace: Trace) -> Verdict:
    """Check that a server sends its WAL only in an epoch for which it has received a vote."""
    votes = set()
    for sent, time, cause, msg in steps(trace, "vote", "wal"):
        epoch = msg.body.get("epoch")
        if msg.kind == "vote" and not sent:
            votes.add((msg.dst, epoch))
        elif msg.kind == "wal" and sent and (msg.src, epoch) not in votes:
            said = f"{msg.src} acted as the primary of epoch {epoch} at {time:,.0f} ms, "
            said += "but had received no vote for that epoch"
            return Verdict(ELECTED, "violated", said, time, (cause,))
    return Verdict(ELECTED, "ok", "Every primary had a vote.")


def standbys_answer(trace: Trace) -> Verdict:
    """Check that each `wal` gets a `flushed` for all of its records, or else a `fenced`."""
    replies = {one.cause: one.msg for one in steps(trace, "flushed", "fenced") if one.sent}
    # A standby may hold a reply, and send it from a later handler.
    later = {one.msg.re: one.msg for one in steps(trace, "flushed", "fenced") if one.sent}
    ends = (trace.duration, *(fault.at for fault in trace.faults))
    for time, seq, what, node, peer, msg, _, _ in trace.rows:
        if what != "deliver" or msg.kind != "wal":
            continue
        reply = replies.get(seq, later.get(msg.id))
        said = f"{node} received {peer}'s WAL of epoch {msg.epoch} up to LSN {len(msg.records)} at "
        said += f"{time:,.0f} ms, but "
        if reply is None:
            if any(0 <= end - time <= HANDLER for end in ends):
                continue
            said += "did not reply"
        else:
            epoch, lsn = reply.body.get("epoch", 0), reply.body.get("lsn", -1)
            confirms = epoch == msg.epoch and lsn >= len(msg.records)
            if epoch > msg.epoch if reply.kind == "fenced" else confirms:
                continue
            fields = ", ".join(f"{name}={value}" for name, value in reply.body.items())
            said += f"replied “{reply.kind}” with {fields or 'no fields'}"
        return Verdict(WAL_ANSWERED, "violated", said, time, (seq,))
    return Verdict(WAL_ANSWERED, "ok", "Every WAL was confirmed or fenced.")


def lsns_are_right(trace: Trace) -> Verdict:
    """Check the LSN in each acknowledgment against the WAL that is read at the end."""
    reads = [op.result for op in trace.history() if op.f == "read" and op.status == "ok"]
    wal = reads[-1] if reads else ()
    values = {one.msg.id: one.msg.value for one in steps(trace, "write")}
    for sent, time, cause, msg in steps(trace, "ok"):
        value, lsn = values.get(msg.re or -1), msg.body.get("lsn")
        said = f"{msg.src} acknowledged {value} with LSN {lsn} at {time:,.0f} ms, "
        if sent and value is not None and not isinstance(lsn, int):
            said += "which is not a number, as happens if execute returns nothing"
        elif sent and value in wal and lsn != wal.index(value) + 1:
            said += f"but its record has LSN {wal.index(value) + 1}"
        else:
            continue
        return Verdict(RIGHT_LSN, "violated", said, time, (cause,))
    return Verdict(RIGHT_LSN, "ok", "Every write was acknowledged with its LSN.")


def all_are_answered(trace: Trace) -> Verdict:
    """Check that no client that retries is still waiting at the end of the run."""
    for op in trace.history():
        if op.process != "atm" and op.status != "ok":
            what = op.value if op.f == "write" else "a read"
            said = f"{op.process} sent {what} at {op.call_ms:,.0f} ms, but never got an ok"
            return promises.broken(ALL_ANSWERED, trace, said, op)
    return Verdict(ALL_ANSWERED, "ok", "Every request was answered.")


def writes_are_prompt(trace: Trace) -> Verdict:
    """Check, in a run without faults, that no write has to wait for its client's retry."""
    for op in trace.history():
        waited = (op.return_ms or 0.0) - (op.call_ms or 0.0)
        if op.f == "write" and waited > PROMPTLY:
            said = f"{op.value} was acknowledged only after {waited:,.0f} ms, "
            said += "although a standby had confirmed it much earlier"
            return promises.broken(PROMPT, trace, said, op)
    return Verdict(PROMPT, "ok", "Every write was acknowledged promptly.")


def commits_are_remembered(trace: Trace) -> Verdict:
    """Check that `app` gets its answers while the server that knows them hears nothing new.

    The wait breaks no rule, so only the step's own check counts it.
    """
    for op in trace.history():
        waited = (op.return_ms or trace.duration) - (op.call_ms or 0.0)
        if op.process == "app" and waited > 2 * PROMPTLY:
            said = f"the {op.f} from {op.call_ms:,.0f} ms waited for {waited:,.0f} ms, although "
            said += "the server had already learned that its LSN was committed"
            return promises.broken(REMEMBERS_COMMITS, trace, said, op)
    return Verdict(REMEMBERS_COMMITS, "ok", "No request waited for a known commit.")


def _with_states(trace: Trace, *kinds: str) -> Iterator[tuple[Step, list[tuple[float, State]]]]:
    """Yield each message of these kinds with its sender's states, from the moment it was sent."""
    history: dict[str, list[tuple[float, State]]] = {}
    for time, _, what, node, _, data, _, _ in trace.rows:
        if what == "state":
            states = history.setdefault(node, [])
            states.append((time, (states[-1][1] if states else {}) | data))
    for step in steps(trace, *kinds):
        states = history.get(step.msg.src, [])
        if step.sent and states and {"epoch", "wal_epoch", "lsn"} <= states[0][1].keys():
            past = sum(since <= step.time for since, _ in states)
            yield step, states[max(past - 1, 0) :]
