"""The check of each step of lab 18. Its first run has the fault that motivates the step.

The seed of a run decides which sectors a torn write leaves, so each run has a fixed one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import cycle

from dsviz.concepts.write_ahead_log.lab import _step_properties as own
from dsviz.concepts.write_ahead_log.lab._cluster import AUDIT_TIMEOUT, BODY, FSYNC, HOP
from dsviz.concepts.write_ahead_log.lab._properties import RECOVERS, no_surprises, shares_syncs
from dsviz.concepts.write_ahead_log.lab._situations import FINISHED
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Case, Check, Classes, Property, with_classes_named
from dsviz.sim.faults import BitRot, Crash, DiskFailure, Fault, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

TRANSFERS = (("A", "B", 30), ("B", "C", 20), ("C", "A", 6), ("A", "C", 11), ("B", "A", 3))
AMOUNT = 18  # the offset of the amount in a record's body


@dataclass(frozen=True)
class Run:
    """A run that is small enough to follow, with transfers and audits at the given times in ms."""

    name: str
    advice: str
    transfers: Sequence[float]
    audits: Sequence[float]
    faults: Sequence[Fault] = ()
    seed: int = 1
    checkpoint_every: float = 10_000.0
    first_redo_point: int = 0
    recovery_delay: float = 8.0
    probes: Sequence[Op] = ()
    tears_root: bool = False  # whether it is repeated with a power loss while `root` is synced

    def scenario(self, database: type[Node]) -> Scenario:
        """Return the run with this class as ``db``."""
        ops = tuple(
            Op("transfer", source, (target, amount), "db", at)
            for at, (source, target, amount) in zip(self.transfers, cycle(TRANSFERS))
        )
        audits = tuple(Op("audit", "log", to="db", at=at) for at in self.audits)
        db = database(
            checkpoint_every=self.checkpoint_every,
            first_redo_point=self.first_redo_point,
            recovery_delay=self.recovery_delay,
        )
        nodes = {
            "c1": OpenLoop(operations=ops, timeout=500.0),
            "db": db,
            "auditor": Client(operations=(*self.probes, *audits), timeout=AUDIT_TIMEOUT),
        }
        end = max(self.audits) + 25
        return Scenario(self.name, nodes, end, Network(HOP), tuple(self.faults), (), FSYNC)


def _tear_root(scenario: Scenario, since: float, trace: Trace, step: int) -> Scenario | None:
    """Aim at the write of `root`, because a fixed time could tear a page before step 10."""
    writes = (event.time for event in trace.select("write") if event.data == "root")
    at = next((at for at in writes if at >= since), None)
    return None if step or at is None else replace(scenario, faults=outage(at + 1, torn=True))


def _step(id: str, cls: str, properties: Sequence[Property], *runs: Run) -> Check:
    def cases(classes: Classes, _seeds: Sequence[int]) -> Iterator[Case]:
        for run in runs:
            scenario = run.scenario(classes["Database"])
            attack = partial(_tear_root, scenario, run.checkpoint_every) if run.tears_root else None
            yield Case(run.name, scenario, run.seed, run.advice, attack)

    name = f"step {id}: {runs[0].name}"
    check = Check(name, 0, tuple(properties), cases, FINISHED, step=id)
    return with_classes_named(check, {"Database": cls})


def crash(at: float) -> tuple[Fault, ...]:
    """Return a crash of the process, and its restart 10 ms later."""
    return Crash("db", at=at), Restart("db", at=at + 10)


def outage(at: float, torn: bool = False) -> tuple[Fault, ...]:
    """Return a power loss, and the restart 10 ms later."""
    return PowerLoss("db", at=at, torn=torn), Restart("db", at=at + 10)


def _seeded(run: Run, *seeds: int) -> list[Run]:
    return [replace(run, seed=seed) for seed in seeds]


def _after_lsn_40(run: Run) -> Run:
    return replace(run, name=f"{run.name}, with the redo point at LSN 40", first_redo_point=40)


_, SURVIVE, BALANCE, PREFIX, ANSWERS, _synced, _ = RECOVERS
KEEPS = (no_surprises, SURVIVE, BALANCE, PREFIX, ANSWERS, own.numbers_consecutively)
COMMITS = (*KEEPS, _synced, own.tracks_durable)
RECORDS = (own.logs_every_transfer, own.numbers_consecutively, own.claims_nothing_unsynced)

CALM = Run(*_TEXT.situation("no-faults"), (20, 35, 50), (100,))
KILLED = Run(*_TEXT.situation("process-killed"), (20, 35), (106,), crash(50))
KILLED_TWICE = replace(
    KILLED,
    name=_TEXT.name("killed-twice"),
    transfers=(20, 35, 85, 95),
    audits=(166,),
    faults=(*crash(50), *crash(110)),
)
POWER_FAILS = Run(*_TEXT.situation("power-fails"), (20, 35, 85), (106,), outage(50))
RUSH = Run(*_TEXT.situation("eight-transfers-in-9-ms"), [20 + 1.2 * n for n in range(8)], (80,))
LATECOMER = replace(RUSH, name=_TEXT.name("latecomer"), transfers=(20, 23, 45))

_FAILS = (DiskFailure("db", at=33, file="wal"), Restart("db", at=50))
SYNC_FAILS = Run(*_TEXT.situation("sync-fails"), (20, 35), (136,), (*_FAILS, *outage(80)))
ONLY_CACHED = Run(
    *_TEXT.situation("only-cached"), (20, 35, 105), (96, 176), (*_FAILS, *outage(120))
)

BIT_FLIPS = Run(
    *_TEXT.situation("bit-flips"),
    (20, 35, 60),  # even after a slow start, the third record says that the second was synced
    (136,),
    (BitRot("db", "wal 1", at=72, record=1, byte=AMOUNT), *crash(80)),
)
PROBED = Run(
    *_TEXT.situation("probed"),
    (),
    (50,),
    probes=[
        Op("unseal", str(index), BODY, "db", 20 + 2 * n)
        for n, index in enumerate(("", 0, 3, 4, 26, 400, -5, -1))
    ],
)
LONG_BODY = replace(
    PROBED,
    name=_TEXT.name("long-body"),
    probes=[
        Op("unseal", str(index), BODY * 21, "db", 20 + 2 * n)
        for n, index in enumerate(("", 5000, 12_000, -5))
    ],
)
TORN = Run(*_TEXT.situation("torn"), (20, 35, 36, 37), (94,), outage(38, torn=True), seed=6)
TORN_TWICE = replace(
    TORN,
    name=_TEXT.name("torn-twice"),
    transfers=(20, 35, 36, 37, 100, 110),
    audits=(94, 186),
    faults=(*TORN.faults, *outage(130)),
)
TORN_TAILS = (*_seeded(TORN_TWICE, *range(1, 7)), *_seeded(_after_lsn_40(TORN_TWICE), 1, 3, 6))
GAP = replace(
    TORN,
    name=_TEXT.name("gap"),
    advice=_TEXT.advice("gap"),
    audits=(101,),
    faults=(DiskFailure("db", at=33, file="wal"), *outage(45, torn=True)),
)

CHECKPOINT = Run(
    *_TEXT.situation("checkpoint"), (20, 35, 85), (156,), outage(100), checkpoint_every=60.0
)
_BUSY = replace(CHECKPOINT, transfers=(20, 35, 58, 59), recovery_delay=0.0)
INTERRUPTED = [
    replace(run, name=f"the power fails {ms} ms into a checkpoint", faults=outage(60 + ms))
    for ms in (2, 7, 12, 17, 22)
    for run in (_BUSY, replace(_BUSY, transfers=(20, 35)))
]
FAILING = [
    replace(
        _BUSY,
        name=f"a sync of {what} fails in a checkpoint",
        advice=_TEXT.hint("error-in-checkpoint"),
        transfers=(20, 35, 105),
        audits=(171,),
        faults=(DiskFailure("db", at=59, file=file), Restart("db", at=85), *outage(115)),
    )
    for file, what in (("page", "the pages"), ("root", "root"))
]
TORN_ROOT = replace(
    _BUSY,
    name=_TEXT.name("torn-root"),
    transfers=(20, 35, 105),
    audits=(171,),
    faults=(),
    tears_root=True,
)
TORN_PAGE = Run(
    *_TEXT.situation("torn-page"),
    (20, 100),
    (203,),
    outage(147, torn=True),
    seed=6,
    checkpoint_every=70.0,
)
FIRST_PAGES = replace(
    TORN_PAGE,
    name=_TEXT.name("first-pages"),
    transfers=(20, 30, 40),
    audits=(133,),
    faults=outage(77, torn=True),
)

CHECKS = (
    _step("append", "LoggingDatabase", (no_surprises, *RECORDS, *KEEPS[1:]), CALM),
    _step("redo", "RedoDatabase", KEEPS, KILLED, KILLED_TWICE, _after_lsn_40(KILLED_TWICE)),
    _step(
        "sync", "SyncingDatabase", COMMITS, POWER_FAILS, replace(CALM, advice=POWER_FAILS.advice)
    ),
    _step(
        "group",
        "GroupCommitDatabase",
        (no_surprises, _synced, shares_syncs, own.tracks_durable, *RECORDS),
        RUSH,
        LATECOMER,
    ),
    _step(
        "panic",
        "PanickingDatabase",
        (no_surprises, own.numbers_consecutively, *COMMITS[1:]),
        SYNC_FAILS,
        ONLY_CACHED,
        replace(CALM, advice=_TEXT.hint("successful-sync")),
        replace(ONLY_CACHED, name=_TEXT.name("last-sync-fails"), transfers=(20, 35)),
    ),
    _step(
        "checksum",
        "ChecksumDatabase",
        (no_surprises, own.applies_only_intact_records, own.detects_damage),
        BIT_FLIPS,
        PROBED,
        LONG_BODY,
    ),
    _step(
        "tail",
        "PrefixDatabase",
        KEEPS,
        TORN,
        *TORN_TAILS,
        replace(KILLED_TWICE, advice=TORN.advice),
        *_seeded(GAP, 1, 2, 3, 4),
    ),
    _step(
        "corruption",
        "StrictDatabase",
        KEEPS,
        BIT_FLIPS,
        _after_lsn_40(BIT_FLIPS),
        replace(
            BIT_FLIPS,
            name=_TEXT.name("bit-flip-and-two-restarts"),
            audits=(166,),
            faults=(*BIT_FLIPS.faults, Restart("db", at=120)),
        ),
        replace(BIT_FLIPS, name=_TEXT.name("bit-flip-in-group-commit"), transfers=(20, 22, 23, 60)),
        *(replace(run, advice=_TEXT.hint("not-corrupt")) for run in (KILLED_TWICE, *TORN_TAILS)),
    ),
    _step(
        "redo-point",
        "CheckpointDatabase",
        (no_surprises, own.shortens_the_log, ANSWERS),
        replace(
            CHECKPOINT,
            name=_TEXT.name("checkpoint-in-step"),
            transfers=(20, 35),
            audits=(90,),
            faults=(),
        ),
    ),
    _step(
        "redo-point",
        "CheckpointDatabase",
        RECOVERS,
        CHECKPOINT,
        *INTERRUPTED,
        *FAILING,
        *_seeded(TORN_ROOT, *range(1, 9)),
    ),
    _step(
        "images",
        "Database",
        (no_surprises, BALANCE, SURVIVE, PREFIX, ANSWERS),
        TORN_PAGE,
        *_seeded(TORN_PAGE, *range(10, 16)),
        *_seeded(FIRST_PAGES, 1, 2, 3),
    ),
)
