"""The faults of lab 02, and its graded checks."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from functools import partial

from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.checkpointing.lab._cluster import RECIPIENTS, cluster
from dsviz.concepts.checkpointing.lab._properties import goes_on, sums_are_exact, told_is_kept
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat, Target
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Delay, Fault, PowerLoss, Restart

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, (no_errors, sums_are_exact, told_is_kept, goes_on), ("Operator",), spread=1)

CALM = Situation(*_TEXT.situation("calm"))
SLOW = Situation(*_TEXT.situation("slow"), lambda at: [Delay(120, "b", "op", at, 200)])
OVERTAKEN = Situation(
    *_TEXT.situation("overtaken"), lambda at: [Delay(260, "a", "op", at - 70, 280)]
)
CRASH = Situation(
    *_TEXT.situation("crash"),
    lambda at, later: [Crash("op", at + later), Restart("op", at + later + 20)],
    after=(20, 50, 80, 108, 150, 250),  # 108 is in the middle of a checkpoint
)


def dark(at: float, later: float) -> list[Fault]:
    """Return a power loss that tears what is being written.

    Which sectors survive depends on the number of restarts, so a few harmless ones come first.
    """
    early = [20.0 + 4 * start for start in range(int(later) % 7)]
    starts = [fault for ms in early for fault in (Crash("op", ms), Restart("op", ms + 1))]
    return [*starts, PowerLoss("op", at + later, torn=True), Restart("op", at + later + 20)]


POWER = Situation(*_TEXT.situation("power"), dark, after=tuple(range(92, 120)))


@dataclass(frozen=True)
class AfterAnnouncing(Kill):
    """Stops the operator just after it has told the sink or the coordinator of a checkpoint."""

    def fits(self, target: Target, victims: Collection[str]) -> bool:
        return target.dst in RECIPIENTS


def crash(later: float, at: float) -> list[Fault]:
    """Return a crash of the process, which leaves unsynced writes in the page cache."""
    return [Crash("op", at + later), Restart("op", at + later + 5)]


def during_recovery(later: float) -> Attack:
    """Return a crash, followed by a power loss as soon as the operator announces anything."""
    since = RUNS.begin + later
    move = AfterAnnouncing((5,), power=True)
    adversary = Adversary(("op",), (move,), cases=2, depth=1, since=since, until=since + 50)
    return Attack(
        adversary, (Situation(_TEXT.name("crash-during-checkpoint"), "", partial(crash, later)),)
    )


RECOVERIES = tuple(during_recovery(later) for later in range(91, 127, 7))
READING = ("fetch", "entries")  # messages to the sink and the coordinator always arrive
AIMED = Attack(
    Adversary(
        ("op",),
        (
            Kill((5, 120)),
            Kill((5, 120), power=True, torn=True),
            Freeze((120,)),
            Lose(READING),
            Late(READING, (30, 150)),
            Repeat(READING),
        ),
        cases=18,
        since=100,
        until=380,
        reach=60,
    ),
    (CALM, SLOW),
)

EXACT = situations(RUNS, "exact at each barrier", 2, CALM, CRASH)
DARK = situations(RUNS, "checkpoints survive a power loss", 2, POWER, *RECOVERIES, AIMED)
LATE = situations(RUNS, "a slow log", 1, SLOW, OVERTAKEN)
STORM = Schedule(
    ("Crash", "PowerLoss", "Pause", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    (1, 3), ("op", "a", "b"), since=0.15, until=0.8, longest=0.5,
)  # fmt: skip
HIDDEN = hidden(RUNS, "random faults, hidden seeds", 3, STORM, EXACT, DARK, LATE)
