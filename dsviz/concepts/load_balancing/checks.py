"""What a balanced service promises: when the fault is over, so is its damage."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from dsviz._prose import joined
from dsviz.check._outages import still_down, unhealed
from dsviz.check.liveness import last_fault
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.sim.faults import Crash, Delay, Pause, PowerLoss, Reorder, Slow
from dsviz.trace import Operation, Trace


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
_PATIENCE = 1000.0  # ms: a request that has waited for less may just have been cut off by the end
_SERVICE = 100.0  # ms of work for a request, beside which a shorter delay is harmless
_FEW = 20  # requests


@labeled("the service recovers")
def recovers(trace: Trace) -> Verdict:
    """Judge: of the requests sent 5 s after the last fault or later, most are answered, and the
    service has not collapsed by the end."""
    name, calm = "it recovers", last_fault(trace)
    since = calm + SETTLED
    sent = [op for op in trace.history() if (op.call_ms or 0.0) >= since]
    ended = [op for op in sent if op.return_ms is not None]
    lost = [op for op in ended if op.status != "ok"]
    overdue = [op for op in sent if op.return_ms is None and _waited(trace, op) > _PATIENCE]
    # The balancer's timeouts end every request, unless a fault has cut the users off from it.
    waiting = len(overdue) if _lasting(trace) or len(ended) < _FEW else 0
    good, count = len(ended) - len(lost), len(ended) + waiting
    if count < _FEW:
        return Verdict(name, "undecided", "Too few requests arrived after the last fault to tell.")
    total = len(sent if waiting else ended)
    which = "requests" if total == len(sent) else "finished requests"
    said = f"Of the {total:,} {which} sent after {since:,.0f} ms, {good / total:.0%} succeeded"
    if good >= LEAST * count:
        # A good average can hide a storm that began late in the run.
        since = max(op.return_ms or 0.0 for op in ended if op.status == "ok")
        lost = [op for op in lost if (op.return_ms or 0.0) > since]
        if len(lost) < _FEW or not _swamped(trace):
            return Verdict(name, "ok", f"{said}.")
        said = f"After {since:,.0f} ms, {len(lost):,} requests failed and none succeeded"
    if excuse := _lasting(trace) or _aftereffect(trace, calm):
        return Verdict(name, "undecided", f"{said}, but {excuse}.")
    if waiting:
        return Verdict(name, "undecided", f"{said}, and {waiting:,} have no answer yet.")
    if trace.faults:
        said += f", although no fault began or ended after {calm:,.0f} ms"
    first = lost[0]
    return Verdict(name, "violated", f"{said}.", since, events_of(trace, first.id), (first.id,))


def _waited(trace: Trace, op: Operation) -> float:
    return (trace.duration if op.return_ms is None else op.return_ms) - (op.call_ms or 0.0)


def _swamped(trace: Trace) -> bool:
    """Return whether the queues end up far longer than a random burst makes them."""
    queues = lines(trace, trace.duration)
    return sum(queues.values()) > _FEW * len(queues)


def _lasting(trace: Trace) -> str:
    """Return a clause on a fault that is not over, so that there is nothing to recover from yet."""
    if down := [trace._name(node) for node in sorted(still_down(trace))]:
        return f"{joined(down)} had not restarted"
    slow = [
        fault
        for fault in trace.faults
        if isinstance(fault, Slow) or (isinstance(fault, Delay | Reorder) and fault.ms > _SERVICE)
        if fault.ends is None or fault.ends > trace.duration
    ]
    return "a fault was still in effect" if slow or unhealed(trace) else ""


def _aftereffect(trace: Trace, calm: float) -> str:
    """Return a clause on work that a fault has left behind, and that goes away by itself."""
    if server := _still_slow(trace, calm + SETTLED):
        return f"{server} was still serving a request that it had started while it was slow"
    # What a pause has held back reaches the queues only after it. In a storm, they keep growing.
    before, now = (sum(lines(trace, at).values()) for at in (calm + _SERVICE, trace.duration))
    if trace.faults and before > _FEW and now < LEAST * before:
        return f"the backlog was shrinking: the queues went from {before:,} requests to {now:,}"
    return ""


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


def _under_way(trace: Trace) -> int:
    """Return at most how many requests can still be answered. Nobody resends the others."""
    if any(isinstance(fault, Pause) for fault in unhealed(trace)):
        return len(trace.history())
    queues, down = lines(trace, trace.duration), still_down(trace)
    queued = sum(size for (server, _), size in queues.items() if server not in down)
    return int(queued) + len(trace.select("flight"))


def _most_succeed(since: float, until: float, trace: Trace) -> Verdict:
    name, percent = f"{LEAST:.0%} of requests succeed", failed(trace, since, until)
    period = f"{since:,.0f} to {until:,.0f} ms"
    text = f"From {period}, {percent:.0f}% of the requests failed."
    sent = [op for op in trace.history() if since <= (op.call_ms or 0.0) < until]
    if len(sent) < _FEW:
        return Verdict(name, "undecided", f"Too few requests were sent from {period} to tell.")
    # `failed` counts only the answers of that time, which says little if a fault holds them up.
    overdue = [op for op in sent if _waited(trace, op) > _PATIENCE]
    if any(op.return_ms is None or op.return_ms >= until for op in overdue):
        percent = 100 * sum(op.status == "fail" for op in sent) / len(sent)
        waiting = 100 * sum(op.return_ms is None for op in overdue) / len(sent)
        text = f"Of the {len(sent):,} requests sent from {period}, {percent:.0f}% failed"
        text += (
            f", and {waiting:.0f}% have waited over a second with no answer." if waiting else "."
        )
        lost = max(0.0, waiting - 100 * _under_way(trace) / len(sent))
        if lost:
            text = f"From {period}, {percent:.0f}% of the requests failed"
            text += f", and {lost:.0f}% were lost with no answer."
        percent, waiting = percent + lost, waiting - lost
        if percent <= 100 * (1 - LEAST) < percent + waiting:
            return Verdict(name, "undecided", text)
    if percent <= 100 * (1 - LEAST):
        return Verdict(name, "ok", text)
    stops = (fault for fault in trace.faults if isinstance(fault, Crash | Pause | PowerLoss))
    if any("users" in fault.nodes and fault.at < until for fault in stops):
        # The errors that open a breaker would weigh more than in a whole period.
        text += " But a fault stopped the users, so some of the usual traffic is missing."
        return Verdict(name, "undecided", text)
    # The last error puts the red label on the server that sent it.
    errors = trace.select("deliver", "lb", "fail", until=until)
    last = [event.cause for event in errors[-1:] if event.cause is not None]
    tag = f"{percent:.0f}% of all requests fail"
    return Verdict(name, "violated", text, until, tuple(last), tag=tag)
