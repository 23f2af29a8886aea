"""What the runs of lab 11 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import field
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus.lab import _invariants as invariants
from dsviz.concepts.consensus.lab._cluster import WITHIN
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Rule, promises
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Property
from dsviz.grading.properties import no_errors
from dsviz.trace import Message, Trace


def one_leader(trace: Trace) -> Verdict:
    """Check that only one server sends `append_entries` in each term."""
    name, label = "one leader a term", "at most one leader per term"
    led: dict[object, str] = {}
    for event in trace.select(("deliver", "drop"), kind="append_entries"):
        term, leader = field(event.data, "term"), event.data.src
        if led.setdefault(term, leader) != leader:
            said = f"{led[term]} and {leader} both acted as the leader of term {term}"
            said += f" by {event.time:,.0f} ms"
            return Verdict(name, "violated", said, event.time, (event.seq,), label=label)
    return Verdict(name, "ok", "No term had more than one leader.", label=label)


def somebody_leads(trace: Trace) -> Verdict:
    """Check that the run ends with exactly one leader and no election in progress."""
    name, since = "somebody leads", trace.duration - 60
    label = "a leader is elected"
    leaders = {
        event.data.src for event in trace.select("deliver", kind="append_entries", since=since)
    }
    stands = trace.select("deliver", kind="request_vote", since=since)
    if len(leaders) == 1 and not stands:
        return Verdict(name, "ok", "The cluster settled on one leader.", label=label)
    calm = f"although there had been no faults since {last_fault(trace):,.0f} ms"
    if stands:
        said = f"{stands[0].data.src} was still requesting votes"
    elif leaders:
        said = f"{' and '.join(sorted(leaders))} were each acting as the leader"
    else:
        said = "the cluster had no leader"
    at = stands[0].time if stands else trace.duration
    seen = (stands[0].seq,) if stands else ()
    return Verdict(name, "violated", f"{said} at {at:,.0f} ms, {calm}", at, seen, label=label)


def reads_are_answered(trace: Trace) -> Verdict:
    """Check that each read that is sent after the last fault is answered."""
    name, since = "every read is answered", last_fault(trace)
    for read in (op for op in trace.history() if op.f == "read" and op.status != "ok"):
        asked = read.call_ms or 0.0
        if since <= asked <= trace.duration - 75:
            return broken(name, trace, f"the read sent at {asked:,.0f} ms was never answered", read)
    return Verdict(name, "ok", "Every read was answered.")


def reads_are_new(trace: Trace) -> Verdict:
    """Check that each read includes every write that was acknowledged before it began."""
    name, label = "reads are new", "reads are linearizable"
    stored = [op for op in trace.history() if op.f == "write" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read" and op.status == "ok"):
        asked = read.call_ms or 0.0
        for op in stored:
            if (op.return_ms or 0.0) < asked and op.value not in read.result:
                said = f"write {op.value} was acknowledged at {op.return_ms:,.0f} ms but is "
                said += f"missing from the read that began at {asked:,.0f} ms"
                return broken(name, trace, said, op, read, label=label)
    return Verdict(name, "ok", "Every read included all earlier acknowledged writes.", label=label)


def _promises_something(msg: Message) -> bool:
    return msg.kind == "request_vote" or bool(field(msg, "granted") or field(msg, "success"))


SAVED = promises.saves_before_sending(
    "saved first",
    "state is saved before it is announced",
    ("request_vote", "vote", "append_reply"),
    only=_promises_something,
)
ELECTED: tuple[Property, ...] = (no_errors, one_leader, SAVED, somebody_leads)
*_LOG, _GOES_ON = promises.log(WITHIN)[1:]
_GOES_ON = relies_on("faults")(_GOES_ON)  # a script sends writes to the leaders that they produce
REPLICATED: tuple[Property, ...] = (
    no_errors,
    one_leader,
    SAVED,
    invariants.acknowledges_what_matches,
    *_LOG,
    _GOES_ON,
    reads_are_new,
    reads_are_answered,
)
JUDGED = (
    *REPLICATED,
    invariants.acknowledges_what_is_committed,
    invariants.confirms_before_reading,
)
SAFETY = tuple(one for one in JUDGED if one not in (_GOES_ON, reads_are_answered))
RULES = {
    invariants.NEW_TERM: Rule(1, step_only=True),
    invariants.ONE_VOTE: Rule(1),
    invariants.MAJORITY: Rule(1),
    "one leader a term": Rule(1),
    invariants.GRANTS: Rule(2),
    "somebody leads": Rule(2),
    "saved first": Rule(3, "If the power fails just after this message, what is on the disk?"),
    invariants.LAST_ENTRY: Rule(
        4, "Count from prev_log_index. How many entries follow it?", step_only=True
    ),
    "acked records survive": Rule(4),
    "what was read stays": Rule(4),
    "failed means absent": Rule(4),
    "goes on": Rule(5),
    "every read is answered": Rule(5),
    invariants.MATCHING: Rule(
        6,
        "An AppendEntries proves a match only up to its last entry, and only if it passes the "
        "consistency check. That holds for a heartbeat too. What does your reply claim?",
    ),
    "no record twice": Rule(7, "Clients retry. Do you look for the value before you append it?"),
    invariants.COMMITTED: Rule(
        8,
        "Which index did the request wait for? Which replies did the leader count, from which "
        "term were they, and from which term is the entry that they confirm?",
    ),
    "reads are new": Rule(9),
    invariants.CONFIRMED: Rule(
        9,
        "Does the read wait for something that is sent after it arrived? Could another leader "
        "have been elected since that confirmation?",
    ),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}
