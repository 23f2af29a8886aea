"""Properties that only the search of lab B checks.

They read messages, so they notice a bug before further faults have let a client see it.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import Step, steps
from dsviz.dives.replicated_database.lab import _invariants as invariants
from dsviz.dives.replicated_database.lab._cluster import LEASE, WITHIN
from dsviz.dives.replicated_database.lab._step_properties import (
    ALL_ANSWERED,
    KEEPS_WAL,
    TRUE_VOTE,
    all_are_answered,
)
from dsviz.trace import Message, Trace

COMPLETE = "a new primary has every committed record"
ONE_VOTE = "a server votes once in each epoch"
LEASED = "a read needs a lease"
FRESH = "reads are new"

#: The ms that pass at least between the end of a lease and a read that follows a successor's ok.
MARGIN = 8


def _violated(name: str, step: Step, did: str, label: str = "") -> Verdict:
    said = f"at {step.time:,.0f} ms {step.msg.src} {did}"
    return Verdict(name, "violated", said, step.time, (step.cause,), label=label)


def wals_agree(trace: Trace) -> Verdict:
    """Check each WAL that a primary or a voter sends against the earlier ones."""
    wals: dict[int, tuple[Any, ...]] = defaultdict(tuple)  # by epoch: the latest that was sent
    committed: dict[int, int] = defaultdict(int)  # by epoch: the highest LSN that was confirmed
    newest: dict[str, int] = defaultdict(int)  # by server: the newest epoch that it spoke in
    for step in steps(trace, *invariants.PROTOCOL):
        msg, body = step.msg, step.msg.body
        epoch, wal = body.get("epoch", 0), tuple(body.get("records", ()))
        if not step.sent:
            if msg.kind == "flushed" and epoch == newest[msg.dst]:
                committed[epoch] = max(committed[epoch], body.get("lsn", 0))
            continue
        newest[msg.src] = max(newest[msg.src], epoch)
        if msg.kind == "vote":
            source = body.get("wal_epoch", 0)
            for lsn, (own, sent) in enumerate(zip(wal, wals[source], strict=False), 1):
                if own != sent:
                    did = f"reported a WAL from epoch {source} with {own} at LSN {lsn}, where the "
                    return _violated(TRUE_VOTE, step, f"{did}primary of that epoch had {sent}")
        if msg.kind != "wal":
            continue
        if len(set(wal)) < len(wal):
            did = f"sent a WAL that has {max(wal, key=wal.count)} twice"
            return _violated("no record twice", step, did, "no duplicate records")
        if wal[: len(wals[epoch])] != wals[epoch]:
            did = f"sent a WAL that does not continue the one that it had sent in epoch {epoch}"
            return _violated(KEEPS_WAL, step, did)
        wals[epoch] = wal
        for earlier, upto in committed.items():
            if earlier < epoch and wal[:upto] != wals[earlier][:upto]:
                did = f"sent a WAL in epoch {epoch} that does not begin with the records up to LSN "
                return _violated(COMPLETE, step, f"{did}{upto}, which epoch {earlier} committed")
        if min(len(wal), body.get("commit_lsn", 0)) > max(committed.values(), default=0):
            did = f"announced the commit LSN {msg.commit_lsn}, which no standby had confirmed in "
            did += "its primary's current epoch"
            return _violated(
                invariants.CONFIRMED, step, did, "only confirmed records are committed"
            )
    return Verdict(COMPLETE, "ok", "Every primary had the committed records.")


def votes_once(trace: Trace) -> Verdict:
    """Check that a server supports one candidate in each epoch, which may be itself."""
    chosen: dict[tuple[str, int], str] = {}
    for step in steps(trace, "request_vote", "vote"):
        msg, epoch = step.msg, step.msg.body.get("epoch", 0)
        candidate = msg.dst if msg.kind == "vote" else msg.src
        if step.sent and (first := chosen.setdefault((msg.src, epoch), candidate)) != candidate:
            return _violated(
                ONE_VOTE, step, f"supported both {first} and {candidate} in epoch {epoch}"
            )
    return Verdict(ONE_VOTE, "ok", "No server supported two candidates in one epoch.")


def answers_are_fresh(trace: Trace) -> Verdict:
    """Check every answer to a read, because the one that the client used could have been lost."""
    requests: dict[int | None, Step] = {}
    acked: dict[tuple[str, Any], float] = {}  # by client and value
    for step in steps(trace, "write", "read", "ok"):
        msg = step.msg
        if msg.kind != "ok":
            requests.setdefault(msg.id, step)
        elif request := requests.get(msg.re):
            if request.msg.kind == "write" and not step.sent:
                acked.setdefault((msg.dst, request.msg.value), step.time)
            elif request.msg.kind == "read" and step.sent:
                for (client, value), at in acked.items():
                    known = request.msg.lsn is None or client == msg.dst
                    if known and at < request.time and value not in (msg.body.get("value") or ()):
                        did = f"answered a read from {request.time:,.0f} ms without {value}, "
                        did += f"which was acknowledged at {at:,.0f} ms"
                        return _violated(FRESH, step, did, "reads are fresh")
    return Verdict(FRESH, "ok", "No read was stale.", label="reads are fresh")


def reads_have_a_lease(trace: Trace) -> Verdict:
    """Check that a server has a lease if it answers a read without an LSN at once.

    A read that has waited may have been confirmed by a standby instead.
    """
    grants: dict[str, dict[str, float]] = defaultdict(dict)
    unleased: dict[int, Message] = {}  # by the event that delivered the read
    for time, seq, what, node, peer, msg, _, _ in trace.rows:
        if what == "deliver" and msg.kind == "granted":
            grants[node][peer] = max(grants[node].get(peer, 0), msg.sent)
        elif what == "deliver" and msg.kind == "read" and msg.lsn is None:
            valid = sum(time <= sent + LEASE + MARGIN for sent in grants[node].values())
            if valid < 2:
                unleased[seq] = msg
    for step in steps(trace, "ok"):
        if step.cause in unleased and step.msg.re == unleased[step.cause].id:
            did = "answered a read, although fewer than two monitors had granted it a heartbeat "
            return _violated(LEASED, step, f"{did}that was sent in the last {LEASE} ms")
    return Verdict(LEASED, "ok", "No read was answered without a lease.")


def recovers(trace: Trace) -> Verdict:
    """Check that every request is answered, unless overlapping delays left too little time."""
    late = (row.time for row in trace if row.what == "deliver" and row.time - row.info > 20)
    if max([last_fault(trace), *late]) + WITHIN > trace.duration:
        return Verdict(ALL_ANSWERED, "undecided", "The run ended too soon after its last fault.")
    return all_are_answered(trace)
