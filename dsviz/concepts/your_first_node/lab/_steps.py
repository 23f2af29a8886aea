"""The check of each step of lab 00. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.your_first_node.lab import _situations as faults
from dsviz.concepts.your_first_node.lab._cluster import shop
from dsviz.concepts.your_first_node.lab._properties import (
    COMPACTED,
    COUNTED,
    DURABLE,
    peers_know_the_total,
)
from dsviz.concepts.your_first_node.lab._situations import CALM, RUNS, SALES
from dsviz.grading.kit import Setting, step
from dsviz.grading.lab import Property


def _small(sales: int, properties: tuple[Property, ...], settle: float = 110) -> Setting:
    """Return a run with one server, which is short enough to follow."""
    return replace(
        RUNS, cluster=partial(shop, SALES[:sales], 1, settle=settle), promises=properties
    )


def _with(server: str, client: str = "Client") -> dict[str, str]:
    return {"Server": server, "Client": client}


THREE = _small(3, COUNTED)
CHECKS = (
    step("reply", _small(2, COUNTED, 20), {"Server": "BasicServer"}, CALM),
    step(
        "send",
        _small(3, COUNTED, 20),
        _with("BasicServer", "BasicClient"),
        CALM,
        faults.DUPLICATE_REPLY,
    ),
    step(
        "retry",
        _small(1, COUNTED),
        _with("BasicServer"),
        faults.LOST_REQUEST,
        replace(faults.LOST_RETRY, setting=THREE),
        replace(faults.LOST_REQUEST, setting=THREE),
    ),
    step(
        "deduplicate",
        _small(1, COUNTED),
        _with("IdempotentServer"),
        faults.LOST_REPLY,
        replace(CALM, setting=THREE),
    ),
    step("crash", THREE, _with("LoggingServer"), faults.CRASH, faults.RETRY_AFTER_CRASH),
    step("power", _small(3, DURABLE), _with("DurableServer"), faults.POWER_FAILURE, CALM),
    step(
        "broadcast",
        replace(RUNS, promises=(*DURABLE, peers_know_the_total)),
        _with("ReportingServer"),
        replace(CALM, setting=replace(RUNS, cluster=partial(shop, SALES[:3], 3, settle=110))),
        faults.LOST_TOTALS,
    ),
    step("snapshot", _small(7, COMPACTED), _with("Server"), faults.LATE_POWER_FAILURE, CALM),
)
