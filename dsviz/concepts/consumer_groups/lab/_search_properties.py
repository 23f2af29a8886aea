"""Lab 16's properties for runs with any faults, in which a deadline starts after the last one."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from dsviz.check.explorer.model import end_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.consumer_groups.lab._assignment_properties import judge_shares
from dsviz.concepts.consumer_groups.lab._cluster import BOUND, HEARTBEAT, SLOW_SYNC
from dsviz.concepts.consumer_groups.lab._coordinator_properties import (
    commits,
    disturbances,
    one_owner,
)
from dsviz.concepts.consumer_groups.lab._history import Book, acts, broken, count, ours, told
from dsviz.concepts.consumer_groups.lab._invariants import SAVED, saves_before_announcing
from dsviz.concepts.consumer_groups.lab._properties import FORM, hands_over, own_partitions
from dsviz.grading.lab import Property
from dsviz.trace import Trace

ANSWER = 500.0  # rule 8's deadline for an "ok", in ms


def _unless(excuse: Callable[[Trace, float], bool], judge: Property) -> Property:
    """Return a property that is undecided where `judge` cannot tell right from wrong."""

    def judged(trace: Trace) -> Verdict:
        verdict = judge(trace)
        if verdict.status == "violated" and excuse(trace, verdict.at or trace.duration):
            return Verdict(verdict.check, "undecided", "The faults left this open.")
        return verdict

    return judged


def _removed_but_heard(trace: Trace, at: float) -> bool:
    """Whether a member has timed out and not joined again, but `Book` has heard of it since."""
    book, lapsed = Book(), set()
    for act in acts(trace):
        if act.time > at:
            break
        if act.what == "got" and act.msg.kind == "heartbeat":
            if book.silent(act.msg.src, act.time):
                lapsed.add(act.msg.src)
        elif act.what == "got" and act.msg.kind == "join" and act.time < at:
            lapsed.discard(act.msg.src)
        book.see(act)
    return bool(lapsed)


def _restarted(trace: Trace, at: float) -> bool:
    """Whether the coordinator may have read back an offset that it never acknowledged."""
    return any(a.node == "coord" and a.what == "crash" and a.time <= at for a in acts(trace))


def _lost_its_work(trace: Trace, at: float) -> bool:
    """Whether a member has lost a partition without a handover, so that it could not commit."""
    worked: dict[str, set[int]] = {}
    newest: dict[str, int] = {}
    for act in acts(trace):
        if act.time > at:
            break
        mine = worked.setdefault(act.node, set())
        if act.what == "crash" and act.node in newest:
            return True
        if act.what == "sent" and act.msg.kind == "effect":
            mine.add(act.msg.partition)
        elif act.what == "sent" and act.msg.kind == "revoked":
            mine -= set(act.msg.partitions)
        elif act.what == "got" and act.msg.kind == "assign":
            generation = newest.get(act.node, 0)
            if act.msg.generation > generation and mine - set(act.msg.offsets):
                return True
            newest[act.node] = max(generation, act.msg.generation)
    return False


def _stranded(trace: Trace, at: float) -> bool:
    """Whether a member's join was lost while the coordinator still counted it as an owner.

    That follows an outdated `unknown` or a lost `leave`. Its heartbeats then look current, and the
    rules do not ask members to repeat a join, although `ConsumerBase` does.
    """
    arrived = {act.msg.id for act in acts(trace) if act.what == "got"}
    newest: dict[str, int] = {}
    accepted, stranded = set(), set()
    for act in acts(trace):
        kind = (act.what, act.msg.kind) if act.msg else None
        if kind == ("got", "join"):
            accepted.add(act.msg.src)
        elif kind == ("sent", "unknown"):
            accepted.discard(act.msg.dst)
        elif kind == ("sent", "join") and act.msg.id not in arrived:
            if act.node in accepted and newest.get(act.node):
                stranded.add(act.node)
        elif kind == ("got", "assign") and act.msg.generation > newest.get(act.node, 0):
            newest[act.node] = act.msg.generation
            stranded.discard(act.node)
        elif act.what == "crash":
            newest[act.node] = 0
            stranded.discard(act.node)
    return bool(stranded)


def _quiet_since(trace: Trace) -> float:
    """Return the time of the last change or fault. Delays add up, so arrivals count as well."""
    arrivals = (event for event in trace if event.what == "deliver")
    late = (event.time for event in arrivals if event.time - event.sent_at > HEARTBEAT / 2)
    return max([*disturbances(trace), *map(end_of, trace.faults), *late])


def _holdings(trace: Trace) -> dict[str, tuple[int, set[int]]]:
    """Return the generation and the partitions of each member that is running at the end."""
    holds: dict[str, tuple[int, set[int]]] = {}
    running = set()
    for act in acts(trace):
        kind = (act.what, act.msg.kind) if act.msg else None
        generation, mine = holds.setdefault(act.node, (0, set()))
        if kind == ("got", "assign") and act.msg.generation > generation:
            holds[act.node] = act.msg.generation, set(act.msg.offsets)
        elif kind == ("sent", "revoked"):
            mine -= set(act.msg.partitions)
        elif kind == ("got", "unknown"):
            mine.clear()
        elif kind == ("sent", "heartbeat"):
            running.add(act.node)
        elif kind == ("sent", "leave") or act.what == "crash":
            holds[act.node] = 0 if act.what == "crash" else generation, set()
            running.discard(act.node)
    return {member: holds[member] for member in sorted(running)}


@labeled("no partition stays idle")
def settles(trace: Trace) -> Verdict:
    """Check that the running members end up sharing all partitions, in the newest generation."""
    quiet, end = _quiet_since(trace), trace.duration
    if not ours(trace) or end - quiet <= BOUND or not (holds := _holdings(trace)):
        return Verdict("served", "ok", "No deadline passed while a member was running.")
    when = f"at {end:,.0f} ms, although nothing had happened to the group since {quiet:,.0f} ms"
    newest = max((act.msg.generation for act in told(trace, "assign")), default=0)
    owned = {p for generation, mine in holds.values() if generation == newest for p in mine}
    for p in sorted(set(range(count(trace))) - owned):
        return broken("served", f"p{p} had no running owner in generation {newest} {when}", end)
    loads = sorted((len(mine), member) for member, (_, mine) in holds.items())
    (least, poor), (most, rich) = loads[0], loads[-1]
    if most - least > 1:
        return broken("balanced", f"{rich} had {most} partitions and {poor} {least} {when}", end)
    return Verdict("served", "ok", "The group settled after the last fault.")


@labeled("processing continues")
def resumes(trace: Trace) -> Verdict:
    """Check that members process the partitions that they have kept since the last fault."""
    since = trace.duration - BOUND
    changes = [act for act in acts(trace) if act.what == "got" and act.node != "coord"]
    changes = [act for act in changes if act.msg.kind in ("assign", "revoke", "unknown")]
    if max([_quiet_since(trace), *(act.time for act in changes)]) < since:
        busy = {(act.node, act.msg.partition) for act in told(trace, "effect") if act.time > since}
        asked = [act for act in changes if act.msg.kind == "revoke"]
        for member, (generation, mine) in _holdings(trace).items():
            # A member may obey a request that has overtaken its assignment.
            gone = {p for a in asked if a.msg.generation >= generation for p in a.msg.partitions}
            for p in sorted(p for p in mine - gone if (member, p) not in busy):
                sentence = (
                    f"{member} kept p{p} and processed none of its records from {since:,.0f} to "
                    f"{trace.duration:,.0f} ms, although records were waiting"
                )
                return broken("goes on", sentence, trace.duration)
    return Verdict("goes on", "ok", "Members resumed processing after the last fault.")


@labeled("shares are balanced")
def even_shares(trace: Trace) -> Verdict:
    """Check the shares but not the moves, because a timeout can be a change that nobody sees."""
    return judge_shares(trace, sticky=False)


def _saves(trace: Trace) -> Iterator[tuple[float, float]]:
    """Yield when each durable write of the coordinator was made, and when it was synced.

    A sync covers neither other files, nor the writes that were made after it began.
    """
    pending: list[tuple[float, str]] = []
    for time, _, what, node, _, data, files, _ in trace.rows:
        if node != "coord":
            continue
        if what == "write":
            pending.append((time, data))
        elif what == "undone":
            pending.clear()
        elif what == "synced":
            # Other files come last, because a rename is listed only under its old name.
            pending.sort(key=lambda one: (bool(files) and one[1] not in files.split(", "), one[0]))
            yield from ((written, time) for written, _ in pending[:data])
            del pending[:data]


@labeled("an acknowledgment is prompt and durable")
def acknowledges(trace: Trace) -> Verdict:
    """Check that each "ok" is in time, and follows a synced write that can hold its offset."""
    saves = list(_saves(trace))
    answers = [act.msg for act in told(trace, "committed", "coord")]
    rejected = {m.re for m in answers} - {m.re for m in answers if m.status == "ok"}
    received = {}  # by message id
    offered: dict[int, list[tuple[int, float]]] = {}  # by partition: each offset, and its arrival
    for act in acts(trace) if ours(trace) else ():
        kind = (act.what, act.msg.kind) if act.msg and act.node == "coord" else None
        if kind == ("got", "commit") and act.msg.id not in rejected:
            received[act.msg.id] = act
            offered.setdefault(act.msg.partition, []).append((act.msg.offset, act.time))
        elif kind == ("sent", "committed") and act.msg.status == "ok" and act.msg.re in received:
            commit = received.pop(act.msg.re)
            p, offset = commit.msg.partition, commit.msg.offset
            did = f"coord acknowledged offset {offset} of p{p} at {act.time:,.0f} ms"
            known = next(at for other, at in offered[p] if other >= offset)
            if offset > 0 and not any(known <= made and done <= act.time for made, done in saves):
                return broken(
                    SAVED, f"{did}, before that offset was on its disk", act.time, act.seq
                )
            syncs = {done for _, done in saves if commit.time < done <= act.time}
            if act.time - commit.time > ANSWER + SLOW_SYNC * (len(syncs) + 1):
                sentence = f"{did}, although the commit had arrived at {commit.time:,.0f} ms"
                return broken("commits", sentence, act.time, act.seq)
    return Verdict(SAVED, "ok", "Every offset was saved first, and acknowledged in time.")


OF_MEMBER = (*FORM, own_partitions, _unless(_lost_its_work, hands_over), resumes)
OF_COORDINATOR = (
    *FORM,
    _unless(_removed_but_heard, one_owner),
    _unless(_removed_but_heard, commits),
    _unless(_restarted, saves_before_announcing),
    acknowledges,
    even_shares,
    _unless(_stranded, settles),
)
OF_GROUP = tuple(dict.fromkeys((*OF_MEMBER, *OF_COORDINATOR)))
