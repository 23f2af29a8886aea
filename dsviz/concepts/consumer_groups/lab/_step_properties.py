"""The properties that only the steps of lab 16 check, so that a mistake fails its own step."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.consumer_groups.lab._assignment_properties import balanced
from dsviz.concepts.consumer_groups.lab._cluster import CALM, HEARTBEAT
from dsviz.concepts.consumer_groups.lab._coordinator_properties import _wrong_generation
from dsviz.concepts.consumer_groups.lab._history import (
    Book,
    acts,
    broken,
    count,
    partitions_of,
    told,
)
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading.lab import Rule
from dsviz.trace import Trace

POSITIONS = "each commit has the position"
REJOINS = "a removed member joins again"
GENERATIONS = "each rebalance has a new generation"
TARGET = "the assignments follow the target"
TOLD = "every member is in the newest generation"
SPARE = "a spare member gets an empty assign"
REMOVED = "a removed member does not commit"
NEEDED = "each revoke names a partition"


@labeled(POSITIONS)
def commits_positions(trace: Trace) -> Verdict:
    """Check the commits of a member with one assignment, in a run that includes a commit timer."""
    [assign] = told(trace, "assign")
    positions, committed = dict(assign.msg.offsets), set()
    for act in acts(trace):
        msg = act.msg
        if act.what == "sent" and msg.kind == "effect":
            positions[msg.partition] = msg.offset + 1
        elif act.what == "sent" and msg.kind == "commit":
            found = (msg.dst, msg.generation, msg.offset)
            due = ("coord", assign.msg.generation, positions.get(msg.partition))
            if found != due:
                sentence = (
                    f"at {act.time:,.0f} ms, c1 sent {msg.dst} a commit of p{msg.partition} with "
                    f"offset {msg.offset} in generation {msg.generation}, but its next record "
                    f"was {due[2]} and its generation was {due[1]}"
                )
                return broken(POSITIONS, sentence, act.time, act.seq)
            committed.add(msg.partition)
    for p in sorted(positions.keys() - committed):
        sentence = f"c1 had sent no commit for p{p} by {trace.duration:,.0f} ms"
        return broken(POSITIONS, sentence, trace.duration)
    return Verdict(POSITIONS, "ok", "Each commit had the offset of the next record.")


@eventual
@labeled(REJOINS)
def rejoins(trace: Trace) -> Verdict:
    """Check that a member answers `unknown` with a join, and keeps its generation."""
    newest, removed = 0, None
    for act in acts(trace):
        kind = (act.what, act.msg.kind) if act.node == "c1" and act.msg else None
        if kind == ("got", "assign"):
            newest = max(newest, act.msg.generation)
        elif kind == ("got", "unknown"):
            removed = act.time
        elif kind == ("sent", "join"):
            removed = None
        elif kind == ("sent", "heartbeat") and act.msg.generation < newest:
            sentence = (
                f"c1's heartbeat at {act.time:,.0f} ms had generation {act.msg.generation}, "
                f"although it had been in generation {newest}"
            )
            return broken(REJOINS, sentence, act.time, act.seq)
    if removed is not None:
        sentence = f"c1 received unknown at {removed:,.0f} ms, and did not join again"
        return broken(REJOINS, sentence, trace.duration)
    return Verdict(REJOINS, "ok", "The member joined again whenever it was removed.")


@labeled(GENERATIONS)
def new_generations(trace: Trace) -> Verdict:
    """Check the generations of the assignments, but not yet how partitions are handed over."""
    book = Book()
    for act in acts(trace):
        if act.what == "sent" and act.msg.kind == "assign":
            wrong = _wrong_generation(book, act)
            if act.msg.generation < 1:
                wrong = f"the assign at {act.time:,.0f} ms had generation {act.msg.generation}"
            if wrong is not None:
                return broken(GENERATIONS, wrong, act.time, act.seq)
        book.see(act)
    return Verdict(GENERATIONS, "ok", "Each rebalance had a higher generation.")


@labeled(TARGET)
def follows_target(trace: Trace) -> Verdict:
    """Check `balanced` under another name, because the assignor has passed its own step."""
    return replace(balanced(trace), check=TARGET, label=TARGET)


def everyone_is_told(trace: Trace) -> Verdict:
    """Check that each member that has been running for a while ends in the newest generation."""
    newest = max((act.msg.generation for act in told(trace, "assign")), default=0)
    got: dict[str, int] = {}
    since: dict[str, float] = {}  # when each running member last joined or resumed
    for act in acts(trace):
        kind = (act.what, act.msg.kind) if act.msg else None
        if kind == ("got", "assign"):
            got[act.node] = act.msg.generation
        elif kind == ("sent", "join") or act.what == "resume":
            since[act.node] = act.time
        elif kind == ("sent", "leave") or act.what in ("crash", "pause"):
            since.pop(act.node, None)
    began = min((a.time for a in told(trace, "assign") if a.msg.generation == newest), default=0.0)
    assigns = (act.msg for act in told(trace, "assign"))
    owners = {msg.dst for msg in assigns if msg.generation == newest and msg.offsets}
    spares = since.keys() - owners if len(owners) == count(trace) else set()
    # Spare members come last, so that their ungraded verdict hides no graded one.
    for member, at in sorted(since.items(), key=lambda item: item[0] in spares):
        if trace.duration - max(at + CALM, began + HEARTBEAT) > 0 and got.get(member) != newest:
            missing = f"for generation {newest}" if newest else "at all"
            sentence = (
                f"{member} had been running since {at:,.0f} ms, but had received no assign "
                f"{missing} by {trace.duration:,.0f} ms"
            )
            label = SPARE if member in spares else TOLD
            return replace(broken(TOLD, sentence, trace.duration), label=label)
    return Verdict(TOLD, "ok", "Every running member received the newest generation.", label=TOLD)


@labeled(REMOVED)
def leaves_without_committing(trace: Trace) -> Verdict:
    """Check that a member sends no commit in response to `unknown`."""
    removals = {act.seq for act in acts(trace) if act.what == "got" and act.msg.kind == "unknown"}
    for act in told(trace, "commit"):
        if act.cause in removals:
            sentence = (
                f"c1 committed p{act.msg.partition} at {act.time:,.0f} ms, although it had just "
                "been told that it was removed"
            )
            return broken(REMOVED, sentence, act.time, act.seq)
    return Verdict(REMOVED, "ok", "The member did not commit when it was removed.")


@labeled(NEEDED)
def no_empty_revoke(trace: Trace) -> Verdict:
    """Check that a member with nothing to give up is not asked."""
    for act in told(trace, "revoke"):
        if not partitions_of(act.msg):
            sentence = f"coord sent {act.msg.dst} a revoke without partitions at {act.time:,.0f} ms"
            return broken(NEEDED, sentence, act.time, act.seq)
    return Verdict(NEEDED, "ok", "Only members with something to give up were asked.")


STEP_RULES = {
    REMOVED: Rule(8, "After unknown, your partitions belong to others, so do not commit them."),
    NEEDED: Rule(7, "Send nothing to a member that keeps all of its partitions."),
    POSITIONS: Rule(
        1,
        "Send coord one commit per partition, with the offset of the next record.",
        step_only=True,
    ),
    REJOINS: Rule(3, "After unknown, a member keeps its generation and asks to join again."),
    GENERATIONS: Rule(6, "Start one new generation per rebalance, before the first assign."),
    TARGET: Rule(
        4,
        "If your assignor has passed step 4, check that the target becomes the members' current "
        "assignment, and that each of them is sent its own share.",
    ),
    TOLD: Rule(
        5,
        "Every member needs an assign in each generation, even an empty one. A consumer that was "
        "removed joins again only when its heartbeat is answered with unknown.",
    ),
}
STEP_RULES[SPARE] = replace(STEP_RULES[TOLD], step_only=True)
