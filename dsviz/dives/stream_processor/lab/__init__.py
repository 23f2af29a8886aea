"""The capstone of deep dive D: checkpoints and transactions that make one promise.

The learner writes the workers and the manager. The sources and the output log are given.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.random_search.chaos import Schedule
from dsviz.dives.stream_processor import runs
from dsviz.dives.stream_processor.lab import invariants
from dsviz.dives.stream_processor.lab.nodes import (
    LIMIT,
    SOURCES,
    WORKERS,
    Duty,
    Output,
    Source,
    Steady,
)
from dsviz.dives.stream_processor.lab.promises import (
    counted_once,
    lost_for_a_reason,
    nothing_in_vain,
    nothing_is_missing,
)
from dsviz.grading.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Rule, Setting, Situation, hidden, lab, number, situations
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.kit.promises import saves_before_sending
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, DiskStall, Duplicate, Fault, PowerLoss, Restart
from dsviz.sim.latency import Constant
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

WITHIN = 400  # ms from the last fault until all that came is counted


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two sources, two workers, the output log and its reader."""
    until = int(over) + WITHIN
    looks = tuple(Op("read", "out", to="out", at=at) for at in (*range(100, until, 50), until))
    nodes: dict[str, Node] = {name: Source(seed=seed) for name in SOURCES}
    nodes |= dict.fromkeys(WORKERS, classes["Worker"]())
    nodes |= {"ctl": classes["Manager"](), "out": Output(), "duty": Duty()}
    nodes["reader"] = OpenLoop(operations=looks, timeout=60.0)
    network = Network(2.0, by_kind={"written": Constant(12.0)})  # the log has replicas of its own
    return Scenario("a stream processor", nodes, until + 20, network)


WRITTEN = {"Worker": "worker", "Manager": "manager"}
COUNTING = (
    no_errors,
    counted_once,
    lost_for_a_reason,
    nothing_is_missing,
    invariants.parts_are_true,
)
DURABLE = (
    invariants.epochs_begin_once,
    invariants.saves_before_committing,
    saves_before_sending("saved first", "an epoch is saved before it is announced", ("restore",)),
)
#: The manager has to survive a power loss only from step 3 on.
STEADY = Setting(
    cluster, (*COUNTING, invariants.commits_what_is_complete), tuple(WRITTEN), {"Manager": Steady}
)
RUNS = replace(STEADY, promises=(*STEADY.promises, *DURABLE))
RULES = {
    "counted once": Rule(1),
    "nothing is missing": Rule(2),
    "lost for a reason": Rule(3),
    invariants.WRITTEN: Rule(4, "Which transaction does this part name, and has out confirmed it?"),
    invariants.COMPLETE: Rule(5, "Which parts did the manager count, and from which epochs?"),
    invariants.SAVED: Rule(6, "If the power fails now, which checkpoint does the manager restore?"),
    invariants.EPOCHS: Rule(6, "Which epoch was on the disk when the manager restarted?"),
    "saved first": Rule(6, "If the power fails just after this message, what is on the disk?"),
    "nothing in vain": Rule(7, cost=True),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}

CALMLY = Setting(cluster, (no_errors, nothing_in_vain), tuple(WRITTEN))

# What can go wrong, by the step that has to think of it -------------------------------------------

#: Delays of which one falls into each phase of a checkpoint: there is one every 65 ms.
PHASES = (0, 10, 20, 30, 40, 50, 60)


def dark(at: float) -> list[Fault]:
    """Return a power loss of all but the output log."""
    nodes = ("ctl", *SOURCES, *WORKERS)
    return [PowerLoss(nodes, at), *(Restart(node, at + 10) for node in nodes)]


CALM = Situation("no faults", "Which payments belong to this checkpoint, and which to the next?")
IDLE = Situation("no faults", "Does any node need this message?")
COUNTS = (
    CALM,
    Situation(
        "the other worker crashes",
        "After the restore, are your counts and results exactly those of the checkpoint?",
        lambda at, later: [Crash("w2", at + later), Restart("w2", at + later + 10)],
        after=PHASES,
    ),
    Situation(
        "a write to the output is lost",
        "You sent the results. Has the output confirmed that it has them?",
        lambda at: [Cut("w1", "out", at, 70)],
    ),
    Situation(
        "the output's replies are delayed",
        "The job has been restored since that write. Which epoch does this reply belong to?",
        lambda at: [Delay(70, "out", "w2", at, 70)],
    ),
)
DECIDES = (
    Situation(
        "a part is delayed",
        "The job has been restored in the meantime. Which epoch is this part from?",
        lambda at: [Delay(70, "w2", "ctl", at, 70)],
    ),
    Situation(
        "a part is lost",
        "Three parts arrived before the restore. Are they still valid?",
        lambda at: [Cut("w1", "ctl", at, 70)],
    ),
    Situation(
        "a source is cut off from the manager, and a worker crashes",
        "The workers restore their counts. Which offset does this source restore?",
        lambda at: [Cut("s1", "ctl", at, 150), Crash("w2", at + 140), Restart("w2", at + 150)],
    ),
    Situation(
        "the manager cannot reach the output",
        "You sent a commit. How do you know that it arrived?",
        lambda at, longer: [Cut("ctl", "out", at, longer)],
        after=(70, 150),  # the longer one outlasts the next checkpoint
    ),
)
NIGHT = (
    Situation(
        "the manager loses power",
        "The checkpoint is complete but not committed. Are its transaction ids on disk?",
        lambda at: [Cut("ctl", "out", at, 70), PowerLoss("ctl", at + 70), Restart("ctl", at + 80)],
    ),
    Situation(
        "the manager loses power while it writes",
        "These results are committed. Which checkpoint does the manager restore when it restarts?",
        lambda at: [DiskStall("ctl", at, 90), PowerLoss("ctl", at + 80), Restart("ctl", at + 100)],
    ),
    Situation(
        "the power fails twice",
        "The output has transactions from the first attempt. Do the new ones have different ids?",
        lambda at: [fault for ms in (at, at + 65) for fault in dark(ms)],
    ),
    Situation(
        "the manager is down past the transaction timeout",
        "The output has aborted this transaction. Did you report its results as missing?",
        lambda at: [
            Cut("ctl", "out", at, 70),
            PowerLoss("ctl", at + 70),
            Restart("ctl", at + 70 + LIMIT),
        ],
    ),
)
PROTOCOL = ("barrier", "write", "written", "part", "restore", "commit", "committed")
MOVES = (Lose(PROTOCOL), Late(PROTOCOL, (70, 130, 280)), Repeat(PROTOCOL), Kill((5,), power=True))
AIMED = Attack(
    Adversary(("ctl", *WORKERS), (*MOVES, Freeze((110,))), 12, since=40, until=260, reach=80),
    (CALM, DECIDES[1]),
)
INTERRUPTED = Situation(
    "the manager is down past the timeout, and crashes again when it learns of the loss",
    "Is there a moment at which the manager has forgotten these results but not reported them?",
    lambda at, later: [
        *NIGHT[-1].faults(at),
        Crash("ctl", at + 70 + LIMIT + later),
        Restart("ctl", at + 80 + LIMIT + later),
    ],
    after=(5.5, 6.5),
)
_LATE_WRITTEN = Situation(
    "a late confirmation arrives while the next write is lost",
    "You are waiting for a newer transaction. Which one does this reply confirm?",
    lambda at: [Delay(130, "out", "w2", at, 70), Cut("w2", "out", at + 70, 150)],
)
_LEFTOVERS = (
    Situation(
        "a late confirmation arrives while the next commit is lost",
        "You sent the earlier commit more than once. Which transaction does each reply confirm?",
        lambda at: [Delay(70, "out", "ctl", at, 70), Cut("ctl", "out", at + 70, 100)],
    ),
    Situation(
        "a part is duplicated, and the next one is delayed",
        "The copy arrives when its checkpoint is complete. Does it count for the next one?",
        lambda at: [Duplicate(1.0, "w2", "ctl", at, 70), Delay(10, "w2", "ctl", at, 150)],
    ),
)
STORM = Schedule(
    ("Crash", "PowerLoss", "Pause", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=("ctl", "out", *SOURCES, *WORKERS),
    since=0.15,
    until=0.8,
    longest=0.5,
)

DAY = game_day(runs.game_day().faults, ("ctl", "out", *SOURCES, *WORKERS), faster=20)

# Steps accompany the work, checks give the marks ------------------------------------------------

RESTORE, COMMIT = "workers restore their state", "complete checkpoints are committed"
RECOVERY, WASTE = "the manager recovers", "no unnecessary work"
STEPS = (
    situations(
        STEADY,
        "workers go back",
        0,
        *COUNTS,
        _LATE_WRITTEN,
        step="worker",
        needs=("Worker",),
        label=RESTORE,
    ),
    situations(
        STEADY,
        "a checkpoint counts for all",
        0,
        CALM,
        *DECIDES,
        *COUNTS[1:],
        *_LEFTOVERS,
        step="manager",
        label=COMMIT,
    ),
    situations(CALMLY, "nothing in vain", 0, IDLE, step="manager", label=WASTE),
    situations(RUNS, "it survives the night", 0, *NIGHT, INTERRUPTED, step="night", label=RECOVERY),
)
COUNTED = situations(RUNS, "workers go back", 1, *COUNTS, _LATE_WRITTEN, label=RESTORE)
DECIDED = situations(
    RUNS, "a checkpoint counts for all", 2, *DECIDES, AIMED, *_LEFTOVERS, label=COMMIT
)
SURVIVES = situations(RUNS, "it survives the night", 1, *NIGHT, INTERRUPTED, label=RECOVERY)
# Unnecessary work is safe, so it costs only this point.
VAIN = situations(CALMLY, "nothing in vain", 1, IDLE, label=WASTE)

LAB = lab(
    "D-stream-processor",
    "MiniFlink",
    WRITTEN,
    checks=(
        *STEPS,
        DECIDED,
        COUNTED,
        SURVIVES,
        VAIN,
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            DECIDED,
            COUNTED,
            SURVIVES,
            last=DAY,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number(
            "payments counted again",
            5000,
            50,
            "how old is the latest checkpoint at the time of a crash, on average?",
            near={10_000: "that is the maximum, for a crash just before the next checkpoint"},
        ),
        number(
            "seconds until given up",
            912,
            1,
            "how old is the transaction when the job goes down, and how long is the outage?",
            near={
                900: "the transaction was already open when the job went down",
                902: "the transaction was also open for the interval before the barrier",
                910: "the checkpoint also took time to complete after its barrier",
            },
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
