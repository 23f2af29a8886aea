"""The first thing that a failing run does and a right answer does not, in words.

A run is a pure function of scenario and seed, so a right answer can be put into the very same run.
Both do the same up to a cause. Nobody has to foresee it.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from itertools import zip_longest
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.check.words import shown
from dsviz.grading._feedback.evidence import _ancestors
from dsviz.grading.kit.answers import answered_otherwise
from dsviz.grading.kit.deeds import SENT, Act, Deed, Key, deeds, numbers_of_messages, sent, text
from dsviz.trace import Trace

Deeds = Mapping[Key, Deed]
Others = Iterable[Callable[[], Deeds]]  # runs of a right answer, made when they are looked at


class Parting(NamedTuple):
    """Where two runs part: upon the same event one node did `act`, the other one `right`."""

    deed: Deed
    act: Act | None
    right: Act | None


def difference(
    mine: Trace,
    right: Trace,
    calm: Callable[[], Trace],
    nodes: Collection[str],
    operations: Collection[int],
    verdict: Verdict | None = None,
) -> str:
    """Say where a run parts from that of a right answer; empty when they cannot be compared.

    `calm` returns the run of a right answer in which nothing goes wrong: there it gets to do what
    here it may only have been waiting for. `operations` are those that broke the promise.
    With the `verdict` on `mine`, a difference is only told if the violation depends on it.
    """
    said, known = _vocabulary(mine, nodes), _vocabulary(right, nodes)
    if 2 * len(said - known) > len(said):
        return "" if verdict is not None else answered_otherwise(mine, right, nodes)
    passing = numbers_of_messages(nodes, mine, right)
    ours, theirs = deeds(mine, nodes, passing), deeds(right, nodes, passing)
    found: Iterable[Parting] = sorted(_partings(ours, theirs), key=_tidies_its_disk)
    if verdict is not None:
        found = _decisive(mine, right, verdict, ours, theirs)
    parting = _leading_to(mine, operations, ours, theirs) or next(iter(found), None)
    if parting is None:
        return ""
    return _told(parting, ours, (lambda: theirs, lambda: deeds(calm(), nodes, passing)))


def _vocabulary(trace: Trace, nodes: Collection[str]) -> set[tuple[str, ...]]:
    """Return what these nodes say among themselves: kinds with their fields."""
    return {(m.kind, *sorted(m.body)) for m in sent(trace) if m.src in nodes and m.dst in nodes}


def _partings(ours: Deeds, theirs: Deeds) -> Iterator[Parting]:
    """Yield where two runs part: the first is a cause, later ones may be its effects."""
    for key, deed in ours.items():
        if key not in theirs:
            continue  # it got here because of an earlier difference
        acts = theirs[key].acts
        more = [act for act in deed.acts if act not in acts]
        less = [act for act in acts if act not in deed.acts]
        if more:
            yield Parting(deed, more[0], next(filter(more[0].like, less), _first(less)))
        elif less:
            yield Parting(deed, None, less[0])


def _decisive(
    mine: Trace, right: Trace, verdict: Verdict, ours: Deeds, theirs: Deeds
) -> Iterator[Parting]:
    """Yield the differences that a violation depends on. Any other may be a matter of design.

    At the first event that the runs handle differently, that is a message which leads to the
    violation, a missing one which completes the failed operation in the correct run, or a missing
    write or sync in the violating handler. Later, it is only a message of the violating handler.
    """
    leading = _messages_before(mine, verdict.events)
    done = [row.seq for row in right if row.what == "ok" and row.data["op"] in verdict.operations]
    completing = _messages_before(right, done)
    alike = True  # until this event
    for (key, deed), other in zip_longest(ours.items(), list(theirs)[: len(ours)]):
        first, violates = alike and key == other, deed.seq in verdict.events
        alike = first and deed.acts == theirs[key].acts
        if key not in theirs or not (first or violates):
            continue
        more = [act for act in deed.acts if act not in theirs[key].acts]
        less = [act for act in theirs[key].acts if act not in deed.acts]
        told = [act for act in more if act.verb == "told"]
        for act in told:
            if (deed.seq, act.whom, act.kind) in leading or (violates and len(told) == 1):
                instead = [one for one in less if one.whom == act.whom]
                yield Parting(deed, act, next(filter(act.like, less), _first(instead)))
        for act in less if first and not more else ():
            completes = (theirs[key].seq, act.whom, act.kind) in completing
            if completes or (violates and all(one.verb != "told" for one in less)):
                yield Parting(deed, None, act)


def _messages_before(trace: Trace, events: Collection[int]) -> set[tuple[int, str, str]]:
    """Return the messages that led to these events, as (sender's event, receiver, kind)."""
    before = _ancestors(trace, events)
    rows = (row for row in trace if row.what in SENT and row.seq in before)
    return {(row.cause, row.data.dst, row.data.kind) for row in rows}


def _tidies_its_disk(parting: Parting) -> bool:
    """Whether a node only did more to its disk when it started. That is told when all else is
    alike: it may have changed nothing, like a truncation to the length that a file has."""
    deed, act, _ = parting
    return deed.what == "start" and act is not None and act.verb in ("wrote", "synced")


def _leading_to(
    trace: Trace, operations: Collection[int], ours: Deeds, theirs: Deeds
) -> Parting | None:
    """Return the act that made a client believe what is not so: from its answer back to where a
    right answer would not have gone on. Wrong data in an answer is a symptom, and left out."""
    by_seq = {deed.seq: (key, deed) for key, deed in ours.items()}
    came = {row.seq: row for row in trace if row.what == "deliver"}
    for row in trace:
        ends = row.what in ("ok", "fail", "info") and row.data["op"] in operations
        answer = came.get(row.cause) if ends and row.data["result"] is None else None
        while answer is not None and answer.cause in by_seq:
            key, deed = by_seq[answer.cause]
            if key in theirs:
                acts = theirs[key].acts
                told = next(
                    a for a in deed.acts if (a.whom, a.kind) == (answer.node, answer.data.kind)
                )
                if not any(map(told.like, acts)) and not _answered(theirs, deed, told):
                    return Parting(deed, told, _first([a for a in acts if a not in deed.acts]))
                break
            answer = came.get(deed.seq)
    return None


def _answered(theirs: Deeds, deed: Deed, told: Act) -> bool:
    """Whether a right answer has told the client earlier: then it waited in vain here, and what it
    was told in the end is a symptom."""
    return any(
        act.whom == told.whom and act.asked == told.asked
        for earlier in theirs.values()
        if earlier.node == deed.node and earlier.time < deed.time
        for act in earlier.acts
    )


def _first(acts: list[Act]) -> Act | None:
    return acts[0] if acts else None


# In words -------------------------------------------------------------------------------------


def _told(parting: Parting, ours: Deeds, others: Others) -> str:
    deed, act, right = parting
    upon = f"{deed.node} {deed.upon()} at {deed.time:,.0f} ms"
    if act is None:
        return f"{upon}; a correct solution then {right}, but yours did not"
    if right is not None and act.like(right):
        return f"{upon} and sent “{act.kind}” to {act.whom} with {_change(act.body, right.body)}"
    if right is not None and right.asked == act.asked is not None:  # another reply to that request
        return f"{upon} and {act}; a correct solution {right} instead"
    waits = next(filter(None, (_awaited(deed, act, ours, theirs()) for theirs in others)), "")
    if not waits and right is not None and right.whom == act.whom:
        return f"{upon} and {act}; a correct solution {right} instead"
    return f"{upon} and {act}; a correct solution {waits or 'does not'}"


def _awaited(deed: Deed, act: Act, ours: Deeds, theirs: Deeds) -> str:
    """Say what a right answer waits for before it tells the same; empty if it never does."""
    for other in theirs.values() if act.verb == "told" else ():
        for same in other.acts if other.node == deed.node else ():
            if act.asked != same.asked or not (same == act or (act.like(same) and act.asked)):
                continue
            if other.time < deed.time and other.name == deed.name:
                continue
            known = _heard_since(ours, deed, act, other.name)
            missed = [n for n in _heard_since(theirs, other, same, other.name) if n not in known]
            if missed:
                return f"first waits for “{other.name}” from {' and '.join(missed)}"
            # Only a reply is known to be the same message, and not an earlier or later one like it.
            if act.asked is not None and other.upon(detail=False) != deed.upon(detail=False):
                return f"waits until it has {other.upon()}"
    return ""


def _heard_since(run: Deeds, deed: Deed, act: Act, kind: str) -> list[str]:
    """Return who has sent the node this kind of message since the request that `act` answers."""
    since = deed.time if act.asked is None else act.asked
    heard = (one for one in run.values() if one.node == deed.node and since < one.time <= deed.time)
    return list(dict.fromkeys(one.whom for one in heard if one.whom and one.name == kind))


def _change(mine: Any, right: Any, where: str = "") -> str:
    """Return the first thing in which two values differ."""
    if isinstance(mine, Mapping) and isinstance(right, Mapping):
        differing = (name for name in (*mine, *right) if mine.get(name) != right.get(name))
        name = next(differing, None)
        if name is None:  # one side leaves out a field that is None on the other
            return "different fields"
        return _change(mine.get(name), right.get(name), f"{where}[{name}]" if where else str(name))
    if isinstance(mine, list) and isinstance(right, list) and max(len(mine), len(right)) > 3:
        more = next((one for one in mine if one not in right), None)
        if more is not None:
            return (
                f"{shown(more)} among its {where}, which is not one of the {len(right)} that a "
                "correct solution sends"
            )
        if len(mine) >= len(right):
            return f"repeated or reordered items in its {where}"
        return f"{len(mine)} of the {len(right)} {where} that a correct solution sends"
    return f"{where}={text(mine)} instead of {text(right)}"
