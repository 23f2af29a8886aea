"""The game day: the booking saga sells a whole show, through five incidents."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from itertools import pairwise
from typing import Any

from dsviz.check.verdict import Verdict, labeled
from dsviz.content._cast import Cast
from dsviz.dives.ordering_service import _sale_nodes, _views, runs, saga
from dsviz.dives.ordering_service._sale_nodes import SEATS
from dsviz.dives.ordering_service.nodes import MailCompany
from dsviz.dives.ordering_service.saga import _recorded
from dsviz.sim.faults import Crash, Delay, Loss, Pause, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_FAULTS = (
    Loss(0.6, "shop", "buyers", 2000, 1000),
    Pause("psp", at=5000, duration=2000),
    Crash("shop", at=10_075),
    Restart("shop", at=10_575),
    Crash("page", at=13_000),
    Restart("page", at=13_500),
    Delay(2000, "shop", "page", 16_000, 2500),
)
#: A charge this close to the end of a run may still be confirmed or refunded.
_SETTLE_MS = 1000
_DAMAGE = {
    "no overselling": "The show was oversold",
    "one confirmation per order": "An order was confirmed a second time",
    "only the owner pays": "An order got neither a seat nor a refund for its charge",
    "no duplicate emails": "A duplicate email was sent",
}


def game_day(
    *, recognizes_retries: bool = True, resumes: bool = True, page_mails: bool = False
) -> Scenario:
    """Return the run with all five incidents, at ten orders per second."""
    orders = tuple(Op("book", "seat", f"o{i + 1:03}", "shop", 50 + 100 * i) for i in range(190))
    shop = _sale_nodes.Shop if resumes else _sale_nodes.ShopWithoutResume
    nodes = {
        "buyers": _sale_nodes.Buyers(operations=orders),
        "shop": shop(recognizes_retries=recognizes_retries),
        "psp": _sale_nodes.Provider(),
        "page": _sale_nodes.Page(mails=page_mails),
        "mailer": _sale_nodes.Mailer(mails=not page_mails),
        "post": MailCompany(),
    }
    day = Scenario("game day", nodes, 20_000, Network(5), _FAULTS, (_invariants,), sync_ms=0)
    return Cast(__file__, "day")(replace(day, _views=_views.incidents))


def _owed(trace: Trace) -> list[tuple[float, str, str]]:
    """Return the overdue or blocked charges: when, the order, and why it may still be settled."""
    found, owed = [], saga._owed(trace)
    for at, order in _recorded(trace, "psp", "charged"):
        if order in owed:
            outage = saga._outage(trace, order)
            if outage or at < trace.duration - _SETTLE_MS:
                found.append((at, order, outage or saga._lateness(trace, order)))
    return found


def _violations(trace: Trace) -> dict[str, list[float]]:
    confirmed = _recorded(trace, "shop", "confirmed")
    owners = {order: at for at, order in confirmed}
    received = [(row.time, row.data.event) for row in trace.select("deliver", kind="mail")]
    return {
        "no overselling": sorted(owners.values())[SEATS:],
        "one confirmation per order": runs.again(confirmed),
        "only the owner pays": [at for at, _, reason in _owed(trace) if not reason],
        "no duplicate emails": runs.again(runs.mailed(trace)) or runs.again(received),
    }


@labeled("invariants hold")
def _invariants(trace: Trace) -> Verdict:
    for name, times in _violations(trace).items():
        if times:
            said = f"{_DAMAGE[name]} at {times[0]:,.0f} ms."
            return Verdict("invariants hold", "violated", said, times[0])
    if waiting := _owed(trace):
        return saga._unsettled("invariants hold", *waiting[0][1:])
    if recent := saga._owed(trace):
        said = (
            f"No invariant is violated so far. The charge of order {recent[0]} is not settled yet."
        )
        return Verdict("invariants hold", "ok", said)
    return Verdict("invariants hold", "ok", "All invariants held.")


def dashboard(trace: Trace, incident: str) -> dict[str, Any]:
    """Return what `charts.dashboard` shows of an incident."""
    since, until, _ = runs.INCIDENTS[incident]
    lines = {
        "unfinished orders": trace.shown("shop", "unfinished"),
        "seats sold, in the read model": trace.shown("page", "sold"),
    }
    return {"since": since, "until": until, "lamps": _violations(trace), "lines": lines}


def _rebuild(trace: Trace) -> float:
    """Return the time in ms from the page's shutdown until it shows new sales again."""
    down = next((row.time for row in trace.select("crash", "page")), trace.duration)
    shown = trace.shown("page", "sold")
    before = max(sold for at, sold in shown if at <= down)
    return next((at for at, sold in shown if sold > before), trace.duration) - down


def cost(trace: Trace, incident: str) -> str:
    """Return what an incident cost, for the run book."""
    since, until, _ = runs.INCIDENTS[incident]

    def within(times: Iterable[float]) -> int:
        return sum(since <= at < until for at in times)

    asked = [op for op in trace.history() if since <= (op.call_ms or 0.0) < until]
    slowest = max((op.return_ms or trace.duration) - (op.call_ms or 0.0) for op in asked)
    full = next((at for at, sold in trace.shown("page", "sold") if sold >= SEATS), trace.duration)
    misled = sum(op.status == "fail" and (op.call_ms or 0.0) < full for op in asked)
    counts = {
        "Expired holds": within(at for at, _ in _recorded(trace, "shop", "released")),
        "Refunded charges": within(at for at, _ in _recorded(trace, "psp", "refunded")),
        "Rejected while the page showed free seats": misled,
    } | {f"Violations of “{name}”": within(times) for name, times in _violations(trace).items()}
    rest = "".join(f" {name}: {count}." for name, count in counts.items() if count)
    if incident == "G2":  # the response times show neither this outage nor the next
        sales = [at for at, _ in _recorded(trace, "shop", "confirmed") if since <= at < until]
        gap = max(later - earlier for earlier, later in pairwise([since, *sales, until]))
        return f"Nothing was sold for {gap:,.0f} ms.{rest}"
    if incident == "G4":
        return f"No sale was lost. The page was down or wrong for {_rebuild(trace):,.0f} ms.{rest}"
    return f"Slowest response: {slowest:,.0f} ms.{rest}"
