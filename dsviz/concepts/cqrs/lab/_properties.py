"""What the runs of lab 10 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import Liveness, last_fault
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.cqrs.lab import _invariants as invariants
from dsviz.concepts.cqrs.lab._cluster import ASKED_SHOP, REPLAY, SETTLED, SHOWN, SOON, STOCK
from dsviz.concepts.cqrs.lab._hints import with_switch
from dsviz.concepts.cqrs.lab._invariants import NEW, OLD
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def quiet_since(trace: Trace) -> float:
    """Return from when on nothing has gone wrong, and nothing was to be made again."""
    ended = [op.return_ms or 0.0 for op in trace.history() if op.f == "rebuild"]
    return max(last_fault(trace), *ended, 0.0)


def pages_are_right(trace: Trace) -> Verdict:
    """Check that a customer's page counts each of their orders once."""
    name, history, quiet = "pages are right", trace.history(), quiet_since(trace)
    rebuilt = any(op.f == "rebuild" for op in history)
    stored: dict[str, list[Operation]] = {}
    for op in sorted(history, key=lambda op: op.returned or 1 << 60):
        mine = stored.setdefault(op.process, [])
        if op.f == "place_order" and op.status == "ok":
            mine.append(op)
        elif op.f == "read" and op.status == "ok" and mine:
            worth = [OLD, NEW] if rebuilt else [OLD]
            worth = [NEW] if rebuilt and (op.call_ms or 0.0) > quiet + SETTLED + REPLAY else worth
            right = [len(mine) * points for points in worth]
            if op.result not in (*right, ASKED_SHOP):
                said = f"{op.process} had placed order {mine[-1].value} ({len(mine)} in all)"
                said += f", but at {op.return_ms:,.0f} ms its page had {op.result} points"
                said += f" instead of {' or '.join(map(str, right))}"
                return broken(name, trace, said, mine[-1], op, label="read-your-writes")
    return Verdict(name, "ok", "Every page counted each order once.")


def view_catches_up(trace: Trace) -> Verdict:
    """Check that a query without a token finds every order once the faults are over."""
    name, history, quiet = "the view catches up", trace.history(), quiet_since(trace)
    worth = NEW if any(op.f == "rebuild" for op in history) else OLD
    settled = quiet + SETTLED + (REPLAY if worth == NEW else 0.0)
    for op in history:
        called = op.call_ms or 0.0
        if op.process == "v" and op.status == "ok" and called > settled:
            mine = [o for o in history if o.process == op.key and o.f == "place_order"]
            times = [o.return_ms or 0.0 for o in mine if o.status == "ok"]
            due = worth * sum(at < called - SHOWN for at in times)
            if op.result < due or op.result > worth * len(times):
                said = f"at {called:,.0f} ms the page of {op.key} had {op.result} points instead of"
                said += f" {due}, although there had been no fault since {quiet:,.0f} ms"
                return broken(name, trace, said, op)
    return Verdict(name, "ok", "The view caught up.")


@with_switch
def points_stay(trace: Trace) -> Verdict:
    """Check that a customer's points never decrease."""
    name, most = "points stay", dict[str, Operation]()
    for op in trace.history():
        if op.process == "v" and op.status == "ok":
            best = most.get(op.key, op)
            if (best.returned or 0) < op.invoked and op.result < best.result:
                said = (
                    f"the visitor saw {best.result} points for {op.key} at {best.return_ms:,.0f} ms"
                )
                said += f", and {op.result} at {op.return_ms:,.0f} ms"
                return broken(name, trace, said, best, op, label="points never decrease")
            most[op.key] = op if op.result >= best.result else best
    return Verdict(name, "ok", "No total ever decreased.")


def stock_is_kept(trace: Trace) -> Verdict:
    """Check that each shop sells its whole stock, and no more."""
    name, label = "the stock is kept", "stock is enforced"
    orders = [op for op in trace.history() if op.f == "place_order"]
    home = {event.data["op"]: event.data["to"] for event in trace.select("invoke")}
    for op in orders:
        same = [one for one in orders if (one.key, home[one.id]) == (op.key, home[op.id])]
        sold = [one for one in same if one.status == "ok"]
        if len(sold) > STOCK:
            said = f"shop {home[op.id]} sold {len(sold)} of item {op.key}"
            return broken(name, trace, f"{said}, but had only {STOCK}", *sold, label=label)
        taken = [one for one in same if one.status != "fail" and one.invoked < (op.returned or 0)]
        if op.status == "fail" and len(taken) < STOCK:
            said = f"order {op.value} was rejected as sold out at {op.return_ms:,.0f} ms"
            said += f", but only {len(taken)} of {STOCK} had been ordered"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Each shop sold its stock and no more.")


def answered_soon(trace: Trace) -> Verdict:
    """Check that nobody waits for a page for long, whatever the view has missed."""
    name = "nobody waits for long"
    for op in trace.history():
        due = (op.call_ms or 0.0) + SOON
        if op.f == "read" and due < min(op.return_ms or trace.duration, trace.duration):
            said = (
                f"{op.process} asked for its page at {op.call_ms:,.0f} ms and still had no answer"
            )
            return broken(name, trace, f"{said} at {due:,.0f} ms", op, label="prompt answers")
    return Verdict(name, "ok", "Every query was answered promptly.")


def shops_are_spared(trace: Trace) -> Verdict:
    """Check that as long as nothing is wrong, the view answers."""
    name = "shops are spared"
    for event in trace.select("deliver", kind="behind"):
        said = f"the view gave up at {event.time:,.0f} ms and told {event.node} to ask the shop"
        return Verdict(name, "violated", said, event.time, (event.seq,))
    return Verdict(name, "ok", "The view answered.")


@labeled("requests are answered after recovery")
def recovers(trace: Trace) -> Verdict:
    """Check that each request after the last fault is answered in time."""
    return Liveness(SETTLED, name="it goes on")(trace)


PROTOCOL = with_switch(invariants.follows_the_protocol)
PROMISES = (
    no_errors,
    PROTOCOL,
    pages_are_right,
    stock_is_kept,
    points_stay,
    view_catches_up,
    recovers,
)
RULES = {
    invariants.SAME: Rule(1, "Do you look for the order in the list before anything else?"),
    "the stock is kept": Rule(2),
    invariants.ORDER_SAVED: Rule(2, "If the power fails right now, what is on the disk?"),
    "pages are right": Rule(3),
    "points stay": Rule(4),
    invariants.MONOTONIC: Rule(4),
    invariants.PAGE_SAVED: Rule(4, "If the power fails right now, what will the next page say?"),
    "nobody waits for long": Rule(5, cost=True),
    "shops are spared": Rule(6, cost=True),
    "the view catches up": Rule(7),
    "the rebuild is finished": Rule(7, step_only=True),  # its runs end before the deadline
    "a repeat does not restart the rebuild": Rule(7, step_only=True),
    "it goes on": Rule(7),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
    invariants.REBUILD_SAVED: Rule(9, "If the view crashes right now, who restarts the rebuild?"),
}
