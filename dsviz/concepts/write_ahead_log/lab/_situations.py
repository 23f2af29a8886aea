"""The graded checks of lab 18, and the faults that are aimed at the database's writes."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice

from dsviz.concepts.write_ahead_log.lab import _cluster as cluster
from dsviz.concepts.write_ahead_log.lab._cluster import BEGIN, SEGMENTS, bank, transfers
from dsviz.concepts.write_ahead_log.lab._properties import RECOVERS, no_surprises, shares_syncs
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Target
from dsviz.grading.lab import Case, Check, Classes
from dsviz.sim.faults import BitRot, Crash, PowerLoss, Restart

_TEXT = feedback_text(__file__)
FINISHED = ("Database",)
Seeds = Sequence[int]


@dataclass(frozen=True)
class KillAtPage(Kill):
    """Like `Kill`, but only just after a page is written."""

    def fits(self, target: Target, victims: Collection[str]) -> bool:
        return target.dst is None and target.kind.startswith("page")


KILLS = (Kill((3,)), Kill((3,), power=True), Kill((3,), power=True, torn=True))
ANYWHERE = Adversary(("db",), KILLS, cases=12, since=BEGIN, until=240, reach=40)
#: From the second checkpoint on, a page that is torn has an older version on the disk.
PAGES = Adversary(("db",), (KillAtPage((3,), power=True, torn=True),), 6, 1, since=150, until=340)


def checkpoints(classes: Classes, seed: int) -> Case:
    """Return a run with a checkpoint every 100 ms, whose audit follows a power loss."""
    name = _TEXT.name("checkpoint-every-100-ms")
    ops = transfers(seed, (BEGIN + 3.5, 370.0, 9.0))
    faults = (PowerLoss("db", at=385), Restart("db", at=388))
    scenario = bank(classes, name, ops, (460.0,), faults, checkpoint_every=100.0, end=499.0)
    return Case(name, scenario, seed)


def aimed(adversary: Adversary, classes: Classes, seed: int) -> Iterator[Case]:
    """Yield the adversary's runs. Each has its own seed, which decides what a torn write leaves."""
    return adversary.upon([checkpoints(classes, 100 * seed + n) for n in range(adversary.cases)])


def rotten_but_one(classes: Classes, seed: int) -> Case:
    """Return a run in which only the last record shows that the damaged one was durable."""
    name = _TEXT.name("rotten-but-one")
    ops = transfers(seed, (BEGIN, 200.0, 20.0))
    rot = [BitRot("db", f"wal {n}", at=245, record=-2, byte=6 + seed % 20) for n in SEGMENTS]
    faults = (*rot, Crash("db", at=255), Restart("db", at=262))
    return Case(name, bank(classes, name, ops, (240.0, 310.0), faults, end=380.0), seed)


def _one_of_each(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    yield from cluster.one_of_each(classes, seeds[0])


def _hidden(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for seed in seeds:
        yield from cluster.drawn(classes, seed)
    yield from islice(aimed(ANYWHERE, classes, seeds[0]), 4)


def torn_pages(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for seed in seeds[:3]:
        for step in (2, 3, 5, 7):
            yield cluster.in_checkpoint(classes, seed, step, torn=True)
        yield cluster.rotten_image(classes, seed)
        yield cluster.torn_images(classes, seed)
    yield from aimed(PAGES, classes, seeds[0])


def _failing_disk(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for file in ("wal", "page", "root"):
        yield cluster.failed_sync(classes, seeds[0], file)
    for step in (1, 3, 5, 7):
        yield cluster.cut_recovery_of_failed_sync(classes, seeds[0], step)
    for seed in seeds[:3]:
        yield cluster.rotten(classes, seed, 9 + seed % 9)
    yield rotten_but_one(classes, seeds[0])


def _group_commit(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    yield cluster.trickle(classes, seeds[0])
    yield cluster.rush(classes, seeds[0])


def _redo(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for step in range(9):
        yield cluster.cut_recovery(classes, seeds[0], step, torn=bool(step % 2))
    yield from aimed(ANYWHERE, classes, seeds[0])


GRADED = (
    Check(
        "one mishap of each kind",
        1,
        RECOVERS,
        _one_of_each,
        FINISHED,
        fixed_seeds=True,
        label="one fault of each kind",
    ),
    Check(
        "believes a failing disk nothing",
        1,
        RECOVERS,
        _failing_disk,
        FINISHED,
        label="failed syncs and corruption",
    ),
    Check("survives torn pages", 1, RECOVERS, torn_pages, FINISHED, fixed_seeds=True),
    Check("recovery may be interrupted", 1, RECOVERS, _redo, FINISHED),
    Check("transfers share syncs", 1, (no_surprises, shares_syncs), _group_commit, FINISHED),
    Check(
        "mishaps of all kinds, hidden seeds",
        2,
        RECOVERS,
        _hidden,
        FINISHED,
        visible=False,
        repeats=("one mishap of each kind",),
        label="random faults, hidden seeds",
    ),
    Check(
        "torn pages, hidden seeds",
        1,
        RECOVERS,
        torn_pages,
        FINISHED,
        visible=False,
        repeats=("survives torn pages",),
    ),
)
