"""The check of each step of lab 15. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.offset_management.lab import _invariants as invariants
from dsviz.concepts.offset_management.lab._cluster import FEW, SHORT_LOG, Log, cluster, records_of
from dsviz.concepts.offset_management.lab._properties import (
    JUDGED,
    commits_are_true,
    effects,
    never_back,
)
from dsviz.concepts.offset_management.lab._situations import (
    AFTER_RELEASE,
    ALONE,
    COUNTS,
    FROM_ZERO,
    GONE,
    REASSIGNED,
    REVOKE_AFTER_CRASH,
    RUNS,
    SHARES,
)
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading.kit import (
    Setting,
    Situation,
    step,
)
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Pause, Restart
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def short_log(
    classes: Classes, seed: int, over: float, names: tuple[str, ...] = ("c1",), alerts: bool = False
) -> Scenario:
    """Return a run that is small enough to follow. With two consumers, the partition moves once."""
    made = cluster("Consumer", names, classes, seed, over)
    nodes = {**made.nodes, "log": Log(records=FEW, moves=(75,) if len(names) > 1 else ())}
    nodes = {name: node for name, node in nodes.items() if alerts or name != "oncall"}
    return replace(made, name=SHORT_LOG, nodes=nodes, duration=max(over, 40) + 140)


def _without_revokes(classes: Classes, seed: int, over: float) -> Scenario:
    made = RUNS.cluster(classes, seed, over)
    log = Log(records=vars(made.nodes["log"])["records"])
    return replace(made, nodes={**made.nodes, "log": log})


@eventual
def all_are_processed(trace: Trace) -> Verdict:
    """Check that every record of the short log has been processed by the end."""
    name, label, done = "goes on", "every record is processed", {m.offset for m in effects(trace)}
    for offset, _ in FEW if trace.name == SHORT_LOG else ():
        if offset not in done:
            said = f"record {offset} had not been processed by {trace.duration:,.0f} ms"
            return Verdict(name, "violated", said, trace.duration, label=label)
    return Verdict(name, "ok", "Every record was processed.", label=label)


def no_record_is_skipped(trace: Trace) -> Verdict:
    """Check that a consumer starts records in the order of the log, from its assigned offset."""
    name, offsets = "no record is skipped", [offset for offset, _ in records_of(trace)]
    due: dict[str, int] = {}  # by consumer
    for one in timeline(trace):
        if one.receives("assigned"):
            due[one.node] = one.field("offset") or 0
        elif one.sends("work") and one.node in due:
            if skipped := [n for n in offsets if due[one.node] <= n < one.data.offset]:
                did = f"started record {one.data.offset}"
                return one.violates(name, did, f"but had skipped record {skipped[0]}")
            due[one.node] = one.data.offset + 1
    return Verdict(name, "ok", "No record was skipped.")


@eventual
def partition_moves(trace: Trace) -> Verdict:
    """Check that the second consumer of the short log gets the partition."""
    name, label = "goes on", "the partition is handed over"
    if (
        trace.name == SHORT_LOG
        and "c2" in trace.nodes
        and trace.shown("log", "owner")[-1][1] != "c2"
    ):
        said = "log revoked the partition from c1, but never got it back to give it to c2"
        return Verdict(name, "violated", said, trace.duration, label=label)
    return Verdict(name, "ok", "The partition was handed over.", label=label)


@eventual
def all_are_committed(trace: Trace) -> Verdict:
    """Check that the committed offset is at the end of the short log by the end of the run."""
    name, label = "goes on", "every record is committed"
    committed, end = trace.shown("log", "committed")[-1][1], FEW[-1][0] + 1
    if trace.name == SHORT_LOG and committed != end:
        said = f"the log ends before offset {end}, but the committed offset stayed at {committed}"
        return Verdict(name, "violated", said, trace.duration, label=label)
    return Verdict(name, "ok", "Every record was committed.", label=label)


def _small(*properties: Property) -> Setting:
    return Setting(short_log, properties, ("Consumer",), spread=1)


def _in(setting: Setting, *chosen: Situation) -> list[Situation]:
    return [replace(one, setting=one.setting or setting) for one in chosen]


def _with(name: str) -> dict[str, str]:
    return {"Consumer": name}


PROCESSING = _small(no_errors, invariants.follows_the_protocol, all_are_processed)
COMMITTING = _small(
    no_errors, commits_are_true, never_back, *PROCESSING.promises[1:], all_are_committed
)
COMPLETE = _small(*JUDGED, partition_moves, all_are_processed, all_are_committed)
SHORT = replace(COMPLETE, begin=0)

CALM = Situation(*_TEXT.situation("calm"), setting=SHORT)
SLOW_RECORD = replace(CALM, name=_TEXT.name("slow-record"), advice=COUNTS[0].advice)
FAR_AHEAD = replace(SLOW_RECORD, advice=_TEXT.hint("far-ahead"))
LATE_REPLY = replace(COUNTS[2], faults=lambda at: [Delay(14, "log", "c1", 20, 5)], setting=SHORT)
BACKLOG = Situation(
    *_TEXT.situation("backlog"), lambda at: [Cut("log", "c1", 10, 80)], setting=SHORT
)
LATE_ASSIGNMENT = replace(
    SHARES[1], faults=lambda at: [Delay(35, "log", "c1", 0, 5)], setting=SHORT
)
RETURNS = Situation(
    REASSIGNED.name,
    REASSIGNED.advice,
    lambda at: [Cut("log", "c1", at, 100), Pause("c1", at + 117, 170), Crash("c2", at + 232)],
    setting=replace(RUNS, cluster=_without_revokes, spread=1),
)
HANDOVER = replace(
    SHARES[0], setting=replace(SHORT, cluster=partial(short_log, names=("c1", "c2")))
)
LOST_RELEASE = replace(
    HANDOVER,
    name=_TEXT.name("lost-release"),
    advice=_TEXT.advice("lost-release"),
    faults=lambda at: [Cut("c1", "log", 93, 4)],
)
LATE_RECORDS = replace(
    AFTER_RELEASE, faults=lambda at: [Delay(50, "log", "c1", 70, 5)], setting=HANDOVER.setting
)
OLD_REVOKE = replace(SHARES[4], after=(130, 25, 350))
EXPIRED = replace(
    GONE,
    faults=lambda at: [Crash("c1", 30), Restart("c1", 140)],
    setting=replace(SHORT, cluster=partial(short_log, alerts=True)),
)

CHECKS = (
    step("process", PROCESSING, _with("BasicConsumer"), CALM),
    step("stale", PROCESSING, _with("CheckingConsumer"), LATE_REPLY, *_in(ALONE, *COUNTS[2:])),
    step(
        "stale",
        replace(ALONE, promises=(no_errors, no_record_is_skipped)),
        _with("CheckingConsumer"),
        Situation(
            _TEXT.name("reply-from-before-crash"),
            COUNTS[3].advice,
            lambda at: [Delay(8, "log", "c1", 111, 3), Crash("c1", 115), Restart("c1", 116)],
        ),
    ),
    step(
        "commit",
        COMMITTING,
        _with("CommittingConsumer"),
        SLOW_RECORD,
        BACKLOG,
        *_in(ALONE, *COUNTS),
    ),
    step("window", COMPLETE, _with("WindowedConsumer"), FAR_AHEAD, *_in(ALONE, *COUNTS)),
    step("assign", COMPLETE, _with("AssignedConsumer"), LATE_ASSIGNMENT, RETURNS),
    step(
        "release",
        COMPLETE,
        _with("ReleasingConsumer"),
        HANDOVER,
        LOST_RELEASE,
        *_in(RUNS, SHARES[0]),
        LATE_RECORDS,
    ),
    step(
        "epoch",
        COMPLETE,
        _with("FencedConsumer"),
        OLD_REVOKE,
        *_in(RUNS, *SHARES[:4], REASSIGNED, REVOKE_AFTER_CRASH),
    ),
    step("reset", COMPLETE, _with("Consumer"), EXPIRED, *_in(RUNS, GONE, FROM_ZERO)),
)
