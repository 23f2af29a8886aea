"""Small runs for the players of lesson 05. They take the node classes that the lesson defines."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.verdict import Verdict
from dsviz.concepts.idempotence.cluster import Owner
from dsviz.sim.faults import Delay, Loss
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.views import Log, Table

WIRE = 5.0  # ms from any node to any other


def ledger_and_keys(node: Node) -> list[Log | Table]:
    """Return the data views of the lesson's servers: the ledger, and the customer's key."""
    ledger = [Log("Ledger", node.ledger)] if hasattr(node, "ledger") else []
    stored = node.disk.read("k1")
    keys = Table("Stored keys", {"k1": stored} if stored else {}, ("key", "value"))
    return [*ledger] if node.name == "provider" else [*ledger, keys]


def _payer(trace: Trace) -> str:
    return "provider" if "provider" in trace.nodes else "server"


def ledger_entries(trace: Trace) -> int:
    """Return how many payments were made: by the provider if there is one, else by the server."""
    return len(trace.shown(_payer(trace), "ledger")[-1][1])


def paid_once(trace: Trace) -> Verdict:
    """Check that the one payment is made at most once, and that it is made if it is confirmed."""
    name, entries = "paid once", ledger_entries(trace)
    paid = next((at for at, status in trace.shown("customer", "status") if status == "paid"), None)
    if entries > 1:
        sentence = f"The customer meant to pay once, but the ledger has {entries} entries."
        duplicates = tuple((_payer(trace), number) for number in range(2, entries + 1))
        return Verdict(name, "violated", sentence, paid or trace.duration, entries=duplicates)
    if entries == 1:
        return Verdict(name, "ok", "The ledger has exactly one entry.")
    if paid is None:
        return Verdict(name, "undecided", "The payment was still unanswered when the run ended.")
    sentence = f"The payment was confirmed at {paid:,.0f} ms, but the ledger is empty."
    return Verdict(name, "violated", sentence, paid, entries=(("server", "k1"),))


def one_payment(customer: Node, server: Node, provider: Node | None = None) -> Scenario:
    """Return a customer who makes one payment. Every message takes 5 ms, and a commit no time."""
    nodes = {"customer": customer, "server": server} | ({"provider": provider} if provider else {})
    return Scenario("One payment", nodes, 600, Network(WIRE), checks=(paid_once,), sync_ms=0.0)


def lossy(customer: Node, server: Node, loss: float) -> Scenario:
    """Return one payment on a network that loses this share of all messages."""
    faults = (Loss(loss),) if loss else ()
    return replace(one_payment(customer, server), duration=4000, faults=faults)


def duplicates(payment: Scenario, count: int) -> int:
    """Run a payment with `count` seeds, and return the total of extra ledger entries."""
    return sum(max(ledger_entries(payment.run(seed)) - 1, 0) for seed in range(count))


def last_update_wins(trace: Trace) -> Verdict:
    """Check that the card ends with the limit that was requested last."""
    wanted, (since, limit) = trace.history()[-1].value, trace.shown("card", "limit")[-1]
    sentence = f"The last limit that Ann requested is {wanted}, and the card's limit is {limit}."
    if limit == wanted:
        return Verdict("last update wins", "ok", sentence)
    return Verdict("last update wins", "violated", sentence, since, entries=(("card", str(limit)),))


def late_update(card: Node) -> Scenario:
    """Return Ann setting a card's limit to 50 and then to 80; her first message is 3 s late."""
    updates = (Op("set", "limit", 50, "card", 20), Op("set", "limit", 80, "card", 1000))
    nodes = {"ann": Owner(operations=updates), "card": card}
    late = Delay(3000, "ann", "card", at=0, duration=100)
    return Scenario("A late update", nodes, 4000, Network(WIRE), (late,), (last_update_wins,))
