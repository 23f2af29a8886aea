"""Whether the two models of lesson 10 agree, and the customers can see their own orders."""

from __future__ import annotations

from collections import Counter

from dsviz._prose import joined
from dsviz.check._outages import still_down
from dsviz.check.verdict import Verdict, any_workload
from dsviz.sim.faults import DiskStall, Pause
from dsviz.trace import Event, Trace
from dsviz.trace._history import Operation

_AGREE = "models agree"
_MODELS = {"service": "service", "read_model": "read model"}
_PUBLISH_MS = 400  # longer than the playground's slowest polling interval
_APPLY_MS = 20  # a slow read model may need this long to save a row

_Row = tuple[float, str | None]  # when it was added, and its order if the trace tells
_Damage = tuple[str, str]  # a sentence, and a tag for the picture


def missed(trace: Trace) -> list[Operation]:
    """Return the lookups that did not find an order that had been confirmed."""
    answered = [op for op in trace.history() if op.status == "ok"]
    confirmed = {op.key: op.return_ms or 0.0 for op in answered if op.f == "place_order"}
    misses = (op for op in answered if op.f == "find_order" and not op.result)
    return [op for op in misses if op.key in confirmed and confirmed[op.key] <= (op.call_ms or 0)]


def _read_your_writes(trace: Trace) -> Verdict:
    name = "read-your-writes"
    for op in missed(trace):
        text = f"Order {op.key} was confirmed, but the lookup at {op.call_ms:,.0f} ms missed it."
        entries = (("service", op.key),)
        return Verdict(
            name, "violated", text, op.return_ms, (), (op.id,), entries=entries, tag="missing"
        )
    lookups = [op for op in trace.history() if op.f == "find_order"]
    found = [op for op in lookups if op.status == "ok" and op.result]
    if not found:
        return Verdict(name, "undecided", "No lookup of a confirmed order was answered.")
    if len(found) < len(lookups):
        return Verdict(name, "ok", "No answer to a lookup missed a confirmed order.")
    return Verdict(name, "ok", "Every lookup found its order.")


def _order_behind(trace: Trace, event: Event) -> str | None:
    """Return the order of the message that led to an event, directly or through one timer."""
    cause = trace.event(event.cause)
    if cause.what == "timer":
        cause = trace.event(cause.cause)
    body = cause.data.body if cause.what == "deliver" else {}
    return body.get("order", body.get("key"))


def _rows(trace: Trace, node: str) -> tuple[list[_Row], list[_Row]]:
    """Return the rows that a model has in the end, and all that it ever added."""
    rows: list[_Row] = []
    added: list[_Row] = []
    order = None
    for event in trace.select(("write", "state"), node=node):
        # A restart can find a row that was being written at the time of the crash.
        if trace.event(event.cause).what != "start":
            order = _order_behind(trace, event)
        if event.what == "state" and "orders" in event.data:
            new = [(event.time, order)] * (event.data["orders"] - len(rows))
            rows = rows[: event.data["orders"]] + new
            added += new
    return rows, added


def _applied(trace: Trace) -> list[_Row]:
    """Return when the read model added each order."""
    return _rows(trace, "read_model")[1]


def _orders(trace: Trace, node: str) -> Counter[str | None]:
    """Return the orders that a model has, or will have after a restart if it is down."""
    if node in still_down(trace) and not trace.select("write", node=node):
        return Counter()
    return Counter(order for _, order in _rows(trace, node)[0])


def _has_outbox(trace: Trace) -> bool:
    steps = trace.select(("timer", "write"), node="service")
    return any(step.data in ("relay", "tables") for step in steps)


def _is_being_saved(trace: Trace, node: str, order: str | None) -> bool:
    """Return whether a crash or a stall has left it open if a write for this order survives."""
    if node not in still_down(trace) and not _is_frozen(trace, node):
        return False
    last = trace.select(("write", "synced"), node=node)[-1:]
    return any(step.what == "write" and _order_behind(trace, step) == order for step in last)


def _is_late(trace: Trace, order: str | None) -> bool:
    """Return whether the model that lacks an order may still get it."""
    end = trace.duration
    messages = trace.select(("deliver", "drop", "flight"), kind="order_placed")
    events = [event for event in messages if event.data.order == order]
    recent = max([end - _APPLY_MS, *(e.time for e in trace.select("crash", node="read_model"))])
    if any(e.what == "flight" or (e.what == "deliver" and e.time > recent) for e in events):
        return True
    if any(_is_being_saved(trace, node, order) for node in _MODELS):
        return True
    steps = [at for at, one in _rows(trace, "service")[0] if one == order]
    steps += [event.sent_at for event in events]
    # A trace does not list the messages that still wait at a stalled node.
    may_wait = _is_frozen(trace, "read_model")
    timers = trace.select("timer", node="service")
    if _has_outbox(trace):
        # An event has left the outbox once it is acknowledged, or a poll has not sent it.
        left = [e.time for e in timers if e.data == "relay" and not may_wait]
        left += [e.time for e in trace.select("deliver", "service", "ack") if e.data.order == order]
        return max(steps, default=0.0) >= max(left, default=0.0)
    if may_wait and not events and any(_order_behind(trace, one) == order for one in timers):
        return True
    # The service has just made one of its two writes, and is about to make the other.
    return (
        len(steps) == 1
        and (steps[0] > end - _PUBLISH_MS or _is_frozen(trace, "service"))
        and not trace.select("crash", node="service", since=steps[0])
    )


def _is_frozen(trace: Trace, node: str) -> bool:
    stalls = (
        one for one in trace.faults if isinstance(one, Pause | DiskStall) and one.node == node
    )
    return any(one.ends is None or one.ends > trace.duration for one in stalls)


def _repeated(order: str | None, model: str, times: int) -> _Damage:
    often = "twice" if times == 2 else f"{times} times"
    return f"Order {order} is in the {model} model {often}.", f"{order} counted {often}"


def _missing(orders: list[str], model: str) -> _Damage:
    rest = f"missing from the {model} model for good."
    if len(orders) == 1:
        return f"Order {orders[0]} is {rest}", f"{orders[0]} is missing"
    named = orders if len(orders) <= 3 else [*orders[:2], f"{len(orders) - 2} more"]
    return f"Orders {joined(named)} are {rest}", f"{len(orders)} orders missing"


def _disagreement(trace: Trace, wrong: list[_Damage], *more: str) -> Verdict:
    sentences, tags = zip(*wrong[-3:], strict=True)
    text = " ".join([*sentences, *more])
    return Verdict(_AGREE, "violated", text, trace.duration, tag=tags[0], _final=True)


@any_workload
def models_agree(trace: Trace) -> Verdict:
    written, counted = (_orders(trace, node) for node in _MODELS)
    counts = (
        f"The write model has {written.total()} and the read model has counted {counted.total()}."
    )
    is_traced = None not in written + counted  # a reader's own class may add rows in other ways
    if written == counted or (not is_traced and written.total() == counted.total()):
        if down := [f"the {_MODELS[node]}" for node in still_down(trace) if node in _MODELS]:
            text = f"The models agree so far, but a restart of {joined(down)} may change that."
            return Verdict(_AGREE, "undecided", text)
        return Verdict(_AGREE, "ok", counts, _final=True)
    if not is_traced:
        return Verdict(_AGREE, "violated", counts, trace.duration, _final=True)
    wrong, late = [], []
    lost: dict[str, list[str]] = {}
    for order in sorted(written + counted, key=str):
        if written[order] == counted[order]:
            continue
        ahead, behind = ("read", "write") if counted[order] > written[order] else ("write", "read")
        if (times := max(written[order], counted[order])) > 1:
            wrong.append(_repeated(order, ahead, times))
        if written[order] and counted[order]:
            continue
        if _is_late(trace, order):
            late.append(f"Order {order} has not reached the {behind} model yet.")
        else:
            lost.setdefault(behind, []).append(str(order))
    wrong += [_missing(orders, model) for model, orders in lost.items()]
    if wrong:
        return _disagreement(trace, wrong, counts)
    frozen = [_MODELS[node] for node in _MODELS if _is_frozen(trace, node)]
    why = f" The {frozen[0]} is still stalled." if frozen else ""
    return Verdict(_AGREE, "undecided", f"{late[0]} {counts}{why}", _final=True)


def _events_kept(trace: Trace) -> Verdict:
    """Audit a system in which nothing resends an event, and the read model has only its memory."""
    if _has_outbox(trace) or trace.select("write", node="read_model"):
        return Verdict(_AGREE, "ok", "This system may recover an event.")
    crashed = {event.node: event.time for event in trace.select("crash")}
    events = trace.select(("deliver", "drop", "flight"), kind="order_placed")
    since = crashed.get("read_model", 0.0)
    kept = Counter(e.data.order for e in events if e.what != "drop" and e.time >= since)
    # If the service has crashed since it confirmed an order, it will not publish that event now.
    confirmed = {e.data["op"]: trace.event(e.cause).sent_at for e in trace.select("ok")}
    orders = (op for op in trace.history() if op.f == "place_order" and op.id in confirmed)
    due = [str(op.key) for op in orders if confirmed[op.id] <= crashed.get("service", 0.0)]
    if _is_frozen(trace, "read_model"):
        due = []  # their events may be waiting there
    due += [event.data.order for event in events]
    wrong = [_repeated(order, "read", times) for order, times in kept.items() if times > 1]
    if lost := [order for order in dict.fromkeys(due) if order not in kept]:
        wrong.append(_missing(lost, "read"))
    if wrong:
        return _disagreement(trace, wrong)
    return Verdict(_AGREE, "ok", "No event was lost or duplicated.")
