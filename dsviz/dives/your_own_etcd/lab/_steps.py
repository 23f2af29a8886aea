"""The check of each step of the capstone. Its first situation is the one that motivates it."""

from __future__ import annotations

from dataclasses import replace

from dsviz.dives.your_own_etcd.lab import _situations as runs
from dsviz.dives.your_own_etcd.lab._properties import (
    BATCHING,
    DURABLE,
    GROUPING,
    JUDGED,
    SERVING,
    TAKING_OVER,
)
from dsviz.grading.kit import Situation, step
from dsviz.grading.lab import Check, Property


def _step(id: str, cls: str, properties: tuple[Property, ...], *situations: Situation) -> Check:
    return step(id, replace(runs.RUNS, promises=properties), {"Store": cls}, *situations)


RETRIES = (runs.LOST_RESPONSE, runs.LATE_REQUEST, runs.RETRY_ELSEWHERE)
BATCHES = (runs.LOAD, runs.STEADY, runs.DEPOSED_WITH_A_BATCH)
CHECKS = (
    _step("execute", "KeyValue", SERVING, runs.PUT_AND_GET),
    _step("swap", "StateMachine", SERVING, runs.LOCK, runs.ZERO, runs.CALM),
    _step("sessions", "SessionStore", SERVING, *RETRIES),
    _step("takeover", "FailoverStore", TAKING_OVER, runs.IDLE_FAILOVER, runs.DEPOSED),
    _step("append", "WalWriter", DURABLE, runs.STEADY, runs.IDLE_FAILOVER),
    _step("recover", "WalReader", DURABLE, *runs.RECOVERIES),
    _step("group", "GroupCommitter", GROUPING, *BATCHES, *runs.COPIES),
    _step("batch", "BatchSender", BATCHING, runs.LOAD, runs.STEADY, *runs.LEADER_CHANGES),
    _step("search", "FastRepairer", BATCHING, runs.FAR_BEHIND, *runs.LEADER_CHANGES),
    _step("snapshot", "Snapshotter", JUDGED, *runs.SNAPSHOTS),
    _step("install", "Store", JUDGED, *runs.INSTALLS),
)
