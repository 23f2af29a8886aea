"""What a balanced service promises: when the fault is over, so is its damage."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from dsviz.check.liveness import last_fault
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.sim.faults import Slow
from dsviz.trace import Trace


def took(trace: Trace, since: float = 0.0) -> list[float]:
    """Return how many ms each request took that was sent after `since` ms."""
    ended = ((op.call_ms or 0.0, op.return_ms) for op in trace.history())
    return [end - begun for begun, end in ended if end is not None and begun >= since]


def failed(trace: Trace, since: float = 10_000, until: float = 1e9) -> float:
    """Return how many of 100 requests that were answered in this time were answered: error."""
    told = Counter(op.status for op in trace.history() if since <= (op.return_ms or 0) < until)
    return 100 * told["fail"] / max(1, told["fail"] + told["ok"])


def share(trace: Trace, server: str, since: float = 10_000) -> float:
    """Return how many of 100 tries since then went to this server."""
    tries = Counter(name for at, name in _tries(trace) if at >= since)
    return 100 * tries[server] / max(1, tries.total())


def flow(trace: Trace, step: float = 2500) -> dict[str, list[tuple[float, float]]]:
    """Return over time how many tries a second reached a server, and how many requests a second
    were answered."""
    done = (op.return_ms or 0.0 for op in trace.history() if op.status == "ok")
    counts = {
        "tries": Counter(int(at // step) for at, _ in _tries(trace)),
        "answered": Counter(int(at // step) for at in done),
    }
    steps = range(int(trace.duration // step))
    return {
        name: [(i * step, found[i] * 1000 / step) for i in steps] for name, found in counts.items()
    }


def _tries(trace: Trace) -> Iterator[tuple[float, str]]:
    """Yield when each try reached which server."""
    for row in trace:
        if row.what == "deliver" and row.data.kind == "get" and row.node != "lb":
            yield row.time, row.data.dst


def lines(trace: Trace, *moments: float) -> dict[tuple[str, str], float]:
    """Return how many requests were in the line of each server, by server and moment (ms)."""
    found = {}
    for server in (name for name, role in trace.nodes.items() if role == "server"):
        shown = trace.shown(server, "queue")
        for moment in moments:
            found[server, f"{moment / 1000:g} s"] = [n for at, n in shown if at <= moment][-1]
    return found


SETTLED = 5000.0  # ms after the last fault
LEAST = 0.8  # of the requests sent later, so many are answered


@labeled("the service recovers")
def recovers(trace: Trace) -> Verdict:
    """Judge: of the requests sent 5 s after the last fault or later, most are answered."""
    name, since = "it recovers", last_fault(trace) + SETTLED
    ended = [op for op in trace.history() if op.return_ms is not None]
    late = [op for op in ended if (op.call_ms or 0.0) >= since]
    if len(late) < 20:
        return Verdict(name, "undecided", "Too few requests arrived after the last fault to tell.")
    lost = [op for op in late if op.status != "ok"]
    share = 1 - len(lost) / len(late)
    said = f"Of the {len(late):,} requests sent after {since:,.0f} ms, {share:.0%} succeeded"
    if share >= LEAST:
        return Verdict(name, "ok", f"{said}.")
    if server := _still_slow(trace, since):
        cause = f"{server} was still serving a request that it had started while it was slow"
        return Verdict(name, "undecided", f"{said}, but {cause}.")
    first = lost[0]
    calm = f"although there were no faults after {since - SETTLED:,.0f} ms"
    return Verdict(
        name, "violated", f"{said}, {calm}.", since, events_of(trace, first.id), (first.id,)
    )


def _still_slow(trace: Trace, at: float) -> str:
    """Return a server on which a slowdown that has ended still has an effect, or "".

    A request's service time is fixed when it starts, so it can outlast the fault by seconds.
    """
    for fault in trace.faults:
        if isinstance(fault, Slow) and fault.ends is not None:
            own = [event for event in trace if event.node == fault.node and event.time > fault.ends]
            freed = (event.time for event in own if event.what in ("timer", "crash"))
            queue = [size for time, size in trace.shown(fault.node, "queue") if time <= fault.ends]
            if queue and queue[-1] and next(freed, trace.duration) > at:
                return fault.node
    return ""


CHECKS = (recovers,)


def _most_succeed(since: float, until: float, trace: Trace) -> Verdict:
    name, percent = f"{LEAST:.0%} of requests succeed", failed(trace, since, until)
    text = f"From {since:,.0f} to {until:,.0f} ms, {percent:.0f}% of the requests failed."
    if percent <= 100 * (1 - LEAST):
        return Verdict(name, "ok", text)
    return Verdict(name, "violated", text, until, tag=f"{percent:.0f}% fail")
