"""What a checkpoint claims, and whether it is true."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.check._outages import still_down
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.concepts.checkpointing.cluster import LENGTH, TASKS
from dsviz.trace import Event, Trace

_MESSAGES = ("deliver", "drop", "flight")


@any_workload
@labeled("state matches offset")
def state_fits_position(trace: Trace) -> Verdict:
    """Judge: what the sink has counted is what stands before its position, at any time."""
    name, now = "state fits position", {"count": 0, "offset": 0}
    for time, seq, what, node, _, data, *_ in trace.rows:
        if what == "state" and node == "sink":
            now |= data
            if now["count"] != now["offset"]:
                said = (
                    f"the counter's total is {now['count']:,} but its offset is {now['offset']:,}"
                )
                extra = now["count"] - now["offset"]
                tag = f"{abs(extra):,} words too {'many' if extra > 0 else 'few'}"
                return Verdict(
                    name, "violated", f"At {time:,.0f} ms {said}.", time, (seq,), tag=tag
                )
    if any(event.data.get("sent", 0) > now["offset"] for event in trace.select("state")):
        said = f"The counter's total always matched its offset, which was last {now['offset']:,}."
        most = max((offset for _, offset in trace.shown("sink", "offset")), default=0)
        if most > now["offset"]:
            said += f" It had reached {most:,} before a crash, and the replay has not caught up."
        return Verdict(name, "ok", said)
    return Verdict(name, "ok", f"All {now['offset']:,} records were counted exactly once.")


@any_workload
@labeled("last checkpoint survives")
def last_checkpoint_is_there(trace: Trace) -> Verdict:
    """Judge: who starts again goes on from the last complete checkpoint, or a later one."""
    name = "last checkpoint is there"
    for start in trace.select("start", node="sink"):
        saved = checkpoint(trace, start.time)
        began, offset = next(row for row in trace.shown("sink", "offset") if row[0] >= start.time)
        if offset < saved:
            said = (
                f"The job resumed from record {offset:,}, although it had checkpointed at record "
                f"{saved:,}."
            )
            return Verdict(name, "violated", said, began, (start.seq,), tag="checkpoint lost")
    return Verdict(name, "ok", "Every restart resumed from the last complete checkpoint.")


def checkpoint(trace: Trace, at: float) -> int:
    """Return up to where the sink's last complete checkpoint goes at `at` ms, 0 without one."""
    notes = trace.select("log", node="sink", until=at)
    return int(notes[-1].data.split()[1]) if notes else 0


CHECKS = (state_fits_position, last_checkpoint_is_there)


def snapshot(trace: Trace) -> dict[str, tuple[float, int]]:
    """Return of each account that took part (when it saved, how much), money under way included."""
    return {node: (own[0].time, own[-1].data["saved"]) for node, own in _saves(trace).items()}


def _saves(trace: Trace) -> dict[str, list[Event]]:
    """Return the steps of each account's part. After a crash, it would begin another snapshot."""
    found: dict[str, list[Event]] = {}
    closed = set()
    for event in trace.select(("state", "crash")):
        if event.what == "crash":
            if event.node in found:
                closed.add(event.node)
        elif event.data.get("saved") is not None and event.node not in closed:
            found.setdefault(str(event.node), []).append(event)
    return found


@labeled("snapshot adds up")
def snapshot_is_whole(trace: Trace) -> Verdict:
    """Judge: the snapshot of all accounts holds as much money as there is."""
    name, parts = "the snapshot is whole", snapshot(trace)
    if missing := [node for node in trace.nodes if node not in parts]:
        who = f"{missing[0]} has not" if parts else "no account has"
        said = f"The snapshot is not complete, because {who} recorded its balance yet."
        return Verdict(name, "undecided", said)
    there = sum(trace.shown(node, "balance")[0][1] for node in trace.nodes)
    held = sum(amount for _, amount in parts.values())
    markers = trace.select(_MESSAGES, kind="marker")
    reached = {event.node for event in markers if event.what == "deliver"}
    waiting = [node for node in trace.nodes if node not in reached]
    if markers and waiting and held <= there:  # channel state can only add money
        said = f"The snapshot is not complete, because no marker has reached {waiting[0]} yet."
        return Verdict(name, "undecided", said)
    if held == there:
        return Verdict(name, "ok", f"The snapshot adds up to the correct total, {held:,}.")
    said, events = f"The snapshot adds up to {held:,} instead of {there:,}", list[int]()
    at = max(at for at, _ in parts.values())
    payments: dict[int, Event] = {}
    for row in trace.select(_MESSAGES, kind="money"):
        payments.setdefault(row.data.id, row)  # a duplicate crosses no cut of its own
    for row in payments.values():
        way = _crosses(trace, row)
        if way:
            paid = f"the {row.data.amount} that {row.peer} sent at {row.sent_at:,.0f} ms"
            said, events = f"{said}: {paid} {way}", [row.seq]
            if markers:  # until it arrives, a payment could still be saved as channel state
                at = max(at, row.time)
            break
    tag = f"${abs(held - there)} {'too much' if held > there else 'missing'}"
    return Verdict(name, "violated", f"{said}.", at, tuple(events), tag=tag)


@labeled("money is conserved")
def _money_is_conserved(trace: Trace) -> Verdict:
    """Check the accounts themselves, which can lose money although the snapshot is right."""
    name = "money is conserved"
    if found := [*_bad_payments(trace), *_lost_balances(trace)]:
        event, said = min(found, key=lambda one: one[0].time)
        return Verdict(name, "violated", said, event.time, (event.seq,))
    return Verdict(name, "ok", "No payment was lost or duplicated, and no balance was reset.")


def _bad_payments(trace: Trace) -> Iterator[tuple[Event, str]]:
    copies: dict[int, list[Event]] = {}
    for event in trace.select(_MESSAGES, kind="money"):
        copies.setdefault(event.data.id, []).append(event)
    for same in copies.values():
        last, received = same[-1], [event for event in same if event.what == "deliver"]
        payment = f"The ${last.data.amount} that {last.peer} sent at {last.sent_at:,.0f} ms"
        if received[1:]:
            yield received[1], f"{payment} was credited to {last.node} more than once."
        elif all(event.what == "drop" for event in same):
            yield last, f"{payment} never reached {last.node} and is lost."


def _lost_balances(trace: Trace) -> Iterator[tuple[Event, str]]:
    balances: dict[str | None, list[int]] = {}
    for event in trace.select(("state", "start")):
        own = balances.setdefault(event.node, [])
        if event.what == "state" and "balance" in event.data:
            own.append(event.data["balance"])
        elif event.what == "start" and own and own[-1] != own[0]:
            yield event, f"{event.node} restarted with ${own[0]} instead of the ${own[-1]} it had."


def _crosses(trace: Trace, row: Event) -> str:
    """Say how a payment crosses the cut, empty when it does not or is saved as channel state."""
    saves = _saves(trace)
    sender, receiver = saves[row.data.src], saves[row.data.dst]
    # Times are not enough, because an account can pay and save in the same instant.
    place = {event.seq: number for number, event in enumerate(trace)}
    paid = place[row.cause] < place[sender[0].seq]
    received = row.what == "deliver" and place[row.seq] < place[receiver[0].seq]
    if paid and not received and all(event.cause != row.seq for event in receiver):
        return f"had left {row.peer} but had not reached {row.node} yet"
    return f"is counted by both {row.node} and {row.peer}" if received and not paid else ""


def total(trace: Trace) -> int:
    """Return the sum of the counts that the sink holds at the end."""
    return sum(trace.shown("sink", "counts")[-1][1].values())


def counted_once(trace: Trace) -> Verdict:
    """Check that the final counts add up to the number of records in the logs."""
    said = f"The logs hold {2 * LENGTH} words, and the job counted {total(trace)}."
    name, (at, counts) = "counted exactly once", trace.shown("sink", "counts")[-1]
    word = max(counts, key=counts.get, default="")
    if counts.get(word, 0) > LENGTH:
        if total(trace) <= 2 * LENGTH:  # a missing word hides the duplicate
            said = f"The job counted “{word}” {counts[word]} times instead of {LENGTH}."
        return Verdict(name, "violated", said, at)
    if total(trace) == 2 * LENGTH:
        return Verdict(name, "ok", said)
    if reason := _unfinished(trace):
        if damage := _bad_checkpoint(trace):
            event, said = damage
            return Verdict(name, "violated", said, event.time, (event.seq,))
        said = f"Only {total(trace)} of {2 * LENGTH} words are counted so far: {reason}."
        said += " The logs still have the others, so another recovery can count them."
        return Verdict(name, "undecided", said)
    return Verdict(name, "violated", said, at)


def _bad_checkpoint(trace: Trace) -> tuple[Event, str] | None:
    """Return when and how a wrong checkpoint was stored, if the job cannot finish without it."""
    stored = next(iter(trace.select("synced", node="coord")), None)
    if stored is None:
        return None
    snapshots = trace.select("deliver", kind="snapshot", until=stored.time)
    parts = {event.peer: event.data.state for event in snapshots}
    failures = trace.select(("crash", "start"), since=stored.time)
    recovers = any(event.node in TASKS or event.what == "start" for event in failures)
    records = trace.select(_MESSAGES, node="count", kind="record")
    for source, word in {event.data.src: event.data.word for event in records}.items():
        counted, offset = parts["count"].get(word, 0), parts[source]
        has_gap = counted < offset and any(e.what == "drop" and e.peer == source for e in records)
        if counted != offset and (recovers or has_gap):
            said = f"The checkpoint's count of “{word}” is {counted} at offset {offset}"
            said += f", so every recovery counts too {'many' if counted > offset else 'few'}."
            if has_gap:
                said += f" A record from {trace._name(source)} did not reach the counter."
            return stored, said
    return None


def _unfinished(trace: Trace) -> str:
    """Say what keeps words from the sink, empty if the job had every chance to count them."""
    if down := [node for node in still_down(trace) if node in TASKS]:
        return f"the job cannot finish while {trace._name(down[0])} is down"
    starts = [event.time for event in trace.select("start") if event.node in TASKS]
    restores = [event.sent_at for event in trace.select(_MESSAGES, kind="restore")]
    began = max(starts + restores)  # a recovery makes up for all that was dropped before it
    for event in trace.select(("drop", "flight"), since=began):
        if event.sent_at >= began and event.data.kind not in ("snapshot", "trigger"):
            fate = "did not reach" if event.what == "drop" else "is still on its way to"
            message = f"a “{event.data.kind}” message from {trace._name(event.peer)}"
            return f"{message} {fate} {trace._name(event.node)}"
    for task in TASKS:
        restored = trace.select("deliver", node=task, kind="restore", since=began)
        if began and not restored:
            return f"{trace._name(task)} has not been restored yet"
    for source in ("s1", "s2"):
        if trace.shown(source, "offset")[-1][1] < LENGTH:
            return f"{trace._name(source)} has not read its whole log yet"
    barriers = trace.select("deliver", node="count", kind="barrier", since=began)
    if len({event.peer for event in barriers}) == 1:
        return f"{trace._name('count')} has a barrier from only one of its two inputs"
    handled = {event.data.id for event in trace.select("deliver", since=began)}
    queued = [e for e in trace.select("queued", since=began) if e.data not in handled]
    return f"{trace._name(queued[0].node)} has not handled all its input yet" if queued else ""
