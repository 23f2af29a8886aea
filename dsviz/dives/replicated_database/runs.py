"""The runs of the deep dive: each piece with what breaks without it, and the game day."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise
from typing import Any

from dsviz.check.causes import _answer
from dsviz.check.delivery import Delivery, Item, operations
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.content._cast import Cast
from dsviz.dives.replicated_database import _views
from dsviz.dives.replicated_database.nodes import MEMBERS, MONITORS, Member, Teller, Watch
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import Crash, Cut, Fault, Pause, PowerLoss, Restart, Slow
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import Operation
from dsviz.views import with_label

TELLERS = ("t1", "t2")


def audited(trace: Trace) -> list[Item]:
    """Return what the database holds when it is asked for the last time."""
    found = [row for row in trace if row.what == "ok" and row.node == "auditor"]
    entries = found[-1][5]["result"] if found else ()
    return [Item(key, value, found[-1][0], found[-1][1]) for key, value in entries if key]


_delivery = Delivery(operations("write"), audited, ("lost", "duplicate"), name="acked writes stay")


def lost(trace: Trace) -> list[Operation]:
    """Return the writes that were acknowledged, and are gone when the auditor asks."""
    there = {item.key for item in audited(trace)}
    writes = (op for op in trace.history() if op.f == "write" and op.status == "ok")
    return [op for op in writes if there and op.key not in there]


def missed(trace: Trace) -> list[tuple[Operation, Operation]]:
    """Return (write, read) for each read that did not find a write its client knew to be done."""
    history = trace.history()
    done = {op.key: op for op in history if op.f == "write" and op.status == "ok"}
    reads = [op for op in history if op.f == "read" and op.status == "ok" and op.result is None]
    pairs = [(done[read.key], read) for read in reads if read.key in done]
    return [(own, read) for own, read in pairs if (own.return_ms or 0.0) < (read.call_ms or 0.0)]


@labeled("acked writes survive")
def acked_writes_stay(trace: Trace) -> Verdict:
    """Judge: what was acknowledged is there when the auditor asks, once."""
    audits = [op for op in trace.history() if op.f == "audit"]
    if not audited(trace) or audits[-1].status != "ok":
        return Verdict("acked writes stay", "undecided", "The final audit did not complete.")
    verdict = _delivery(trace)
    doubt = _why_the_audit_proves_no_loss(trace, audits[-1]) if lost(trace) else ""
    return Verdict("acked writes stay", "undecided", doubt) if doubt else verdict


def _why_the_audit_proves_no_loss(trace: Trace, audit: Operation) -> str:
    """Return a sentence if the audit came too early, or reached a primary that was replaced."""
    answer = _answer(trace, audit.id)
    if answer is None:
        return ""
    epochs = {
        member: max((n for at, n in trace.shown(member, "epoch") if at <= answer.time), default=0)
        for member in MEMBERS
    }
    if epochs[str(answer.peer)] < max(epochs.values()):
        return f"The final audit read the old primary {answer.peer}, which lacks the newer writes."
    gone = lost(trace)
    if all((op.return_ms or 0.0) > answer.sent_at for op in gone):
        return f"Write {gone[0].key} was acknowledged only after the final audit."
    return ""


@labeled("read your writes")
def own_writes_are_seen(trace: Trace) -> Verdict:
    """Judge: who looks for a write that it was told is done finds it."""
    return _own_writes_are_seen(trace, 0.0)


def _own_writes_are_seen(trace: Trace, since: float) -> Verdict:
    name = "own writes are seen"
    pairs = [(own, read) for own, read in missed(trace) if (read.return_ms or 0.0) >= since]
    if not pairs:
        period = f" from {since:,.0f} ms on" if since else ""
        return Verdict(name, "ok", f"Every client saw its own writes{period}.")
    own, read = pairs[0]
    text = f"Client {read.process} did not find {read.key} at {read.return_ms:,.0f} ms, although "
    text += f"its write was acknowledged at {own.return_ms:,.0f} ms."
    events = events_of(trace, own.id, read.id)
    return Verdict(name, "violated", text, read.return_ms, events, (own.id, read.id), tag="stale")


def broken(trace: Trace) -> dict[str, list[float]]:
    """Return when each promise was broken, in ms: the lamps of the dashboard."""
    return {
        "acked writes stay": [op.return_ms or 0.0 for op in lost(trace)],
        "own writes are seen": [read.return_ms or 0.0 for _, read in missed(trace)],
    }


CHECKS = (acked_writes_stay, own_writes_are_seen)


def database(
    name: str,
    faults: Sequence[Fault] = (),
    until: float = 3000.0,
    every: float = 100.0,
    token: bool = False,
    rest: float = 1500.0,
    **member: Any,
) -> Scenario:
    """Return a database with two tellers: each writes every `every` ms until `until`, and reads its
    write at c a little later. `rest` ms after that an auditor asks what is there."""

    def work(teller: str, first: float) -> tuple[Op, ...]:
        ops = []
        for number in range(int((until - first) / every)):
            at = first + number * every
            key = f"{teller}.{number}"
            ops += [Op("write", key, number, "a", at), Op("read", key, None, "c", at + 30)]
        return tuple(ops)

    nodes: dict[str, Node] = {
        teller: Teller(operations=work(teller, 50 + number * every / 2), timeout=1e9, token=token)
        for number, teller in enumerate(TELLERS)
    }
    nodes["auditor"] = with_label(
        "auditor", Teller(operations=(FinalRead("audit", "", to="a", at=until + rest),))
    )
    nodes |= dict.fromkeys(MEMBERS, Member(clients=tuple(nodes), **member))
    nodes |= dict.fromkeys(MONITORS, Watch())
    return Scenario(
        name, nodes, until + rest + 200, Network(1.0), tuple(faults), CHECKS, sync_ms=2.0
    )


def behind(trace: Trace, follower: str = "c") -> list[tuple[float, float]]:
    """Return how many entries a server had still to apply, compared with the one that had most."""
    applied = dict.fromkeys(MEMBERS, 0)
    found: list[tuple[float, float]] = []
    for at, member, number in sorted(
        (at, m, n) for m in MEMBERS for at, n in trace.shown(m, "applied")
    ):
        applied[member] = number
        found.append((at, float(max(applied.values()) - applied[follower])))
    return found


# Piece by piece: what breaks without it ---------------------------------------------------------


def leader_dies(waits_for: int = 1) -> Scenario:
    """Return a run in which a loses its power for good. Others have a write 200 ms later."""
    return database("the leader dies", (PowerLoss("a", 1015),), lag=200.0, waits_for=waits_for)


def two_die(asks: int = 2) -> Scenario:
    """Return a run in which c hears nothing of a for a while; then a and b lose their power. b is
    back after 1.5 s."""
    faults = (
        Cut("a", "c", at=700, duration=400),
        PowerLoss(("a", "b"), at=1015),
        Restart("b", at=2500),
    )
    return database("two die", faults, asks=asks)


def leader_sleeps(once: bool = True) -> Scenario:
    """Return a run in which a stands still for 1.5 s, just when it has a write in its log."""
    return database("the leader sleeps", (Pause("a", at=1007, duration=1500),), once=once)


def slow_reader(token: bool = False) -> Scenario:
    """Return a run in which c needs 60 times as long to apply a write, for a second."""
    faults = (Slow("c", 60, at=1000, duration=1000),)
    return database("a slow reader", faults, apply_ms=5.0, token=token)


def silence(trace: Trace, since: float = 0.0, until: float = float("inf")) -> float:
    """Return for how many ms at most no write was acknowledged."""
    writes = (op for op in trace.history() if op.f == "write" and op.status == "ok")
    times = sorted(op.return_ms or 0.0 for op in writes)
    return max(
        (later - before for before, later in pairwise(times) if since <= later and before < until),
        default=0.0,
    )


# The game day -----------------------------------------------------------------------------------

#: What goes wrong, and from when until when the dashboard shows it.
INCIDENTS: dict[str, tuple[float, float, tuple[Fault, ...]]] = {
    "G1": (1500, 3500, (Crash("a", at=2045), Restart("a", at=2095))),
    "G2": (4500, 8500, (PowerLoss("a", at=5000), Restart("a", at=8000))),
    "G3": (9500, 12_500, (Slow("c", 60, at=10_000, duration=1500),)),
    "G4": (12_500, 15_500, (Pause("b", at=13_000, duration=1500),)),
    "G5": (
        16_000,
        20_500,
        (
            Cut("a", "b", at=16_500, duration=1000),
            PowerLoss(("a", "c"), at=17_300),
            Restart("a", at=19_500),
            Restart("c", at=19_600),
        ),
    ),
}


def game_day(last: str = "G5", **options: Any) -> Scenario:
    """Return the run with the incidents up to the `last`: 10 writes a second, as many reads."""
    faults = [fault for name, one in INCIDENTS.items() if name <= last for fault in one[2]]
    how: dict[str, Any] = {"apply_ms": 5.0} | options
    since, until, _ = INCIDENTS[last]
    day = database("game day", faults, until + 500, 200.0, **how)
    views = partial(
        _views.of_incident, incident=last, since=since, asks=how.get("asks", Member.asks)
    )
    return Cast(__file__, "day")(replace(day, _views=views))


#: What the dashboard calls the entries of `broken`.
INVARIANTS = ("acked writes survive", "read your writes")


def dashboard(trace: Trace, incident: str) -> dict[str, Any]:
    """Return what `charts.dashboard` shows of an incident."""
    since, until, _ = INCIDENTS[incident]
    lines = {"replay lag of c, records": behind(trace)}
    lamps = dict(zip(INVARIANTS, broken(trace).values(), strict=True))
    responses = {"commits": "write", "reads": "read"}
    return {"since": since, "until": until, "responses": responses, "lamps": lamps, "lines": lines}


def cost(trace: Trace, incident: str) -> str:
    """Return what an incident cost, as a sentence for the run book."""
    since, until, _ = INCIDENTS[incident]
    gone = [op for op in lost(trace) if since <= (op.return_ms or 0.0) < until]
    old = [read for _, read in missed(trace) if since <= (read.return_ms or 0.0) < until]
    silent = silence(trace, since, until)
    text = f"Acknowledged writes lost: {len(gone)}. Longest gap between commits: {silent:,.0f} ms."
    return text + (f" Stale reads: {len(old)}." if old else "")
