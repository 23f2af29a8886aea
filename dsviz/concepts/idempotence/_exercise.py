"""The goal of the exercise: a payment that takes two commits is still made once."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import extra_test, require, run, safe_runs
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.idempotence import demos, system
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.sim.node import Node
from dsviz.trace import Message

_CRASHES = Schedule(("Crash",), count=(1, 2), nodes=("server",), until=0.2)
_FIRST_CRASH = Crash("server", at=30), Restart("server", at=60)
_CASES = {
    "": (),
    "the response is lost": (Cut("server", "customer", at=20, duration=100),),
    "the server crashes between its two commits": _FIRST_CRASH,
    "the server crashes during the payment, and again during the retry": (
        *_FIRST_CRASH,
        Crash("server", at=230),
        Restart("server", at=260),
    ),
    "the response is lost, and then the server restarts": (
        Cut("server", "customer", at=20, duration=100),
        Crash("server", at=130),
        Restart("server", at=160),
    ),
}


class _PaysTwice(system.Customer):
    """Makes a second payment of the same amount, with a new key, at 100 ms."""

    def on_ok(self, msg: Message) -> None:
        super().on_ok(msg)  # type: ignore[no-untyped-call]  # the notebook's code has no types
        if self.key == "k1":
            self.key, self.status = "k2", "waiting"
            self.set_timer("send", max(0, 100 - self.now))


def goal(server: Node) -> str:
    """The payment is made once and confirmed, with two commits."""
    payment = demos.one_payment(system.Customer(), server)
    safe_runs(payment, range(50), _CRASHES)
    patient = replace(payment, duration=2 * payment.duration)  # a server may refuse a retry
    for what_happens, faults in _CASES.items():
        with extra_test(what_happens):
            is_paid = run(patient.branch(*faults)).shown("customer", "status")[-1][1] == "paid"
            require(is_paid, "The customer keeps retrying, and never gets a confirmation.")
    twice = replace(payment.with_nodes(customer=_PaysTwice()), checks=())
    with extra_test("the server crashes during a second payment, which has a new key"):
        trace = run(twice.branch(Crash("server", at=110), Restart("server", at=140)))
        entries = demos.ledger_entries(trace)
        require(entries == 2, f"The ledger should have 2 entries, but it has {entries}.")
    commits = len(run(payment).select("synced", "server"))
    require(
        commits >= 2, "The server must commit the key before its slow work, and again after it."
    )
    return "The payment is made once and confirmed, after crashes and after a lost response."
