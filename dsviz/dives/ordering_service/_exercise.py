"""The goal of the exercise: a saga that finishes its compensation after a crash."""

from __future__ import annotations

from dsviz.check._goals import require, run, safe_runs
from dsviz.dives.ordering_service import saga
from dsviz.sim.faults import Crash, Cut, Restart

_CASES = {
    "The first refund request is lost.": (),
    "Every refund request is lost for 700 ms.": (Cut("shop", "psp", at=190, duration=620),),
    "The first refund request is lost, and the shop is down for half a second.": (
        Crash("shop", at=190),
        Restart("shop", at=690),
    ),
}


def goal(booking: saga.BaseBooking) -> str:
    """Ada is refunded and Bob keeps the seat, however often the request is lost."""
    sale = saga.lost_refund(booking)
    for when, faults in _CASES.items():
        trace = run(sale.branch(*faults), when)
        require("ada" in saga.final(trace, "psp", "refunded"), f"{when} Ada is never refunded.")
        require("bob" in saga.final(trace, "shop", "confirmed"), f"{when} Bob loses his seat.")
    safe_runs(sale, range(50), saga.CRASHES, "The shop crashes.")
    return "Ada is refunded after a crash, and even if the request is lost again."
