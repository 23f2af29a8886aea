"""The check of each step of lab 19. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.log_based_storage.lab import _step_properties as expected
from dsviz.concepts.log_based_storage.lab._cluster import crowded
from dsviz.concepts.log_based_storage.lab._properties import PROMISES
from dsviz.concepts.log_based_storage.lab._situations import CRASH_THEN_POWER, RUNS, RUSH
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import (
    Setting,
    Situation,
    step,
)
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes, Property
from dsviz.sim.faults import Crash, Fault, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

# A value begins with its key, and a key alone is a delete. The compaction at 30 ms takes the first
# two rows, and the one at 60 ms the next two. A new segment starts during the first of them.
WRITES = (
    *((2, "x1"), (5, "y1"), (8, "w1"), (11, "w")),
    *((14, "z1"), (18, "x2"), (20, "y2"), (22, "x3")),
    *((24, "y3"), (31, "z"), (33, "x4"), (35, "y4")),
    *((37, "x5"), (45, "u1"), (48, "y5"), (51, "x6")),
    (54, "u2"),
)


def small_store(classes: Classes, seed: int, over: float, until: float = 75) -> Scenario:
    """Return a run that is small enough to follow, with the writes before `until` ms."""
    work = tuple(
        Op("put", text[0], text, "s", at) if text[1:] else Op("delete", text, None, "s", at)
        for at, text in WRITES
        if at < until
    )
    end = over + 12 if over else until + 4
    reads = [Op("get", key, to="s", at=end) for key in dict.fromkeys(op.key for op in work)]
    nodes = {
        "app": OpenLoop(operations=work, timeout=200.0),
        "reader": OpenLoop(
            operations=(*reads, Op("inspect", "", to="s", at=end + 3)), timeout=200.0
        ),
        "s": classes["Store"](),
    }
    return Scenario("a small store", nodes, end + 7, Network(1.0), sync_ms=1.0)


@relies_on("faults")
def all_are_answered(trace: Trace) -> Verdict:
    """Check that every request has its response at the end of a run without faults."""
    name, label = "it goes on", "requests are answered"
    for op in trace.history():
        if op.status != "ok" and not trace.faults:
            said = f"{op.f} {op.key}, sent at {op.call_ms:,.0f} ms, was not answered with “ok”"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every request was answered.", label=label)


def _small(until: float, *more: Property) -> Setting:
    build = partial(small_store, until=until)
    return Setting(build, (*PROMISES, all_are_answered, *more), ("Store",), begin=0, spread=1)


def _reading_twice(classes: Classes, seed: int, over: float) -> Scenario:
    made = small_store(classes, seed, over, until=19)
    reads = tuple(Op("get", "x", to="s", at=at) for at in (26, 38))
    return replace(made, nodes={**made.nodes, "reader": OpenLoop(operations=reads)})


def _restart(kind: type[Crash | PowerLoss], at: float, ms: float) -> list[Fault]:
    return [kind("s", ms), Restart("s", ms + 3)]


def _calm(advice: str) -> Situation:
    return Situation(_TEXT.name("no-faults"), advice)


def _crash(name: str, advice: str, *times: float) -> Situation:
    return Situation(name, advice, partial(_restart, Crash), after=times)


def _power_loss(advice: str, *times: float) -> Situation:
    return Situation(_TEXT.name("power-loss"), advice, partial(_restart, PowerLoss), after=times)


def _with(name: str) -> dict[str, str]:
    return {"Store": name}


STILL_ANSWERS = _calm(_TEXT.hint("still-answers"))
ORDER = _TEXT.hint("order")
RESTARTS = _crash(_TEXT.name("restarts"), ORDER, 75, 44)
INSTALLING = _TEXT.hint("installing")
DURING = (30.5, 34, 39.5, 40.5, 41.5, 42.5, 43.5, 69.5, 70.5, 71.5)

TWO_FAULTS = replace(
    CRASH_THEN_POWER,
    faults=lambda at: [*_restart(Crash, at, 19.5), *_restart(PowerLoss, at, 31)],
    after=(),
    setting=replace(_small(19), cluster=_reading_twice),
)

CHECKS = (
    step(
        "put",
        _small(12, expected.log_is_complete),
        _with("BasicStore"),
        _calm(_TEXT.hint("log-and-index")),
    ),
    step(
        "roll",
        _small(25, expected.log_is_complete, expected.segments_are_full),
        _with("SegmentedStore"),
        _calm(_TEXT.hint("roll-segment")),
    ),
    step(
        "recover",
        _small(25),
        _with("RecoveringStore"),
        _crash(*_TEXT.situation("store-crashes"), 29),
        STILL_ANSWERS,
    ),
    step(
        "sync",
        _small(25),
        _with("DurableStore"),
        _power_loss(_TEXT.hint("sync-before-reply"), 29, 3.5, 12.5, 17.5),
        STILL_ANSWERS,
    ),
    step(
        "merge",
        _small(75, expected.outputs_are_merged, expected.log_is_complete),
        _with("MergingStore"),
        _calm(_TEXT.hint("compaction-inputs")),
    ),
    step(
        "install",
        _small(75, expected.log_is_complete, expected.no_leftovers),
        _with("CompactingStore"),
        _calm(_TEXT.hint("replace-inputs")),
    ),
    step(
        "install",
        _small(75),
        _with("CompactingStore"),
        RESTARTS,
        _crash(_TEXT.name("store-crashes-during-compaction-in-step"), INSTALLING, *DURING),
        _power_loss(INSTALLING, *DURING),
    ),
    step(
        "tombstones",
        _small(75, expected.log_is_complete, expected.tombstones_are_dropped),
        _with("PurgingStore"),
        _calm(_TEXT.hint("keep-tombstone")),
    ),
    step(
        "leftovers",
        _small(33, expected.no_leftovers),
        _with("TidyStore"),
        _crash(*_TEXT.situation("store-crashes-during-compaction-in-leftovers"), 35, 40.5, 41.5),
        STILL_ANSWERS,
    ),
    step(
        "resync",
        RUNS,
        _with("CarefulStore"),
        TWO_FAULTS,
        CRASH_THEN_POWER,
        replace(RESTARTS, setting=_small(75)),
    ),
    step(
        "backpressure",
        RUNS,
        _with("Store"),
        Situation(
            *_TEXT.situation("writes-outpace-compaction-in-step"),
            setting=replace(RUNS, cluster=crowded),
        ),
        Situation(*_TEXT.situation("puts-and-deletes-keep-arriving-quickly"), setting=RUSH),
    ),
)
