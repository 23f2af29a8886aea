"""What the search may do to the job of lab D."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from math import inf
from random import Random

from dsviz.check.explorer.model import ON_LINKS, end_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.dives.lab_messages import steps
from dsviz.dives.stream_processor.lab._cluster import (
    LIMIT,
    PAYMENTS_END,
    SOURCES,
    WITHIN,
    WORKERS,
    Payment,
    Source,
    cluster,
    payments,
)
from dsviz.dives.stream_processor.lab._properties import (
    all_are_counted,
    lost_for_a_reason,
    nothing_is_missing,
)
from dsviz.dives.stream_processor.lab._situations import COUNTS, DECIDES, LEFTOVERS, NIGHT, RUNS
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    starts,
)
from dsviz.grading.kit import Situation
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Cut, DiskStall, Fault, Loss, PowerLoss, Restart
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

TASKS = (*SOURCES, *WORKERS)
BACKLOG = 450  # ms of failing commits, after which one commit per tick still meets rule 7
LONG = 8000  # ms of payments in a long run
LATENCY = 2  # ms that a commit takes at least


def _short_backlog(faults: Sequence[Fault]) -> bool:
    found = [fault for fault in faults if {"ctl", "out"} <= set(fault.nodes)]
    return not found or max(map(end_of, found)) - min(fault.at for fault in found) <= BACKLOG


_CTL = Nodes(("ctl",), ("Crash", "PowerLoss", "Pause", "DiskStall"), 300)
# No Crash, because out would then confirm a retry from a write that it has not synced.
_OUT = Nodes(("out",), ("PowerLoss", "Pause"), 300)
_COMMITS = Links(between(("ctl",), ("out",)), ON_LINKS, BACKLOG)
_CHECKPOINTS = (
    Nodes(("ctl", *TASKS), ("Crash", "PowerLoss", "Pause"), 150),
    Links(between(("ctl",), TASKS), ON_LINKS, 250),
    Links(between(WORKERS, ("out",)), ON_LINKS, 250),
    Links(between(SOURCES, WORKERS), ON_LINKS, 150),
)
CHECKPOINTS = FaultModel((*_CHECKPOINTS, _OUT), until=200, timeouts=(40, 100))
COMMITS = FaultModel(
    (_CTL, _OUT, _COMMITS), until=200, timeouts=(100, LIMIT), allows=_short_backlog
)
#: Faults after about nine checkpoints, and outages of many epochs.
LATE = replace(
    COMMITS,
    groups=(*_CHECKPOINTS, _CTL, _COMMITS, Nodes(TASKS, ("Crash", "Pause"), 1100)),
    since=600,
    until=750,
)
RECOVERIES = FaultModel((*_CHECKPOINTS, _CTL, _COMMITS), until=200, timeouts=(40, 100))


def _arrivals(source: str, seed: int, until: int) -> list[Payment]:
    """Return a part of the usual payments, so that some transactions and states are empty."""
    random = Random(f"{seed}/rate")
    share, first = random.choice((1.0, 0.4, 0.25, 0.15)), random.choice((0, 0, 60, 130))
    random = Random(f"{seed}/{source}/kept")
    return [
        one for one in payments(source, seed, until) if one[0] > first and random.random() < share
    ]


class UnevenSource(Source):
    """A source of those payments."""

    until = PAYMENTS_END

    def on_start(self) -> None:
        super().on_start()
        self.entries = (*_arrivals(self.name, self.seed, self.until), (inf, "", ""))

    def on_timer_read(self) -> None:
        self.pass_on()
        self.set_timer("read", 35)  # larger batches make a run cheaper

    def on_restore(self, msg: Message) -> None:
        # If it began an epoch again after a crash, no worker could tell its two streams apart.
        if msg.epoch > self.disk.read("epoch", 0):
            self.disk.write("epoch", msg.epoch)
            self.disk.sync("epoch")
            super().on_restore(msg)


@labeled("no payment is silently lost")
def no_arrival_is_missing(trace: Trace, until: int = PAYMENTS_END) -> Verdict:
    """Check rule 3 for those payments."""
    return all_are_counted(trace, partial(_arrivals, until=until))


@labeled("only unavoidable losses are reported")
def reports_are_certain(trace: Trace) -> Verdict:
    """Check that a transaction is reported only if no commit can have succeeded, or still can.

    Without a `lost`, ctl cannot tell a lost commit from a lost confirmation. So a guess that is
    right in this run breaks rule 7 in another one that looks the same to it.
    """
    name, found = "lost for a reason", steps(trace, "write", "commit", "missing", "read")
    reports = [one for one in found if one.sent and one.msg.kind == "missing"]
    # A job that reads the output itself has another way to know.
    if not reports or any(one.msg.kind == "read" and one.msg.src != "reader" for one in found):
        return Verdict(name, "ok", "No report was a guess.")
    place = {row.seq: index for index, row in enumerate(trace)}
    first: dict[tuple[str, bool, str], float] = {}
    for sent, time, _, msg in found:
        first.setdefault((msg.kind, sent, repr(msg.body.get("tx"))), time)
    lost: dict[str, tuple[float, float]] = {}
    for event in trace.select("deliver", kind="lost"):
        lost.setdefault(repr(event.data.tx), (event.time, place[event.seq]))
    for _, time, cause, msg in reports:
        tx = repr(msg.body.get("tx"))
        if tx in lost and lost[tx] <= (time, place.get(cause, inf)):
            continue
        deadline = first.get(("write", False, tx), -inf) + LIMIT - LATENCY
        asked = first.get(("commit", True, tx), inf)
        if min(asked, time) < deadline:
            said = f"ctl reported {msg.tx} as missing at {time:,.0f} ms without a “lost” for it, "
            if asked < time:
                said += f"although its commit at {asked:,.0f} ms could have succeeded"
            else:
                said += "although it could still have committed it"
            return Verdict(name, "violated", said, time, (cause,))
    return Verdict(name, "ok", "No report was a guess.")


def job(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the job with one read at the end, which is enough because results stay visible."""
    scenario, end = cluster(classes, seed, over), over + WITHIN
    reader = OpenLoop(operations=(Op("read", "out", to="out", at=end),), timeout=60.0)
    return scenario.with_nodes(reader=reader, **{one: UnevenSource(seed=seed) for one in SOURCES})


def long_job(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a job of about a hundred checkpoints, with twice the usual time to recover."""
    sources = dict.fromkeys(SOURCES, UnevenSource(seed=seed, until=LONG))
    return job(classes, seed, over + WITHIN).with_nodes(**sources)


def old_job(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a job whose epoch often has two digits, after quick restarts of the coordinator."""
    times = range(3, 3 + 3 * Random(seed).choice((0, 9, 9, 11)), 3)
    restarts = (fault for at in times for fault in (Crash("ctl", at), Restart("ctl", at + 1)))
    return job(classes, seed, over).branch(*restarts)


def shaky_job(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a short job whose coordinator stops several times, often in the middle of a sync."""
    random, at = Random(f"{seed}/stops"), 0.0
    faults: list[Fault] = []
    if random.random() < 0.6:  # so that epochs pass without a checkpoint, which would save them
        faults.append(Cut(random.choice(TASKS), "ctl", random.choice((0, 70, 135)), 350))
    while at < 300:
        at += random.choice((3, random.randint(5, 100), random.randint(100, 330)))
        if at > 40 and random.random() < 0.3:
            faults.append(DiskStall("ctl", at - 40, 41))
        faults += [random.choice((Crash, PowerLoss))("ctl", at), Restart("ctl", at + 2)]
    return job(classes, seed, at + 30 - WITHIN).branch(*faults)


def _lossy(at: float, ms: float) -> list[Fault]:
    """Return an outage after which some transactions are committed, and their neighbors are not."""
    return [Loss(0.95, "ctl", "out", at, ms), Loss(0.7, "out", "ctl", at, ms)]


def _cut(src: str, dst: str) -> Situation:
    """Return an outage that outlasts the timeout of some open transactions, but not of all."""
    return Situation("", "", lambda at, ms: [Cut(src, dst, at, ms)], after=(270, 340, 400, 440))


_JOB = replace(RUNS, cluster=job)
_RULES = tuple(no_arrival_is_missing if one is nothing_is_missing else one for one in RUNS.promises)
_RULES += (reports_are_certain,)
_SAFETY = tuple(one for one in _RULES if one not in (no_arrival_is_missing, lost_for_a_reason))
_ALL_COUNTED = partial(no_arrival_is_missing, until=LONG)
_LOSSY = Situation("", "", _lossy, after=(150, 340, 440))
_RECOVERIES = Search("recoveries", shaky_job, RECOVERIES, _SAFETY, runs=35)
SEARCHES = (
    Search(
        "commits",
        job,
        COMMITS,
        _RULES,
        runs=105,
        starts=starts(_JOB, _cut("ctl", "out"), _cut("out", "ctl"), NIGHT[3], _LOSSY),
    ),
    Search(
        "checkpoints",
        job,
        CHECKPOINTS,
        _RULES,
        runs=110,
        starts=starts(_JOB, *COUNTS[1:], *DECIDES[:2], LEFTOVERS[1], NIGHT[2]),
    ),
    Search("late", old_job, LATE, _RULES, runs=18),
    _RECOVERIES,
    long_runs(replace(_RECOVERIES, properties=(*_SAFETY, _ALL_COUNTED)), 12, long_job, times=35),
    # Commits are spared, because a longer `BACKLOG` could make correct code miss rule 7.
    long_outages(Search("checkpoints", job, CHECKPOINTS, _RULES, runs=0), 15, times=4),
)
