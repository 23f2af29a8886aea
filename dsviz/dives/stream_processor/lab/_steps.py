"""The check of each step of lab D."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.dives.stream_processor.lab._cluster import LIMIT, WORKERS, TriggerOnly, cluster
from dsviz.dives.stream_processor.lab._invariants import (
    commits_what_is_complete,
    epochs_begin_once,
    parts_are_true,
    saves_before_committing,
)
from dsviz.dives.stream_processor.lab._situations import (
    CALM,
    CALMLY,
    COUNTS,
    DECIDES,
    IDLE,
    INTERRUPTED,
    LATE_WRITTEN,
    LEFTOVERS,
    NIGHT,
    RUNS,
    STEADY,
)
from dsviz.dives.stream_processor.lab._step_properties import (
    commits_name_transactions,
    ids_are_unique,
    snapshots_match_barriers,
    triggers_a_checkpoint,
    writes_each_result_once,
)
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Restart
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def _short(ms: float, classes: Classes, seed: int, over: float) -> Scenario:
    return replace(cluster(classes, seed, over), duration=ms)


def _crash(at: float, *nodes: str) -> list[Fault]:
    return [fault for node in nodes for fault in (Crash(node, at), Restart(node, at + 10))]


def _with(coordinator: str) -> dict[str, str]:
    return {"Worker": "Worker", "Coordinator": coordinator}


def _first(invariant: Callable[[Trace], Verdict], setting: Setting = STEADY) -> Setting:
    """Check an invariant first, so that a failing run stops at the cause and not at the damage."""
    others = (one for one in setting.promises if one not in (no_errors, invariant))
    return replace(setting, promises=(no_errors, invariant, *others))


WRITING = replace(
    STEADY,
    cluster=partial(_short, 190),
    promises=(no_errors, writes_each_result_once),
    partners={"Coordinator": TriggerOnly},
)
REPORTING = replace(
    STEADY,
    cluster=partial(_short, 160),
    promises=(no_errors, parts_are_true, snapshots_match_barriers),
)
STARTING = replace(STEADY, cluster=partial(_short, 70), promises=(no_errors, triggers_a_checkpoint))
NAMING = _first(ids_are_unique)
VOTING = _first(parts_are_true)
COLLECTING = _first(commits_what_is_complete)
RESTARTING = _first(epochs_begin_once, RUNS)
SAVING = replace(STEADY, promises=(*STEADY.promises, saves_before_committing))
SPARING = replace(CALMLY, promises=(*CALMLY.promises, commits_name_transactions))

_RESTORED = _TEXT.hint("restored")
# In these three, no transaction is written between the fault and the restore.
SOURCE_CRASHES = Situation(_TEXT.name("source-crashes"), _RESTORED, lambda at: _crash(at, "s2"))
WORKERS_CRASH = Situation(_TEXT.name("workers-crash"), _RESTORED, lambda at: _crash(at, *WORKERS))
EARLY_CRASH = Situation(_TEXT.name("early-crash"), _RESTORED, lambda at: _crash(25, "s2"))
ID_REUSED = Situation(*_TEXT.situation("id-reused"), lambda at: _crash(at, "w2"))
REPLY_TWICE = Situation(
    *_TEXT.situation("reply-twice"), lambda at: [Duplicate(1.0, "out", "w2", at, 70)]
)
_WHICH = _TEXT.hint("every-snapshot")
SOURCE_LAST = Situation(
    _TEXT.name("source-last"), _WHICH, lambda at: [Delay(25, "s1", "ctl", at, 70)]
)
SOURCE_TWICE = Situation(
    _TEXT.name("source-twice"), _WHICH, lambda at: [Duplicate(1.0, "s1", "ctl", at, 70)]
)
COMPLETES = Situation(*_TEXT.situation("completes"))
SNAPSHOT_LOST = replace(DECIDES[1], advice=_TEXT.hint("snapshot-lost-advice"))
COMMIT_AND_CRASH = Situation(
    *_TEXT.situation("commit-and-crash"),
    lambda at: [Cut("ctl", "out", at - 40, 150), *_crash(at, "w2")],
)
SHORT_OUTAGE = replace(NIGHT[0], advice=_TEXT.hint("short-outage"))
LOST_TWICE = Situation(
    *_TEXT.situation("lost-twice"),
    lambda at: [*NIGHT[3].faults(at), Duplicate(1.0, "out", "ctl", at + 70 + LIMIT, 20)],
)

CHECKS = (
    step("precommit", WRITING, {"Worker": "WritingWorker"}, CALM),
    step("snapshot", REPORTING, {"Worker": "SnapshotWorker"}, CALM),
    step(
        "restore", STEADY, {"Worker": "RestoringWorker"}, SOURCE_CRASHES, WORKERS_CRASH, EARLY_CRASH
    ),
    step("transaction-id", NAMING, {"Worker": "EpochWorker"}, ID_REUSED, COUNTS[2], CALM),
    step(
        "late-reply", VOTING, {"Worker": "Worker"}, COUNTS[3], LATE_WRITTEN, REPLY_TWICE, COUNTS[1]
    ),
    step("trigger", STARTING, _with("TriggeringCoordinator"), CALM),
    step(
        "complete", COLLECTING, _with("CompletingCoordinator"), COMPLETES, SOURCE_LAST, SOURCE_TWICE
    ),
    step(
        "complete",
        SPARING,
        _with("CompletingCoordinator"),
        replace(IDLE, name=_TEXT.name("no-waste")),
    ),
    step(
        "timeout",
        STEADY,
        _with("RestoringCoordinator"),
        SNAPSHOT_LOST,
        DECIDES[2],
        WORKERS_CRASH,
        EARLY_CRASH,
    ),
    step("timeout", CALMLY, _with("RestoringCoordinator"), IDLE),
    step("stale", COLLECTING, _with("CheckingCoordinator"), DECIDES[0], LEFTOVERS[1], COUNTS[3]),
    step("retry", STEADY, _with("RetryingCoordinator"), DECIDES[3], LEFTOVERS[0], COMMIT_AND_CRASH),
    step("retry", CALMLY, _with("RetryingCoordinator"), IDLE),
    step("save-checkpoint", SAVING, _with("SavingCoordinator"), NIGHT[0], NIGHT[1]),
    step("save-epoch", RESTARTING, _with("DurableCoordinator"), NIGHT[2], NIGHT[0]),
    step("report", RUNS, _with("Coordinator"), NIGHT[3], INTERRUPTED, SHORT_OUTAGE, LOST_TWICE),
)
