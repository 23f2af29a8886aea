"""The checks of lesson 21: on the timestamps of posts, and on the exercise."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from itertools import permutations
from types import SimpleNamespace
from typing import Any

from dsviz.check.verdict import Verdict, any_workload
from dsviz.trace import Trace
from dsviz.trace._history import Operation

MAX_LEAD = 500.0  # ms by which a timestamp may be ahead of the true time
#: The node of each event in lamport-exercise.svg. Causes are listed before their effects.
EVENTS = dict(zip("PWQTRUXVYS", "acababcbca", strict=True))
#: For each event that receives a message, the event that sent it.
SENT_BY = {"T": "Q", "X": "U", "V": "W", "S": "Y"}


def posts(trace: Trace) -> list[Operation]:
    """Return the acknowledged writes. The result of each is its timestamp."""
    return [op for op in trace.history() if op.f == "write" and op.status == "ok"]


def _stamped(trace: Trace) -> list[Operation]:
    """Return the published posts. One whose acknowledgment went missing is in the feed too."""
    sent = trace.select(("deliver", "drop", "flight"))
    answers = {event.data.re: event for event in reversed(sent) if event.data.kind == "ok"}
    answered = {
        (event.data.src, event.data.key): answers[event.data.id]
        for event in sent
        if event.data.kind == "write" and event.data.id in answers
    }
    found = []
    for op in trace.history():
        if op.f == "write" and op.status == "ok":
            found.append(op)
        elif op.f == "write" and (answer := answered.get((op.process, op.key))):
            found.append(replace(op, result=answer.data.value, return_ms=answer.sent_at))
    return found


def _ended_before(first: Operation, second: Operation) -> bool:
    return first.returned is not None and first.returned < second.invoked


def _ordered(
    trace: Trace, name: str, precedes: Callable[[Operation, Operation], bool], unrelated: str
) -> Verdict:
    stamped = _stamped(trace)
    if len(stamped) < 2:
        which = f"Only '{stamped[0].value}'" if stamped else "No post"
        return Verdict(name, "undecided", f"{which} was published, so there is no order to check.")
    pairs = [pair for pair in permutations(reversed(stamped), 2) if precedes(*pair)]
    if not pairs:
        return Verdict(name, "ok", f"{unrelated}, so this check allows any order.")
    for first, second in pairs:
        if first.result >= second.result:
            sentence = (
                f"{second.process} posted '{second.value}' after '{first.value}', but the later "
                f"post has the timestamp {second.result:,}, and the earlier one {first.result:,}."
            )
            at, involved = second.return_ms, (first.id, second.id)
            return Verdict(name, "violated", sentence, at, operations=involved, tag="out of order")
    return Verdict(name, "ok", f"The timestamps follow {name}.")


@any_workload
def causal_order(trace: Trace) -> Verdict:
    """Check that a post has a higher timestamp than those that its author wrote or read before."""
    done = [op for op in trace.history() if op.status == "ok"]

    def known(first: Operation, second: Operation) -> bool:
        earlier = [op for op in done if op.process == second.process and _ended_before(op, second)]
        return first in earlier or any(
            op.f == "read" and first.value in op.result for op in earlier
        )

    unrelated = "Nobody had read or written another post before posting"
    return _ordered(trace, "causal order", known, unrelated)


@any_workload
def real_time_order(trace: Trace) -> Verdict:
    """Check that a post has a higher timestamp than any that was acknowledged before it began."""
    unrelated = "No post was acknowledged before another began"
    return _ordered(trace, "real-time order", _ended_before, unrelated)


def near_true_time(trace: Trace) -> Verdict:
    """Check that no timestamp is far in the future."""
    name = "near the true time"
    stamped = _stamped(trace)
    if not stamped:
        return Verdict(
            name, "undecided", "No post was published, so there is no timestamp to check."
        )
    for op in stamped:
        at = op.return_ms or 0.0
        if op.result > at + MAX_LEAD:
            sentence = (
                f"'{op.value}' has a timestamp far in the future: {op.result:,} ms, "
                f"when the true time is {at:,.0f} ms."
            )
            return Verdict(name, "violated", sentence, at, operations=(op.id,), tag="in the future")
    return Verdict(name, "ok", f"No post's timestamp is more than {MAX_LEAD:.0f} ms ahead.")


def _posts_kept(trace: Trace) -> Verdict:
    """Check that each acknowledged post is in a running server's memory, or on its way to one."""
    name = "acknowledged posts are kept"
    gossip = [event.data.data for event in trace.select("flight") if event.data.kind == "state"]
    # The trace has no contents for a message that waits at a paused node, only what caused it.
    handled = {event.seq for event in trace.select(("deliver", "drop", "flight"))}
    waiting = {event.cause for event in trace.select("queued") if event.data not in handled}
    for op in posts(trace):
        under_way = any(op.key in data for data in gossip)
        holders, at = set(), None
        for event in trace.select(("state", "crash", "timer")):
            if event.what == "state" and op.value in event.data.get("holds", ()):
                holders.add(event.node)
            elif event.what == "crash" and event.node in holders:
                holders.remove(event.node)
                at = event.time
            elif event.data == "gossip" and event.node in holders and event.seq in waiting:
                under_way = True
        if holders or under_way or at is None:
            continue
        sentence = f"{op.process}'s acknowledged post '{op.value}' is lost: it was only in memory."
        return Verdict(name, "violated", sentence, at, operations=(op.id,), tag="lost")
    return Verdict(name, "ok", "No acknowledged post is lost.")


def stamp_diagram(clock_type: Callable[[Any], Any]) -> dict[str, Any]:
    """Return each event's timestamp when every node has a clock of this type."""
    clocks = {name: clock_type(SimpleNamespace(name=name)) for name in "abc"}
    found: dict[str, Any] = {}
    for event, node in EVENTS.items():
        clock = clocks[node]
        found[event] = clock.receive(found[SENT_BY[event]]) if event in SENT_BY else clock.tick()
    return found


def judge(answers: Mapping[str, Any], clock_type: Callable[[Any], Any]) -> None:
    """Print a hint for the first wrong answer, because later mistakes may only follow from it."""
    print(_hint(answers, clock_type) or f"All {len(EVENTS)} timestamps are correct.")


def _hint(answers: Mapping[str, Any], clock_type: Callable[[Any], Any]) -> str:
    if not any(answers.values()):
        return "Replace each 0 with the event's timestamp, and run the cell again."
    previous = dict.fromkeys("abc", 0)
    for event, right in stamp_diagram(clock_type).items():
        node = EVENTS[event]
        if answers.get(event) != right:
            hint = f"Before {event}, the counter of {node} is {previous[node]}"
            if event in SENT_BY:
                hint += f", and the message from {SENT_BY[event]} carries {answers[SENT_BY[event]]}"
            return f"{event} is not right yet. {hint}."
        previous[node] = right
    return ""
