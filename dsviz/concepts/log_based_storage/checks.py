"""What a store promises: a key has the value that it was given last, and nothing comes back."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from dsviz.check.causes import _answer
from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.kernel import Kernel
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import History, Operation

_STORE = "s"
_INDEX, _CUSTOMER = "t", "r"  # the playground's copy of the data, and its reader


@any_workload
@labeled("reads return the latest value")
def newest_value_counts(trace: Trace) -> Verdict:
    """Judge: a read finds what was written last, or something whose outcome was still open."""
    name = "the newest value counts"
    for read, last in _lasting_errors(trace):
        ids = tuple(op.id for op in (last, read) if op)
        events = events_of(trace, *ids)
        tag = "a deleted value" if last and last.f == "delete" else ""
        text = in_words(read, last)
        if read.process == _CUSTOMER:
            text = text.replace("a read at", f"a read from {trace._name(_INDEX)} at")
        return Verdict(name, "violated", text, read.return_ms, events, ids, tag=tag)
    if doubt := _doubt(trace):
        damage = _unread_damage(name, trace)
        return Verdict(name, "undecided", doubt) if damage is None else damage
    return Verdict(name, "ok", "Every read returned the latest value.")


def _unread_damage(name: str, trace: Trace) -> Verdict | None:
    """Return a violation if the database has lost a change, although no read has shown that."""
    lost = list(_lost_changes(trace))
    if not lost:
        return None
    last, value = lost[0]
    done = "deleted" if last.f == "delete" else f"set to {last.value}"
    now = "has lost it" if value is None else f"has the old value {value}"
    text = (
        f"Key {last.key} was {done} at {last.return_ms:,.0f} ms, "
        f"but the database {now}, and no restart can undo that."
    )
    if len(lost) > 1:
        text += f" In all, {len(lost)} keys have lost their latest change."
    ids = tuple(change.id for change, _ in lost)
    tag = "a deleted value" if last.f == "delete" else "writes lost"
    return Verdict(name, "violated", text, trace.duration, events_of(trace, last.id), ids, tag=tag)


def _lost_changes(trace: Trace) -> Iterator[tuple[Operation, Any]]:
    """Yield each acknowledged change that no restart brings back, with the value in its place."""
    by_key = trace.history().by_key()
    states = _final_values(trace, list(by_key))
    for key, operations in by_key.items() if states else ():
        changes = [op for op in operations if op.f in ("put", "delete") and op.status != "fail"]
        if done := [op for op in changes if op.status == "ok"]:
            last = max(done, key=lambda op: op.returned or 0)
            possible = {op.value for op in changes if not _before(op, last)}
            if all(state[key] not in possible for state in states):
                yield last, states[0][key]


def _lasting_errors(trace: Trace) -> Iterator[tuple[Operation, Operation | None]]:
    """Yield the wrong reads, except those from a search index that has yet to catch up."""
    for read, last in wrong_reads(trace.history()):
        if not (last and read.process == _CUSTOMER and _is_behind(trace, read, last)):
            yield read, last


def _is_behind(trace: Trace, read: Operation, change: Operation) -> bool:
    """Return whether the index answered a read without having fetched since a change."""
    answer = _answer(trace, read.id)
    until = answer.sent_at if answer else trace.duration
    started = trace.select("start", node=_INDEX, until=until)[-1].time
    fetched = trace.select("deliver", node=_INDEX, kind="records", since=started, until=until)
    return not fetched or fetched[-1].sent_at < (change.return_ms or 0.0)


def _doubt(trace: Trace) -> str:
    """Return why a run without a lasting error shows too little, or "" if it shows enough."""
    for read, _ in wrong_reads(trace.history()):
        return (
            f"Key “{read.key}” was out of date in {trace._name(_INDEX)} "
            f"at {read.return_ms:,.0f} ms, because its latest change had not been fetched yet."
        )
    reads = {(op.process, op.key): op for op in trace.history() if op.f == "get"}
    for read in reads.values():
        if read.status != "ok":
            when = "in time" if read.return_ms else "before the run ended"
            return f"The read of key {read.key} got no answer {when}."
    if all(process == _CUSTOMER for process, _ in reads):
        return "No key was read from the database before the run ended."
    return ""


def wrong_reads(history: History) -> Iterator[tuple[Operation, Operation | None]]:
    """Yield each read that found something else, with the change that it should have found."""
    for key, operations in history.by_key().items():
        changes = [op for op in operations if op.f in ("put", "delete") and op.status != "fail"]
        for read in operations if key else ():
            if read.f != "get" or read.status != "ok":
                continue
            done = [op for op in changes if op.status == "ok" and _before(op, read)]
            last = max(done, key=lambda op: op.returned or 0, default=None)
            begun = (op for op in changes if op.invoked < read.invoked or not _before(read, op))
            possible = {op.value for op in begun if last is None or not _before(op, last)}
            if read.result not in possible and (last or read.result is not None):
                yield read, last


def _before(one: Operation, other: Operation) -> bool:
    return one.returned is not None and one.returned < other.invoked


def in_words(read: Operation, last: Operation | None) -> str:
    """Return what is wrong with a read, as a sentence."""
    at = f"at {read.return_ms:,.0f} ms"
    if last is None:
        return f"A read of key {read.key} {at} returned {read.result}, which was never written."
    done = "deleted" if last.f == "delete" else f"set to {last.value}"
    found = "nothing" if read.result is None else f"the old value {read.result}"
    return (
        f"Key {read.key} was {done} at {last.return_ms:,.0f} ms, but a read {at} returned {found}."
    )


class _Replayable(Scenario):
    """Its traces remember their scenario, because events do not say what a file contains."""

    def unfold(self, *args: Any, **options: Any) -> Iterator[Trace]:
        for trace in super().unfold(*args, **options):
            vars(trace)["_scenario"] = self
            yield trace


def _final_values(trace: Trace, keys: Sequence[str]) -> list[dict[str, Any]]:
    """Return the keys' values in the running database, if it is up, and then after a restart.

    The list is empty if they cannot be found out.
    """
    made = vars(trace).get("_scenario")
    if made is None:
        return []
    replay = Kernel(dict(made.nodes), made.network, trace.seed, trace.faults, made.sync_ms)
    replay.run(trace.duration)
    slot = replay.slots[_STORE]
    try:
        running = [_values(slot.node, keys)] if slot.up else []
        replay.crash(_STORE)
        faults: list[Any] = [PowerLoss((_STORE,), at=1), Restart(_STORE, at=2)]
        restart = Kernel({_STORE: made.nodes[_STORE]}, made.network, trace.seed, faults, 0.0)
        restart.slots[_STORE].disk._durable = dict(slot.disk._files)  # for its second boot
        restart.run(3.0)
        return [*running, _values(restart.slots[_STORE].node, keys)]
    except Exception:  # the reader may have edited the class
        return []


def _values(store: Any, keys: Sequence[str]) -> dict[str, Any]:
    return {key: store.get(key) for key in keys}
