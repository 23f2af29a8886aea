"""The check of each step of lab 24."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.rate_limiting.lab import _situations as runs
from dsviz.concepts.rate_limiting.lab._cluster import SETTLE, FavorsG1, ReservesOnly
from dsviz.concepts.rate_limiting.lab._properties import (
    BASIC,
    shares_fit_the_limit,
    shares_follow_the_traffic,
)
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Situation, step
from dsviz.sim.node import Node


def _with(coordinator: type[Node], *chosen: Situation) -> list[Situation]:
    """Return the situations with a stand-in for the coordinator, which is not written yet."""
    partners = {"Coordinator": coordinator}
    return [replace(s, setting=replace(s.setting or runs.ONE, partners=partners)) for s in chosen]


def _written(gateway: str, coordinator: str) -> dict[str, str]:
    return {"Gateway": gateway, "Coordinator": coordinator}


_LOCAL = replace(runs.ONE, promises=BASIC)
_GRANTED = replace(runs.ONE, promises=(*BASIC, shares_follow_the_traffic))
#: Until step 4, the shares may exceed the limit while they move, but not once they have settled.
_SETTLED = replace(
    runs.ONE,
    promises=(
        *_GRANTED.promises,
        relies_on("operations")(partial(shares_fit_the_limit, since=305 + SETTLE)),
    ),
)

CHECKS = (
    step(
        "refill", _LOCAL, {"Gateway": "BucketGateway"},
        *_with(ReservesOnly, runs.ALONE, runs.IDLE),
    ),
    step(
        "grant", _GRANTED, {"Gateway": "SharingGateway"},
        *_with(FavorsG1, runs.ALONE, runs.BURST, runs.RISES, runs.FALLS),
    ),
    step(
        "divide", _SETTLED, _written("SharingGateway", "FairCoordinator"),
        runs.MOVES, runs.ALONE, runs.EVERYONE,
    ),
    step(
        "handover", runs.ONE, _written("SharingGateway", "CarefulCoordinator"),
        runs.SECOND, runs.MOVES, runs.EVERYONE, runs.UNSEEN, *runs.CLOCKS,
    ),
    step(
        "expire", runs.ONE, _written("LeasingGateway", "CarefulCoordinator"),
        runs.CUT_OFF, runs.SAVED, runs.OUTAGE, runs.PAUSED, runs.GRANTS_LOST, runs.GAP,
    ),
    step(
        "late", runs.ONE, _written("PunctualGateway", "CarefulCoordinator"),
        runs.LATE, runs.TOO_LATE, runs.LAPSE, runs.CUT_OFF, *runs.CLOCKS, runs.REORDERED,
    ),
    step("restart", runs.ONE, _written("Gateway", "CarefulCoordinator"), runs.CRASH_LOOP),
    step(
        "remember", runs.ONE, _written("Gateway", "Coordinator"),
        runs.POWER, runs.NEWEST, runs.STALLED, *runs.CLOCKS,
    ),
)  # fmt: skip
