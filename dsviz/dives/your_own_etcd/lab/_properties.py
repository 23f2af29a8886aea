"""What a run of the capstone is checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.linearizability import linearizable
from dsviz.check.liveness import last_fault
from dsviz.check.models import key_value
from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus.lab._invariants import MAJORITY, MATCHING, ONE_VOTE, one_vote_per_term
from dsviz.concepts.consensus.lab._properties import SAVED, one_leader
from dsviz.dives.your_own_etcd.lab import _invariants as invariants
from dsviz.dives.your_own_etcd.lab import _limits as limits
from dsviz.dives.your_own_etcd.lab import _raft_invariants as raft
from dsviz.dives.your_own_etcd.lab._cluster import CROWD, ONE_WRITE, REPAIRING, WITHIN
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Property
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace

RESULTS = "results have the right type"
ANSWERED = "every request is answered"
NO_OP = "a new leader commits an entry"
CATCHES_UP = "followers catch up"


def results_have_their_types(trace: Trace) -> Verdict:
    """Check that a put returns None, and that a delete or a cas returns a bool."""
    for op in (op for op in trace.history() if op.status == "ok" and op.f != "get"):
        if not (op.result is None if op.f == "put" else isinstance(op.result, bool)):
            wanted = "None" if op.f == "put" else "True or False"
            said = f"at {op.return_ms:,.0f} ms, a {op.f} returned {op.result!r} instead of {wanted}"
            return broken(RESULTS, trace, said, op)
    return Verdict(RESULTS, "ok", "Every result had the right type.")


def is_linearizable(trace: Trace) -> Verdict:
    """Check the clients' history against a single dictionary."""
    verdict = linearizable(trace, key_value())
    if verdict.status != "violated":
        return verdict
    said = verdict.sentence[0].lower() + verdict.sentence[1:].rstrip(".")
    return replace(verdict, sentence=f"at {verdict.at:,.0f} ms, {said}")


def requests_are_answered(trace: Trace) -> Verdict:
    """Check the deadline of each request from a client that retries."""
    calm = last_fault(trace)
    for op in (op for op in trace.history() if op.process != CROWD):
        due = max(calm, op.call_ms or 0.0) + WITHIN
        if due <= trace.duration and (op.status != "ok" or (op.return_ms or 0.0) > due):
            said = f"the {op.f} that {op.process} sent at {op.call_ms:,.0f} ms had no result"
            return broken(ANSWERED, trace, f"{said} by {due:,.0f} ms", op)
    return Verdict(ANSWERED, "ok", "Every request was answered in time.")


def commits_a_no_op(trace: Trace) -> Verdict:
    """Check that a leader without requests saves and commits an entry of its term in 100 ms."""
    elected: dict[tuple[str, object], float] = {}
    synced: dict[str, float] = {}
    calm = last_fault(trace)
    for step in timeline(trace) if trace.name in (ONE_WRITE, REPAIRING) else ():
        if step.what == "synced":
            synced[step.node] = step.time
        elif step.receives("vote") and step.field("granted"):
            elected.setdefault((step.node, step.field("term")), step.time)
        elif step.receives("append_entries"):
            leader, term = step.data.src, step.field("term")
            since = elected.get((leader, term), step.time)
            if step.time < max(since, calm) + 100:
                continue
            said = f"{leader} was elected at {since:,.0f} ms, but by {step.time:,.0f} ms it had not"
            if step.field("prev_log_term") != term:
                return step.violation(NO_OP, f"{said} committed an entry of its term")
            if synced.get(leader, 0.0) <= since:
                return step.violation(NO_OP, f"{said} saved its no-op entry")
    return Verdict(NO_OP, "ok", "Every new leader committed an entry of its term.")


def followers_catch_up(trace: Trace) -> Verdict:
    """Check that no follower still rejects the leader's requests at the deadline."""
    due = last_fault(trace) + WITHIN
    for step in timeline(trace):
        if step.time > due and step.sends("append_reply") and not step.field("success"):
            did = f"was still rejecting the entries of {step.data.dst}"
            return step.violates(CATCHES_UP, did, f"more than {WITHIN} ms after the last fault")
    return Verdict(CATCHES_UP, "ok", "Every follower caught up.")


SERVING: tuple[Property, ...] = (
    no_errors,
    one_leader,
    SAVED,
    results_have_their_types,
    is_linearizable,
    one_vote_per_term,
    invariants.keeps_what_it_confirmed,
    requests_are_answered,
)
TAKING_OVER = (*SERVING, commits_a_no_op, invariants.names_the_leader)
DURABLE = (
    *TAKING_OVER,
    invariants.syncs_what_it_recovers,
    limits.writes_only_changes,
    limits.rests_when_idle,
)
GROUPING = (*DURABLE, limits.shares_syncs, limits.answers_promptly)
BATCHING = (*GROUPING, limits.sends_entries_once, limits.repairs_quickly)
JUDGED = (*BATCHING, limits.disk_is_bounded, limits.memory_is_bounded, followers_catch_up)

RULES = {
    RESULTS: Rule(1, "Does every path return a result, for a retry too?"),
    "linearizable": Rule(1),
    invariants.SAME_RESULT: Rule(1, "Does the session have every result, also after a snapshot?"),
    raft.COMMIT_RULE: Rule(
        1, "Which replies did the leader count, and for an entry of which term?"
    ),
    raft.COMPLETE: Rule(1, "How did this server's log, or its snapshot, get that term?"),
    MATCHING: Rule(1, "How far has the leader's message proven that the two logs match?"),
    ANSWERED: Rule(2),
    "somebody leads": Rule(2, "When does a server reset its election timer, and grant its vote?"),
    NO_OP: Rule(3, "Does a new leader append an entry, and save it, without a client's request?"),
    invariants.REDIRECTS: Rule(3, "Which messages prove that their sender is the current leader?"),
    limits.APPENDS: Rule(4, "Which entries are on the disk already, and how do you keep track?"),
    limits.RESTS: Rule(4, "What has changed when a heartbeat has no entries?"),
    "one leader a term": Rule(5),
    ONE_VOTE: Rule(5),
    MAJORITY: Rule(5, "Which votes did the candidate count, and from which term were they?"),
    raft.UP_TO_DATE: Rule(5, "Does this server still have that entry? How do you compare logs?"),
    raft.KEEPS_TERM: Rule(5, "Is the current term in every file that you write, and read back?"),
    "saved first": Rule(5, "If the power fails just after this message, what is on the disk?"),
    invariants.REMEMBERS: Rule(5),
    invariants.SYNCS_ON_START: Rule(5, "A record can be readable without being durable."),
    limits.GROUPS: Rule(6, "How many times do you persist for one batch?"),
    limits.PROMPT: Rule(6, "What did this put wait for: a timer, a sync, or the next heartbeat?"),
    limits.SENDS_ONCE: Rule(7, "Had the follower confirmed the previous message?"),
    limits.SEARCHES: Rule(8, "How far does the leader go back after each rejection?"),
    limits.COMPACTS: Rule(9, "Which records does a snapshot make unnecessary?"),
    limits.DISCARDS: Rule(9, "Is the log in memory compacted too, even if a follower is down?"),
    CATCHES_UP: Rule(10),
    "no errors": Rule(11),
    "comes to rest": Rule(11),
}
