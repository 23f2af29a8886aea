"""What lesson 24 measures and checks: admitted requests, goodput, and a bystander's requests."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from dsviz.check.verdict import Verdict, any_workload
from dsviz.trace import Trace

RATE, BURST = 10, 5  # the limit that every client is promised
_STORE_MS = 50  # how long a gateway waits for a decision


def admitted(trace: Trace, key: str) -> list[float]:
    """Return when the gateways forwarded each of a client's requests to the backend."""
    return sorted(_forwarded(trace, key).values())


def _forwarded(trace: Trace, key: str) -> dict[int, float]:
    first: dict[int, float] = {}  # by request, because the network may duplicate one
    for event in trace.select(("deliver", "drop", "flight"), kind="work"):
        if event.data.key == key:
            first.setdefault(event.data.number, event.sent_at or 0.0)
    return first


def admitted_per_s(trace: Trace, key: str, since: float, until: float) -> float:
    """Return the rate at which a client's requests were admitted."""
    return 1000 * sum(since <= at < until for at in admitted(trace, key)) / (until - since)


def goodput(trace: Trace, since: float, until: float) -> float:
    """Return how many requests per second succeeded before their deadline."""
    ends = (op.return_ms or 0.0 for op in trace.history() if op.status == "ok")
    return 1000 * sum(since <= at < until for at in ends) / (until - since)


def goodput_over_time(trace: Trace) -> list[tuple[float, float]]:
    """Return the goodput in each second."""
    counts = Counter(
        int((op.return_ms or 0) // 1000) for op in trace.history() if op.status == "ok"
    )
    return [(1000 * second, counts[second]) for second in range(int(trace.duration // 1000))]


def succeeded(trace: Trace, client: str, since: float = 0.0, until: float = 1e9) -> float:
    """Return the percentage of successes among the finished requests sent in this time."""
    own = (op for op in trace.history() if op.process == client and op.return_ms is not None)
    outcomes = [op.status == "ok" for op in own if since <= (op.call_ms or 0.0) < until]
    return 100 * sum(outcomes) / max(1, len(outcomes))


class _Excess(NamedTuple):
    since: float
    at: float
    admitted: int
    allowed: int
    sent: float  # when Ann sent the last of these requests


def _first_request(trace: Trace) -> float:
    return min((op.call_ms or 0.0 for op in trace.history() if op.key == "ann"), default=0.0)


def _store_restarts(trace: Trace) -> list[float]:
    return [e.time for e in trace.select("start") if e.node == "store"][1:]


def _excess(trace: Trace, burst: int) -> list[_Excess]:
    """Return Ann's admissions above her limit, in the earliest interval that has any."""
    began, restarts = _first_request(trace), _store_restarts(trace)
    times = sorted((at, number) for number, at in _forwarded(trace, "ann").items())
    sent = {e.data.id: e.sent_at or began for e in trace.select("deliver", kind="get")}
    found = []
    for since in sorted({began, *(sent.get(number, began) for _, number in times)}):
        # A request that was sent earlier may have taken its token earlier, and then been delayed.
        inside = ((at, number) for at, number in times if sent.get(number, began) >= since)
        for count, (at, number) in enumerate(inside, 1):
            bursts = 1 + sum(since <= restart <= at for restart in restarts)
            allowed = int(burst * bursts + RATE * (at - since) / 1000)
            if count > allowed:
                found.append(_Excess(since, at, count, allowed, sent.get(number, began)))
        if found:
            break
    return found


@any_workload
def within_limit(trace: Trace, burst: int = BURST, *, _total: bool = False) -> Verdict:
    """Check that Ann gets no more than the burst plus the rate, in any interval.

    The store keeps its buckets in memory, so each of its restarts allows one more burst.
    With `_total`, the sentence counts up to her last excess request instead of her first.
    """
    name = "Ann stays within her limit"
    if excess := _excess(trace, burst):
        since, at, count, allowed, _ = excess[-1 if _total else 0]
        is_whole = since == _first_request(trace)
        when = f"By {at:,.0f}" if is_whole else f"From {since:,.0f} to {at:,.0f}"
        text = f"{when} ms, {count} of Ann's requests were admitted instead of {allowed}."
        # Her own event puts the red label on her.
        events = tuple(e.seq for e in trace.select(node="ann", until=excess[0].sent)[-1:])
        return Verdict(name, "violated", text, excess[0].at, events, tag="over the limit")
    text = f"The gateways admitted {len(admitted(trace, 'ann'))} of Ann's requests."
    if _store_restarts(trace):
        text += " The check allows her one more burst for each restart of the store."
    return Verdict(name, "ok", text)


def _over_the_limit(sends: list[float]) -> float | None:
    """Return when a client first sent more than the burst and the rate allow."""
    for last, at in enumerate(sends):
        spans = ((last - first + 1, at - since) for first, since in enumerate(sends[:last]))
        if any(count > BURST + RATE * ms / 1000 for count, ms in spans):
            return at
    return None


def _late_takes(trace: Trace, until: float) -> int:
    """Count the requests for Bob's tokens that came late, in the time that refills a bucket."""
    takes = trace.select("deliver", kind="take", since=until - 1000 * BURST / RATE, until=until)
    return sum(e.data.key == "bob" and e.time - (e.sent_at or 0.0) > _STORE_MS for e in takes)


def bob_is_served(trace: Trace) -> Verdict:
    """Check that every request of Bob, who stays below his limit, succeeds."""
    name = "Bob is served"
    own = [op for op in trace.history() if op.process == "bob"]
    # After a pause or a jump of his clock, Bob sends all overdue requests at once.
    over = _over_the_limit([op.call_ms or 0.0 for op in own])
    crashes = {event.time for event in trace.select("crash", node="bob")}
    failed = [op for op in own if op.status != "ok" and op.return_ms not in (None, *crashes)]
    for op in failed:
        if over is None or op.result != 429 or (op.call_ms or 0.0) < over:
            outcome = "was rejected" if op.status == "fail" else "timed out"
            text = f"Bob is below his limit, but his request at {op.call_ms:,.0f} ms {outcome}."
            if op.result == 429 and (late := _late_takes(trace, op.return_ms or 0.0)) > 1:
                text += f" The store had just handled {late} delayed requests for his tokens."
            return Verdict(name, "violated", text, op.return_ms, (), (op.id,), tag=outcome)
    if failed:
        text = f"Bob exceeded his own limit at {over:,.0f} ms, so the limiter was right to say 429."
        return Verdict(name, "undecided", text)
    if not any(op.status == "ok" for op in own):
        return Verdict(name, "undecided", "Bob has not received any response.")
    return Verdict(name, "ok", "None of Bob's requests failed.")
