"""The check of each step of lab 02. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.checkpointing.lab._cluster import LATER, Contents, Log, cluster, short_logs
from dsviz.concepts.checkpointing.lab._properties import (
    barriers_exist,
    goes_on,
    offsets_match,
    sums_are_exact,
    told_is_kept,
)
from dsviz.concepts.checkpointing.lab._situations import dark
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Delay, Fault, PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)

BUSY = short_logs({"a": (15, 65), "b": (25, 85)})
PAUSING = short_logs({"a": (60, 80), "b": (25, 85)})  # a is idle until b has the barrier too
SAVING = 145.0  # ms: the operator has both copies of barrier 1, and begins to save


def small_job(
    classes: Classes, seed: int, over: float, contents: Contents = BUSY, without: str = ""
) -> Scenario:
    """Return a run that is small enough to follow. `without` lists the nodes to leave out."""
    made = cluster(classes, seed, over)
    nodes = {**made.nodes, **{name: Log(entries=contents(name, seed)) for name in LATER}}
    if "b" in without.split():
        nodes["op"] = classes["Operator"](inputs=("a",))
    nodes = {name: node for name, node in nodes.items() if name not in without.split()}
    return replace(made, nodes=nodes, duration=max(over + 120, 340))


def _setting(contents: Contents = BUSY, without: str = "") -> Setting:
    properties = (
        no_errors,
        barriers_exist,
        partial(sums_are_exact, contents=contents),
        partial(offsets_match, contents=contents),
        partial(told_is_kept, contents=contents),
        goes_on,
    )
    build = partial(small_job, contents=contents, without=without)
    return Setting(build, properties, ("Operator",), begin=SAVING, spread=1)


SMALL = _setting()
# Until step 8, a checkpoint that a fault interrupts may never be announced.
SAFE = replace(SMALL, promises=SMALL.promises[:-1])


def _crash(at: float, later: float) -> list[Fault]:
    return [Crash("op", at + later), Restart("op", at + later + 15)]


def _power_loss(at: float, later: float) -> list[Fault]:
    return [PowerLoss("op", at + later), Restart("op", at + later + 15)]


def _both(at: float, later: float) -> list[Fault]:
    return [*_crash(at, 15), *_power_loss(at + 30, later)]


def _with(name: str) -> dict[str, str]:
    return {"Operator": name}


ONE_LOG = Situation(*_TEXT.situation("one-log"))
TWO_LOGS = Situation(*_TEXT.situation("two-logs"))
KEEPS_COMING = Situation(*_TEXT.situation("keeps-coming"))
FAR_BEHIND = tuple(
    Situation(
        f"log {name} falls several barriers behind",
        _TEXT.hint("buffered-barrier"),
        partial(lambda name, at: [Delay(200, name, "op", 70, 190)], name),
    )
    for name in LATER
)
REPORTED = Situation(*_TEXT.situation("reported"))
CRASHES = Situation(*_TEXT.situation("crashes"), _crash, after=(35, -40, 85, 135))
POWER_FAILS = Situation(
    *_TEXT.situation("power-fails"), _power_loss, after=(35, 5, 15, 105, 115, 135)
)
TORN = Situation(*_TEXT.situation("torn"), dark, after=tuple(range(105, 127)))
INTERRUPTED = Situation(*_TEXT.situation("interrupted"), _crash, after=(15, 5, 35, 115))
TWO_FAULTS = Situation(*_TEXT.situation("two-faults"), _both, after=(7, 15, 30))

CHECKS = (
    step("add", _setting(without="b coord"), _with("BasicOperator"), ONE_LOG),
    step("wait", _setting(PAUSING, "coord"), _with("WaitingOperator"), TWO_LOGS),
    step("align", _setting(without="coord"), _with("AligningOperator"), KEEPS_COMING, *FAR_BEHIND),
    step("offsets", SMALL, _with("ReportingOperator"), REPORTED, FAR_BEHIND[0]),
    step("restore", SMALL, _with("RestoringOperator"), CRASHES),
    step("sync", SAFE, _with("SyncingOperator"), POWER_FAILS),
    step("rename", SAFE, _with("AtomicOperator"), TORN, POWER_FAILS),
    step("repeat", SMALL, _with("RepeatingOperator"), INTERRUPTED),
    step("resync", SMALL, _with("Operator"), TWO_FAULTS, INTERRUPTED),
)
