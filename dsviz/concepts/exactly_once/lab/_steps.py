"""The check of each step of lab 17. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.exactly_once.lab import _invariants as invariants
from dsviz.concepts.exactly_once.lab._cluster import cluster
from dsviz.concepts.exactly_once.lab._properties import NO_ERRORS, OUTCOME
from dsviz.concepts.exactly_once.lab._situations import DECIDES, REMEMBERS, RUNS, SEES
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading.kit import (
    Setting,
    Situation,
    step,
)
from dsviz.grading.kit.promises import acked_records_survive, broken
from dsviz.grading.lab import Classes, Property
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Pause, PowerLoss, Restart
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

WORKER_OF = {"w1": "p1", "w2": "p2"}


def two_results(classes: Classes, seed: int, over: float, reads: tuple[int, ...] = ()) -> Scenario:
    """Return a run with one result for each worker. o1 is also read at the times in `reads`."""
    made, end = cluster(classes, seed, over), over + 130 if over else 80
    writes = (Op("write", "t", "w1", "p1", 10), Op("write", "t", "w2", "p2", 40))
    looks = (
        *(Op("read", "t", to="o1", at=at) for at in (*reads, end)),
        Op("audit", "t", to="o2", at=end),
    )
    clients = {
        "app": OpenLoop(operations=writes, timeout=600.0),
        "reader": OpenLoop(operations=looks, timeout=60.0),
    }
    return replace(made, nodes={**made.nodes, **clients}, duration=end + 8)


def results_are_committed(trace: Trace) -> Verdict:
    """Check that each result has been committed by the end, unless its worker has crashed."""
    name, label = "goes on", "transactions finish"
    crashed = {fault.node for fault in trace.faults if isinstance(fault, Crash)}
    for op in trace.history():
        if op.value in WORKER_OF and op.status != "ok" and WORKER_OF[op.value] not in crashed:
            said = f"{WORKER_OF[op.value]} got {op.value} at {op.call_ms:,.0f} ms, but no “ended”"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every result was committed.", label=label)


@eventual
def results_survive(trace: Trace) -> Verdict:
    """Check that the last read has every acknowledged result. A grade waits for that read."""
    return acked_records_survive(trace)


def _small(*ignored: str, reads: tuple[int, ...] = ()) -> Setting:
    protocol = partial(invariants.follows_the_protocol, ignored=ignored)
    outcome = (results_survive if one is acked_records_survive else one for one in OUTCOME)
    properties: tuple[Property, ...] = (NO_ERRORS, protocol, results_are_committed, *outcome)
    return replace(RUNS, cluster=partial(two_results, reads=reads), promises=properties, begin=0)


def _busy(*chosen: Situation) -> list[Situation]:
    return [replace(one, setting=RUNS) for one in chosen]


def _partition(name: str) -> dict[str, str]:
    return {"Partition": name}


def _coordinator(name: str) -> dict[str, str]:
    return {"Partition": "Partition", "Coordinator": name}


WATCHED = _small(reads=(24, 46, 60))
EARLY = _small(invariants.ENDED)

CALM = Situation(*_TEXT.situation("calm"))
POWER_FAILS = Situation(
    *_TEXT.situation("power-fails"), lambda at: [PowerLoss("o1", 32), Restart("o1", 35)]
)
LOST_REPLY = Situation(*_TEXT.situation("lost-reply"), lambda at: [Cut("o1", "p1", 15, 10)])
RESTART_BEFORE_RETRY = Situation(
    *_TEXT.situation("restart-before-retry"),
    lambda at: [Cut("o1", "p1", 15, 10), Crash("o1", 24), Restart("o1", 26)],
)
WORKER_CRASHES = Situation(
    *_TEXT.situation("worker-crashes"), lambda at: [Crash("p1", 20), Restart("p1", 60)]
)
FORGETS_MARKER = Situation(
    *_TEXT.situation("forgets-marker"), lambda at: [PowerLoss("o1", 57.5), Restart("o1", 58)]
)
OUT_OF_ORDER = Situation(*_TEXT.situation("out-of-order"), lambda at: [Cut("ctl", "o1", 20, 25)])
ZOMBIE = Situation(*_TEXT.situation("zombie"), lambda at: [Pause("p1", 15, 48)])
LATE_RETRY = Situation(*_TEXT.situation("late-retry"), lambda at: [Delay(30, "p1", "o1", 15, 4)])
LATE_END = replace(ZOMBIE, name=_TEXT.name("late-end"), faults=lambda at: [Pause("p1", 21, 48)])
SLOW_MARKER = Situation(
    *_TEXT.situation("slow-marker"), lambda at: [Delay(30, "ctl", "o2", 20, 10)]
)
DUPLICATE_CONFIRMATION = Situation(
    _TEXT.name("duplicate-confirmation"),
    SLOW_MARKER.advice,
    lambda at: [Delay(30, "ctl", "o2", 20, 10), Duplicate(1.0, "o1", "ctl", 20, 20)],
)
LOST_MARKER = Situation(*_TEXT.situation("lost-marker"), lambda at: [Cut("ctl", "o2", 20, 10)])

CHECKS = (
    step("append", _small(), _partition("BasicPartition"), CALM, POWER_FAILS),
    step("retry", _small(), _partition("DeduplicatingPartition"), LOST_REPLY, RESTART_BEFORE_RETRY),
    step("markers", WATCHED, _partition("MarkedPartition"), WORKER_CRASHES, FORGETS_MARKER),
    step("stable", WATCHED, _partition("StablePartition"), OUT_OF_ORDER, WORKER_CRASHES, CALM),
    step("fence", _small(), _partition("Partition"), ZOMBIE, LATE_RETRY, *_busy(*SEES)),
    step("commit", EARLY, _coordinator("BasicCoordinator"), CALM),
    step(
        "abort",
        EARLY,
        _coordinator("AbortingCoordinator"),
        WORKER_CRASHES,
        LATE_END,
        *_busy(DECIDES[0], DECIDES[3], REMEMBERS[2]),
    ),
    step(
        "confirm",
        _small(),
        _coordinator("ConfirmingCoordinator"),
        SLOW_MARKER,
        DUPLICATE_CONFIRMATION,
        *_busy(*DECIDES[:2]),
    ),
    step("resend", _small(), _coordinator("Coordinator"), LOST_MARKER, *_busy(*REMEMBERS)),
)
