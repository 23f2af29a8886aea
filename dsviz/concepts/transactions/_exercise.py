"""The goal of the exercise: preventing write skew under snapshot isolation."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import require, run
from dsviz.check.serializability import Transaction, transactions
from dsviz.concepts.transactions import cluster, demos, system


def goal(booking: cluster.Session) -> str:
    """Every interleaving books the room exactly once."""
    bookings = []
    for order in demos.interleavings(4):
        # The further turns let a longer transaction finish.
        scenario = demos.interleave(system.RepeatableRead(), {}, booking, booking, order + "AB" * 4)
        history = transactions(run(replace(scenario, checks=())))
        bookings.append(sum(txn.committed and _books(txn) for txn in history))
    twice, never = sum(count > 1 for count in bookings), bookings.count(0)
    require(
        not twice, f"In {twice} of {len(bookings)} interleavings, Ann and Bob both book the room."
    )
    require(not never, f"In {never} of {len(bookings)} interleavings, nobody books the room.")
    return "Every interleaving books the room exactly once."


def _books(txn: Transaction) -> bool:
    """Whether it writes a booking, under the lesson's key or one that both sessions share."""
    return any(
        key == f"booking/{txn.name}" or (key.startswith("booking/") and value == "9:00")
        for key, value in txn.writes.items()
    )
