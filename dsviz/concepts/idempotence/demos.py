"""Small runs for the players of lesson 05. They take the node classes that the lesson defines."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise

from dsviz.check._outages import still_down
from dsviz.check.verdict import Verdict
from dsviz.concepts.idempotence.cluster import Owner
from dsviz.content._cast import Cast
from dsviz.sim._figures import Figure, comparison
from dsviz.sim.faults import Delay, Loss
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.views import Log, Table

WIRE = 5.0  # ms from any node to any other


def ledger_and_keys(node: Node) -> list[Log | Table]:
    """Return the data views of the lesson's servers: the ledger, and the stored keys."""
    ledger = [Log("Ledger", node.ledger)] if hasattr(node, "ledger") else []
    # Our server chooses the provider's keys, so their names are not known in advance.
    names = node.disk._files if node.name == "provider" else ["k1"]
    stored = {name: value for name in names if name != "ledger" and (value := node.disk.read(name))}
    return [*ledger, Table("Stored keys", stored, ("key", "value"))]


def _payer(trace: Trace) -> str:
    return "provider" if "provider" in trace.nodes else "server"


def ledger_entries(trace: Trace) -> int:
    """Return how many payments were made: by the provider if there is one, else by the server."""
    return len(trace.shown(_payer(trace), "ledger")[-1][1])


def _confirmed_at(trace: Trace) -> float | None:
    return next((at for at, status in trace.shown("customer", "status") if status == "paid"), None)


def _entered_at(trace: Trace, number: int) -> float:
    return next(at for at, ledger in trace.shown(_payer(trace), "ledger") if len(ledger) >= number)


def _completed(trace: Trace) -> Iterator[tuple[float, int]]:
    """Yield the payment once it is both in the ledger and confirmed."""
    if (paid := _confirmed_at(trace)) is not None and ledger_entries(trace):
        yield max(paid, _entered_at(trace, 1)), 1


def _key_checks(trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield how a repeated request's key compares with the first, and what has been paid."""
    payer, keys, entries = _payer(trace), [], 0
    title = f"Keys that reached the {payer}"
    for event in trace.select(("deliver", "state"), payer):
        if event.what == "state":
            entries = len(event.data["ledger"]) if "ledger" in event.data else entries
        elif event.data.kind == "pay":
            keys.append(event.data.body.get("key"))
        if len(keys) > 1:
            sign, key = ("=", "same key") if keys[0] == keys[-1] else ("≠", "new key")
            sides = ("first request", keys[0]), sign, ("latest request", keys[-1])
            paid = {0: "nothing paid", 1: "no second payment"}.get(entries, "paid again")
            figure = comparison(
                title, *sides, f"{key}, {paid}", "accepted" if entries == 1 else "wrong"
            )
            yield event.time, payer, figure


def paid_once(trace: Trace) -> Verdict:
    """Check that the one payment is made at most once, and that it is made if it is confirmed."""
    name, entries = "paid once", ledger_entries(trace)
    paid = _confirmed_at(trace)
    if entries > 1:
        sentence = f"The customer meant to pay once, but the ledger has {entries} entries."
        duplicates = tuple((_payer(trace), number) for number in range(2, entries + 1))
        at = max(paid or 0.0, _entered_at(trace, 2))
        tag = "paid twice" if entries == 2 else f"paid {entries} times"
        return Verdict(name, "violated", sentence, at, entries=duplicates, tag=tag)
    if entries == 1 and trace.select("flight", kind="pay"):
        sentence = "The ledger has one entry so far, but another request is still in flight."
        return Verdict(name, "undecided", sentence)
    if entries == 1 and paid is None:
        sentence = "The ledger has exactly one entry, but the customer has had no confirmation."
        return Verdict(name, "ok", sentence)
    if entries == 1:
        return Verdict(name, "ok", "The ledger has exactly one entry.")
    if paid is None:
        return Verdict(name, "undecided", "The payment was still unanswered when the run ended.")
    sentence = f"The payment was confirmed at {paid:,.0f} ms, but the ledger is empty."
    ledgers = pairwise(trace.shown(_payer(trace), "ledger"))
    at = max([paid, *(at for (_, before), (at, now) in ledgers if before and not now)])
    tag = "confirmed, not paid"
    return Verdict(name, "violated", sentence, at, entries=(("server", "k1"),), tag=tag)


def one_payment(customer: Node, server: Node, provider: Node | None = None) -> Scenario:
    """Return a customer who makes one payment. Every message takes 5 ms, and a commit no time."""
    nodes = {"customer": customer, "server": server} | ({"provider": provider} if provider else {})
    made = Scenario("One payment", nodes, 600, Network(WIRE), checks=(paid_once,), sync_ms=0.0)
    return Cast(__file__)(replace(made, _views=_key_checks))


def abandoned_payment(customer: Node, server: Node, provider: Node) -> Scenario:
    """Return one payment whose what-ifs ask whether the server finishes it, confirmed or not."""
    return replace(one_payment(customer, server, provider), name="An abandoned payment")


def lossy(customer: Node, server: Node, loss: float) -> Scenario:
    """Return one payment on a network that loses this share of all messages."""
    faults = (Loss(loss),) if loss else ()
    return replace(one_payment(customer, server), duration=4000, faults=faults)


def duplicates(payment: Scenario, count: int) -> int:
    """Run a payment with `count` seeds, and return the total of extra ledger entries."""
    return sum(max(ledger_entries(payment.run(seed)) - 1, 0) for seed in range(count))


def last_update_wins(trace: Trace) -> Verdict:
    """Check that the card ends with the limit that was requested last."""
    name, history = "last update wins", trace.history()
    if not history:
        return Verdict(name, "undecided", "Ann has not requested any limit.")
    last, limits = history[-1], trace.shown("card", "limit")
    wanted, (since, limit) = last.value, limits[-1]
    requested = f"The last limit that Ann requested is {wanted}"
    sentence = f"{requested}, and the card's limit is {limit}."
    if limit == wanted:
        if "card" in still_down(trace):
            return Verdict(name, "undecided", f"{requested}, but the card is down.")
        if any(event.data.value != wanted for event in trace.select("flight", kind="set")):
            return Verdict(name, "undecided", f"{sentence} An older update is still in flight.")
        return Verdict(name, "ok", sentence)
    applied = [at for at, value in limits if value == wanted]
    if not applied and last.status != "ok":
        return Verdict(name, "undecided", f"{requested}, but it has not been applied yet.")
    # A later restart resets the limit, which must not hide an update that had overwritten it.
    starts = {event.time for event in trace.select("start", node="card")}
    updates = [(at, value) for at, value in limits if at not in starts]
    if since in starts and updates and updates[-1][1] != wanted:
        since, limit = updates[-1]
        sentence = f"{requested}, but the card's limit was set to {limit} at {since:,.0f} ms."
    elif since in starts and applied:
        sentence = f"{requested}, but a restart has reset it to {limit}."
        if last.status != "ok":
            return Verdict(name, "undecided", f"{sentence} Her request was never confirmed.")
    return Verdict(name, "violated", sentence, since, entries=(("card", str(limit)),))


def late_update(card: Node) -> Scenario:
    """Return Ann setting a card's limit to 50 and then to 80; her first message is 3 s late."""
    updates = (Op("set", "limit", 50, "card", 20), Op("set", "limit", 80, "card", 1000))
    nodes = {"ann": Owner(operations=updates), "card": card}
    late = Delay(3000, "ann", "card", at=0, duration=100)
    made = Scenario("A late update", nodes, 4000, Network(WIRE), (late,), (last_update_wins,))
    return Cast(__file__, "card")(made)
