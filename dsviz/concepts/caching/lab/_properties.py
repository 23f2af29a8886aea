"""What the runs of lab 23 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from math import inf

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import Step, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.caching.lab._cluster import PRICES, RESPONSE_MS, STALE_MS
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace, per_trace
from dsviz.trace._history import Operation

REAL = "responses match the database"
FRESH = "reads are fresh"
REFILLS = "one query for each refill"
BURSTS = "no stampede after a fault"
RESPONDS = "requests complete"
CONVERGES = "no entry stays stale"

QUERIES_PER_WRITE = 3  # the app server may delete before and after the commit, and the relay too
BURST, BURST_MS = 5, 100


@per_trace
def _commits(trace: Trace) -> dict[tuple[str, str], float]:
    """Return when the database committed each (key, value). The initial prices come first."""
    times = dict.fromkeys(PRICES.items(), 0.0)
    for step in timeline(trace):
        if step.node == "db" and step.sends("updated"):
            times.setdefault((step.data.key, step.data.value), step.time)
    return times


@per_trace
def _calm_since(trace: Trace) -> float:
    """Return when the last fault ended. A delay lasts until its messages have arrived."""
    end = last_fault(trace)
    arrivals = (row.time for row in trace if row.what == "deliver" and row.info < end)
    return max(end, max(arrivals, default=0.0))


def _succeeded(trace: Trace, kind: str) -> list[Operation]:
    return [op for op in trace.history() if op.f == kind and op.status == "ok"]


def _outdated(trace: Trace) -> Iterator[tuple[Operation, str, float]]:
    """Yield each read with every newer value of its key, and the time of that value's commit."""
    commits = _commits(trace)
    for read in _succeeded(trace, "read"):
        seen = commits.get((read.key, str(read.result)), inf)
        for (key, value), at in commits.items():
            if key == read.key and at > seen:
                yield read, value, at


def _read(op: Operation) -> str:
    return f"the read of {op.key} that began at {op.call_ms:,.0f} ms returned {op.result}"


def _queries(trace: Trace) -> dict[str, list[Step]]:
    by_key = defaultdict(list)
    for step in timeline(trace):
        if step.sends("select"):
            by_key[str(step.field("key"))].append(step)
    return by_key


def responses_match_the_database(trace: Trace) -> Verdict:
    """Check that each value that is read or acknowledged has been committed by then."""
    commits = _commits(trace)
    for op in _succeeded(trace, "read"):
        if commits.get((op.key, str(op.result)), inf) > (op.return_ms or 0):
            return broken(REAL, trace, f"{_read(op)}, which db had not committed for that key", op)
    for op in _succeeded(trace, "write"):
        if commits.get((op.key, op.value), inf) > (op.return_ms or 0):
            said = f"the write of {op.value} was acknowledged at {op.return_ms:,.0f} ms"
            return broken(REAL, trace, f"{said}, before db had committed it", op)
    return Verdict(REAL, "ok", "Every response was about a committed value.")


def reads_are_fresh(trace: Trace) -> Verdict:
    """Check that no read misses an acknowledged write. The commits order concurrent writes."""
    acknowledged = {(op.key, op.value): op for op in _succeeded(trace, "write")}
    for read, value, _ in _outdated(trace):
        write = acknowledged.get((read.key, value))
        if write and (write.return_ms or 0) < (read.call_ms or 0):
            said = f"the write of {value} was acknowledged at {write.return_ms:,.0f} ms"
            return broken(FRESH, trace, f"{_read(read)}, although {said}", write, read)
    return Verdict(FRESH, "ok", "No read missed an acknowledged write.")


def no_entry_stays_stale(trace: Trace) -> Verdict:
    """Check that every commit becomes visible in time, whether or not it was acknowledged."""
    calm = _calm_since(trace)
    for read, value, at in _outdated(trace):
        if (read.call_ms or 0) >= max(at, calm) + STALE_MS:
            said = f"{_read(read)}, although db committed {value} at {at:,.0f} ms"
            return broken(CONVERGES, trace, f"{said} and the faults ended at {calm:,.0f} ms", read)
    return Verdict(CONVERGES, "ok", "Every commit became visible in time.")


def one_query_for_each_refill(trace: Trace) -> Verdict:
    """Check that, without faults, only the first read and the writes of a key cause queries."""
    writes = Counter(op.key for op in trace.history() if op.f == "write")
    for key, queries in () if trace.faults else _queries(trace).items():
        limit = 1 + QUERIES_PER_WRITE * writes[key]
        if len(queries) > limit:
            extra = queries[limit]
            said = f"the app servers sent {len(queries)} queries for {key} in a run without faults"
            said += f", and exceeded the limit of {limit} at {extra.time:,.0f} ms"
            return extra.violation(REFILLS, said)
    return Verdict(REFILLS, "ok", "No key was queried more often than its writes require.")


def no_stampede_after_a_fault(trace: Trace) -> Verdict:
    """Check that no fault causes a burst of queries for a key that is never written."""
    written = {op.key for op in trace.history() if op.f == "write"}
    for key, queries in _queries(trace).items():
        for first, last in () if key in written else zip(queries, queries[BURST:], strict=False):
            if last.time - first.time < BURST_MS:
                said = f"the app servers sent {BURST + 1} queries for {key} between "
                said += f"{first.time:,.0f} and {last.time:,.0f} ms, although it was never written"
                return last.violation(BURSTS, said)
    return Verdict(BURSTS, "ok", "There was no burst of queries for an unchanged key.")


def requests_complete(trace: Trace) -> Verdict:
    """Check that each request gets its ``ok`` in time, unless its app server crashes."""
    calm = _calm_since(trace)
    targets = {row.data["op"]: row.data["to"] for row in trace if row.what == "invoke"}
    down_until: dict[str, float] = {}
    for step in timeline(trace):
        if step.what == "crash":
            down_until[step.node] = inf
        elif step.what == "start" and step.node in down_until:
            down_until[step.node] = step.time
    for op in trace.history():
        began, app = op.call_ms or 0.0, targets[op.id]
        due = max(began, calm) + RESPONSE_MS
        request = f"the {op.f} of {op.key} that was sent to {app} at {began:,.0f} ms"
        if op.status == "fail":
            return broken(RESPONDS, trace, f"{request} got “fail”", op)
        in_time = op.status == "ok" and (op.return_ms or 0) <= due
        if not in_time and due <= trace.duration and began > down_until.get(app, -1):
            return broken(RESPONDS, trace, f"{request} had no response by {due:,.0f} ms", op)
    return Verdict(RESPONDS, "ok", "Every request got its response in time.")


PROMISES = (
    no_errors,
    responses_match_the_database,
    reads_are_fresh,
    one_query_for_each_refill,
    no_stampede_after_a_fault,
    no_entry_stays_stale,
    requests_complete,
)
RULES = {
    REAL: Rule(1, "Which response from db or the cache does your reply depend on?"),
    FRESH: Rule(2),
    REFILLS: Rule(3),
    BURSTS: Rule(3),
    RESPONDS: Rule(4),
    CONVERGES: Rule(5),
    "no errors": Rule(6),
    "comes to rest": Rule(6),
}
