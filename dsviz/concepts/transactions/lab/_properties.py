"""What the runs of lab 22 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from dsviz.check.serializability import Observed, Transaction, check_transactions
from dsviz.check.verdict import Verdict
from dsviz.concepts.transactions.lab import _reads as reads
from dsviz.concepts.transactions.lab._history import (
    Attempt,
    attempts,
    committed,
    crashes,
    exchanges,
    sent,
)
from dsviz.concepts.transactions.lab._reads import SAME_ANSWER
from dsviz.grading.kit import Rule
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace

DEADLINE = 50.0  # ms from the arrival of a statement to its reply
SERIALIZABLE, NO_WAITING = "serializable", "no statement waits"
CONFLICT, READ_ONLY = "aborts need a conflict", "read-only transactions commit"


def nobody_waits(trace: Trace) -> Verdict:
    """Check that the store answers each statement in time, unless it crashes first."""
    for event, reply in exchanges(trace):
        due = event.time + DEADLINE
        if (reply and sent(reply) <= due) or due >= trace.duration:
            continue
        if not crashes(trace, event.time, due):
            said = f"the {event.data.kind} of {event.data.txn} arrived at {event.time:,.0f} ms, "
            said += f"and had no reply {DEADLINE:.0f} ms later"
            return Verdict(NO_WAITING, "violated", said, due, (event.seq,))
    return Verdict(NO_WAITING, "ok", "Every statement was answered in time.")


def answers_agree(trace: Trace) -> Verdict:
    """Check that no transaction is told both that it has committed and that it has not."""
    for txn in attempts(trace):
        ok, fail = txn.first("ok"), txn.first("fail")
        if ok and fail and (txn.writes or not crashes(trace, txn.began, sent(fail))):
            both = sorted((ok, fail), key=sent)
            told = " and with ".join(f"{e.data.kind} at {sent(e):,.0f} ms" for e in both)
            said = f"the commit of {txn.name} was answered with {told}"
            return Verdict(SAME_ANSWER, "violated", said, sent(both[1]), tuple(e.seq for e in both))
    return Verdict(SAME_ANSWER, "ok", "Every repeated commit got the same answer.")


def _as_transaction(txn: Attempt, commits: list[Attempt]) -> Transaction:
    made = Transaction(txn.name, writes=txn.writes, at=txn.asked)
    for read in txn.reads:
        rows = read.rows if isinstance(read.rows, Mapping) else {}
        made.scans.append((read.prefix, frozenset(rows)))
        for key in (key for key in rows if key not in read.own):
            writer = next((other.name for other in commits if other.wrote(key, rows[key])), None)
            made.reads.append(Observed(key, rows[key], writer))
    return made


def is_serializable(trace: Trace) -> Verdict:
    """Check that the dependency graph of the committed transactions has no cycle."""
    commits = committed(attempts(trace))
    verdict = check_transactions([_as_transaction(txn, commits) for txn in commits])
    if verdict.ok:
        return verdict
    why = verdict.sentence[0].lower() + verdict.sentence[1:].rstrip(".")
    last = (txn for txn in commits if txn.asked == verdict.at)
    events = tuple(answer.seq for txn in last for answer in txn.answers[:1])
    said = f"after the commit at {verdict.at:,.0f} ms, {why}"
    return replace(verdict, sentence=said, events=events)


def _conflicts(txn: Attempt, other: Attempt, until: float) -> bool:
    """Tell whether `other` committed a row that `txn` used, while `txn` was open."""
    if other.first("fail") or other.asked > until or other.acknowledged < txn.began:
        return False
    ranges = tuple(read.prefix for read in txn.reads)
    return any(key in txn.writes or key.startswith(ranges) for key in other.writes)


def aborts_have_a_reason(trace: Trace) -> Verdict:
    """Check that only a restart aborts a transaction that is read-only or has no conflict."""
    history = attempts(trace)
    for txn in history:
        fail = txn.first("fail")
        if fail is None or crashes(trace, txn.began, sent(fail)):
            continue
        said = f"{txn.name} was aborted at {sent(fail):,.0f} ms, although "
        if not txn.writes:
            said += "it had written nothing"
            return Verdict(READ_ONLY, "violated", said, sent(fail), (fail.seq,))
        if not any(_conflicts(txn, other, sent(fail)) for other in history):
            said += "nothing that it read or wrote had been changed by a commit since it began"
            return Verdict(CONFLICT, "violated", said, sent(fail), (fail.seq,))
    return Verdict(CONFLICT, "ok", "Every abort followed a conflict or a restart.")


PROPERTIES = (
    no_errors,
    nobody_waits,
    answers_agree,
    reads.reads_are_right,
    is_serializable,
    aborts_have_a_reason,
)
RULES = {
    reads.COMMITTED: Rule(1, "When does a write become a version, and which keys match a read?"),
    NO_WAITING: Rule(2, "Does every path end in a reply, whatever other transactions are open?"),
    reads.SNAPSHOT: Rule(
        3, "Does each commit get one new number, and which numbers may this transaction see?"
    ),
    reads.OWN: Rule(3, "Do the transaction's own updates and inserts replace the snapshot's rows?"),
    SERIALIZABLE: Rule(
        4, "Would each read of the last transaction to commit still return the same rows?"
    ),
    CONFLICT: Rule(5, "Is the version that caused the abort committed, new, and in a range read?"),
    READ_ONLY: Rule(5, "Where in the serial order does a transaction that only reads belong?"),
    reads.DURABLE: Rule(
        6, "Is the whole commit on the disk, in one piece, before anything depends on it?"
    ),
    SAME_ANSWER: Rule(
        7, "Does the store know exactly which transactions have committed, also after a restart?"
    ),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
