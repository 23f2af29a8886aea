"""The goal of the exercise: a saga that finishes its compensation after a crash."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import extra_test, require, run, safe_runs
from dsviz.dives.ordering_service import saga
from dsviz.sim.faults import Crash, Cut, Restart

_CASES = {
    "": (),
    "the network drops all refund requests for 700 ms": (Cut("shop", "psp", at=190, duration=620),),
    "the first refund request is lost, and the shop is down for half a second": (
        Crash("shop", at=190),
        Restart("shop", at=690),
    ),
}


def goal(booking: saga.BaseBooking) -> str:
    """Ada is refunded and Bob keeps the seat, however often the request is lost."""
    sale = saga.lost_refund(booking)
    for what_happens, faults in _CASES.items():
        with extra_test(what_happens):
            trace = run(replace(sale, checks=()).branch(*faults))
            require("ada" in saga.final(trace, "psp", "refunded"), "Ada never gets her money back.")
            require("bob" in saga.final(trace, "shop", "confirmed"), "Bob loses his seat.")
            run(sale.branch(*faults))
    with extra_test("the network drops all refund requests for 10 seconds"):
        long = replace(sale, checks=(), duration=sale.duration + 10_000)
        trace = run(long.branch(Cut("shop", "psp", at=190, duration=10_000)))
        require("ada" in saga.final(trace, "psp", "refunded"), "Ada never gets her money back.")
    safe_runs(sale, range(50), saga.CRASHES)
    return "Ada is refunded after a crash, and even if the request is lost again."
