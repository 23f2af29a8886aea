"""The faults of lab D, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.content._wording import feedback_text
from dsviz.dives.stream_processor import runs
from dsviz.dives.stream_processor.lab import _invariants
from dsviz.dives.stream_processor.lab._cluster import LIMIT, SOURCES, WORKERS, Steady, cluster
from dsviz.dives.stream_processor.lab._properties import COUNTING, DURABLE, nothing_in_vain
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, DiskStall, Duplicate, Fault, PowerLoss, Restart

_TEXT = feedback_text(__file__)

CLASSES = ("Worker", "Coordinator")
#: For the steps in which the coordinator does not fail yet.
STEADY = Setting(
    cluster, (*COUNTING, _invariants.commits_what_is_complete), CLASSES, {"Coordinator": Steady}
)
RUNS = replace(STEADY, promises=(*STEADY.promises, *DURABLE))
CALMLY = Setting(cluster, (no_errors, nothing_in_vain), CLASSES)

#: Delays of which one falls into each phase of a checkpoint: there is one every 65 ms.
PHASES = (0, 10, 20, 30, 40, 50, 60)


def dark(at: float) -> list[Fault]:
    """Return a power loss of all but the output log."""
    nodes = ("ctl", *SOURCES, *WORKERS)
    return [PowerLoss(nodes, at), *(Restart(node, at + 10) for node in nodes)]


CALM = Situation(*_TEXT.situation("calm"))
IDLE = Situation(*_TEXT.situation("idle"))
COUNTS = (
    CALM,
    Situation(
        *_TEXT.situation("other-worker-crashes"),
        lambda at, later: [Crash("w2", at + later), Restart("w2", at + later + 10)],
        after=PHASES,
    ),
    Situation(*_TEXT.situation("write-to-output-lost"), lambda at: [Cut("w1", "out", at, 70)]),
    Situation(
        *_TEXT.situation("output-replies-delayed"), lambda at: [Delay(70, "out", "w2", at, 70)]
    ),
)
DECIDES = (
    Situation(*_TEXT.situation("snapshot-delayed"), lambda at: [Delay(70, "w2", "ctl", at, 70)]),
    Situation(*_TEXT.situation("snapshot-lost"), lambda at: [Cut("w1", "ctl", at, 70)]),
    Situation(
        *_TEXT.situation("source-cut-off-in-recovery"),
        lambda at: [Cut("s1", "ctl", at, 150), Crash("w2", at + 140), Restart("w2", at + 150)],
    ),
    Situation(
        *_TEXT.situation("coordinator-cannot-reach-output"),
        lambda at, longer: [Cut("ctl", "out", at, longer)],
        after=(70, 150),  # the longer one outlasts the next checkpoint
    ),
)
NIGHT = (
    Situation(
        *_TEXT.situation("coordinator-loses-power"),
        lambda at: [Cut("ctl", "out", at, 70), PowerLoss("ctl", at + 70), Restart("ctl", at + 80)],
    ),
    Situation(
        *_TEXT.situation("power-loss-during-write"),
        lambda at: [DiskStall("ctl", at, 90), PowerLoss("ctl", at + 80), Restart("ctl", at + 100)],
    ),
    Situation(
        *_TEXT.situation("power-fails-twice"),
        lambda at: [fault for ms in (at, at + 65) for fault in dark(ms)],
    ),
    Situation(
        *_TEXT.situation("transaction-times-out"),
        lambda at: [
            Cut("ctl", "out", at, 70),
            PowerLoss("ctl", at + 70),
            Restart("ctl", at + 70 + LIMIT),
        ],
    ),
)
PROTOCOL = ("trigger", "write", "written", "snapshot", "restore", "commit", "committed")
MOVES = (Lose(PROTOCOL), Late(PROTOCOL, (70, 130, 280)), Repeat(PROTOCOL), Kill((5,), power=True))
AIMED = Attack(
    Adversary(("ctl", *WORKERS), (*MOVES, Freeze((110,))), 12, since=40, until=260, reach=80),
    (CALM, DECIDES[1]),
)
INTERRUPTED = Situation(
    *_TEXT.situation("interrupted"),
    lambda at, later: [
        *NIGHT[-1].faults(at),
        Crash("ctl", at + 70 + LIMIT + later),
        Restart("ctl", at + 80 + LIMIT + later),
    ],
    after=(5.5, 6.5),
)
LATE_WRITTEN = Situation(
    *_TEXT.situation("late-written"),
    lambda at: [Delay(130, "out", "w2", at, 70), Cut("w2", "out", at + 70, 150)],
)
LEFTOVERS = (
    Situation(
        *_TEXT.situation("late-confirmation-lost-commit"),
        lambda at: [Delay(70, "out", "ctl", at, 70), Cut("ctl", "out", at + 70, 100)],
    ),
    Situation(
        *_TEXT.situation("duplicate-snapshot"),
        lambda at: [Duplicate(1.0, "w2", "ctl", at, 70), Delay(10, "w2", "ctl", at, 150)],
    ),
)

DAY = game_day(runs.game_day().faults, ("ctl", "out", *SOURCES, *WORKERS), faster=20)

RESTORE, COMMIT = "workers restore their state", "complete checkpoints are committed"
RECOVERY, WASTE = "the coordinator recovers", "no unnecessary work"
COUNTED = situations(RUNS, "workers go back", 1, *COUNTS, LATE_WRITTEN, label=RESTORE)
DECIDED = situations(
    RUNS, "a checkpoint counts for all", 2, *DECIDES, AIMED, *LEFTOVERS, label=COMMIT
)
SURVIVES = situations(RUNS, "it survives the night", 1, *NIGHT, INTERRUPTED, label=RECOVERY)
# Unnecessary work is safe, so it costs only this point.
VAIN = situations(CALMLY, "nothing in vain", 1, IDLE, label=WASTE)
GRADED = (DECIDED, COUNTED, SURVIVES, VAIN)
HIDDEN = hidden(
    RUNS,
    "mishaps of all kinds, hidden seeds",
    3,
    DECIDED,
    COUNTED,
    SURVIVES,
    last=DAY,
    label="random faults, hidden seeds",
)
