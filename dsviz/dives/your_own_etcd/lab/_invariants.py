"""What the capstone's servers must do in every run, checked on their messages and syncs."""

from __future__ import annotations

from collections import defaultdict

from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

REDIRECTS = "a follower names its leader"
REMEMBERS = "a follower keeps what it confirmed"
SYNCS_ON_START = "recovered state is synced"
SAME_RESULT = "a retry gets the original result"
ANSWERS_SNAPSHOTS = "a snapshot is confirmed"


def _confirms(step: Step) -> bool:
    return step.sends("append_reply") and bool(step.field("success"))


def names_the_leader(trace: Trace) -> Verdict:
    """Check that a redirect names the leader whose entries the server accepts in its term."""
    terms: dict[str, int] = defaultdict(int)
    leaders: dict[str, str] = {}
    for step in timeline(trace):
        term = field(step.data, "term", int) if step.what in ("send", "deliver") else None
        if step.what == "start" or (term or 0) > terms[step.node]:
            terms[step.node] = term or 0
            leaders.pop(step.node, None)
        if _confirms(step):
            leaders[step.node] = step.data.dst
        elif step.sends("not_leader"):
            named = step.field("leader")
            if named != leaders.get(step.node, named):
                did = f"redirected {step.data.dst} with leader={named!r}"
                return step.violates(REDIRECTS, did, f"but was following {leaders[step.node]}")
    return Verdict(REDIRECTS, "ok", "Every follower named its leader.")


def keeps_what_it_confirmed(trace: Trace) -> Verdict:
    """Check that a follower accepts a request that continues from its last confirmed index."""
    confirmed: dict[tuple[str, object], int] = defaultdict(int)  # by follower and term
    requests: dict[int, tuple[object, object]] = {}
    for step in timeline(trace):
        if step.receives("append_entries"):
            requests[step.data.id] = step.field("term"), step.field("prev_log_index")
        elif step.sends("append_reply"):
            term = step.field("term")
            index = confirmed[step.node, term]
            if _confirms(step):
                confirmed[step.node, term] = max(index, field(step.data, "match_index", int) or 0)
            elif index and requests.get(step.data.re) == (term, index):
                did = f"rejected a request with prev_log_index={index}"
                return step.violates(REMEMBERS, did, "so it lacks an entry that it had confirmed")
    return Verdict(REMEMBERS, "ok", "No follower lost an entry that it had confirmed.")


def syncs_what_it_recovers(trace: Trace) -> Verdict:
    """Check that a restarted server confirms nothing while a write from before is unsynced."""
    written: dict[str, float] = {}
    inherited: set[str] = set()
    for step in timeline(trace):
        if step.what == "write":
            written.setdefault(step.node, step.time)
        elif step.what in ("synced", "undone"):
            written.pop(step.node, None)
            inherited.discard(step.node)
        elif step.what == "start" and step.node in written:
            inherited.add(step.node)
        elif step.node in inherited and _confirms(step):
            but = f"but what it wrote at {written[step.node]:,.0f} ms, before its crash, "
            return step.violates(SYNCS_ON_START, "confirmed entries", but + "was never synced")
    return Verdict(SYNCS_ON_START, "ok", "Every server synced what it recovered.")


def confirms_each_snapshot(trace: Trace) -> Verdict:
    """Check that a follower confirms a snapshot of the latest term, even one that it skips."""
    steps, latest = timeline(trace), 0
    answered = {step.data.re for step in steps if _confirms(step)}
    for step in steps:
        if step.sends("request_vote"):
            latest = max(latest, field(step.data, "term", int) or 0)
        elif step.receives("install_snapshot") and step.field("term") == latest:
            soon = (one for one in steps if step.time <= one.time <= step.time + 10)
            if step.data.id not in answered and not any(one.what == "crash" for one in soon):
                return step.violates(
                    ANSWERS_SNAPSHOTS, "received a snapshot", "but never confirmed it"
                )
    return Verdict(ANSWERS_SNAPSHOTS, "ok", "Every snapshot was confirmed.")


def repeats_its_results(trace: Trace) -> Verdict:
    """Check that all the responses to one cas or delete agree. A get may safely run again."""
    latest: dict[str, int] = defaultdict(int)
    requests: dict[int, tuple[str, int]] = {}
    results: dict[tuple[str, int], object] = {}
    for step in timeline(trace):
        if step.receives("get", "put", "cas", "delete"):
            client, seq = step.field("client"), step.field("seq")
            latest[client] = max(latest[client], seq)
            # Nobody waits for the response to an older request.
            if seq == latest[client] and step.receives("cas", "delete"):
                requests[step.data.id] = client, seq
        elif step.sends("ok") and (request := requests.get(step.data.re)):
            result = step.field("value")
            if (first := results.setdefault(request, result)) != result:
                did = f"answered request {request[1]} of {request[0]} with {result!r}"
                return step.violates(SAME_RESULT, did, f"but its first result was {first!r}")
    return Verdict(SAME_RESULT, "ok", "Every retry got the original result.")
