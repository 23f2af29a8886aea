"""The facts of a failing run, in words: its faults, and what the student's handlers did.

None of this needs a reference solution, and none of it says who is to blame.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from dsviz.check.explorer.model import INSTANT
from dsviz.check.verdict import Verdict
from dsviz.check.words import shown
from dsviz.errors import listed
from dsviz.grading._diagnosis.outline import Method, Outline
from dsviz.grading._feedback.names import ARTICLE
from dsviz.grading._feedback.requests import on_behalf_of_unanswered, sources_of_result
from dsviz.sim.faults import Delay, Duplicate, Fault
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Message, Trace

Row = Event

SENT = ("deliver", "drop", "flight")
MOST_EVENTS = 6
CHAIN = 3  # of the student's handlers before each event that a verdict points at
MOST_FIELDS = 5
_WIDEST = 60  # characters of a field's value


def faults_in_words(trace: Trace) -> tuple[str, ...]:
    """Return a sentence for each fault of a run, in order of time."""
    ordered = sorted(trace.faults, key=lambda fault: fault.at)
    texts = (_aimed(trace, fault) or str(fault) for fault in ordered)
    return tuple(as_sentence(text, trace) for text in texts)


def built_in_faults(scenario: Scenario, verdict: Verdict) -> tuple[str, ...]:
    """Return the outages that given nodes are configured with, which no list of faults shows."""
    until = scenario.duration if verdict.at is None else verdict.at
    sentences = []
    for name, node in scenario.nodes.items():
        if describe := getattr(type(node), "_built_in_fault", None):
            what, start, end = describe(node)
            if start < end and start <= until:
                sentences.append(f"{name} {what} from {start:,.0f} to {end:,.0f} ms.")
    return tuple(sentences)


def as_sentence(text: str, trace: Trace) -> str:
    """Return a text with a full stop, and a capital unless it begins with an id such as s1."""
    first = text.partition(" ")[0].rstrip(",")
    is_word = first.isalpha() and (first not in trace.nodes or ARTICLE.match(text))
    return (text[:1].upper() + text[1:] if is_word else text).removesuffix(".") + "."


def _aimed(trace: Trace, fault: Fault) -> str | None:
    """Describe a link fault that lasts an instant by the message that it hit."""
    if getattr(fault, "duration", None) != INSTANT:
        return None
    hit = (row.data for row in trace if row.what in SENT and row.sent_at == fault.at)
    message = next((one for one in hit if (one.src, one.dst) == fault.nodes), None)
    if message is None:
        return None
    fate = "arrives twice" if isinstance(fault, Duplicate) else "is lost"
    if isinstance(fault, Delay):
        fate = f"is delayed by {fault.ms:,g} ms"
    route = f"from {message.src} to {message.dst}"
    return f"the “{message.kind}” {route}, sent at {fault.at:,.0f} ms, {fate}"


def events_in_words(
    scenario: Scenario,
    trace: Trace,
    verdict: Verdict,
    classes: Collection[str],
    outline: Outline,
    origin: Collection[int] = (),
    _suspects: Collection[str] = (),
) -> tuple[str, ...]:
    """Return what the nodes of the student's `classes` did on the way to a violation.

    The events in `origin` are included, however early they were. `_suspects` are the methods that
    run the blamed code.
    """
    kinds = {name: type(node).__name__ for name, node in scenario.nodes.items()}
    own = {name: kind for name, kind in kinds.items() if kind in classes}
    handled = {row.seq: row for row in trace if row.node in own and _handler(row)}
    origin = {*origin, *sources_of_result(trace, verdict, handled)}
    if own_events := on_behalf_of_unanswered(trace, verdict, handled):
        chosen = {*own_events[-CHAIN:]}
        origin |= {*own_events[: max(0, CHAIN - len(origin))]}
    else:
        chosen = _leading_to(trace, verdict, handled) or _last_active(trace, verdict, handled)
    chosen = {*origin, *[seq for seq in handled if seq in chosen][len(origin) - MOST_EVENTS :]}
    calls = {
        seq
        for seq, row in handled.items()
        if _suspects and str(outline.handler(own[str(row.node)], _handler(row) or "")) in _suspects
    }
    change = {} if calls & chosen else _earlier_change(trace, calls, chosen)
    return tuple(
        _event(trace, row, own[str(row.node)], outline) + change.get(seq, "")
        for seq, row in handled.items()
        if seq in chosen or seq in change
    )


def _earlier_change(
    trace: Trace, calls: Collection[int], chosen: Collection[int]
) -> dict[int, str]:
    """Return the last of the `calls` that changed a node's state before that node handled a chosen
    event, with the change in words. No message links the two, so a chain of causes misses it."""
    last: dict[str | None, Row] = {}
    for row in trace:
        if row.what == "crash":
            last.pop(row.node, None)
        elif row.what == "state" and row.cause in calls and row.time > 0:
            last[row.node] = row
        elif row.seq in chosen and (state := last.get(row.node)):
            values = [f"{name}={_value(value)}" for name, value in state.data.items()]
            return {state.cause: f" Its state changed to {', '.join(values[:MOST_FIELDS])}."}
    return {}


def _handler(row: Row) -> str | None:
    """Return the name of the method that handles an event, if it is of a kind that has one."""
    if row.what == "deliver":
        return f"on_{row.data.kind}"
    return {"timer": f"on_timer_{row.data}", "start": "on_start"}.get(row.what)


def _causes(trace: Trace) -> dict[int, int]:
    """The nodes start one after another at time 0, but not because of one another."""
    return {row.seq: -1 if row.what == "start" else row.cause for row in trace}


def _leading_to(trace: Trace, verdict: Verdict, handled: dict[int, Row]) -> set[int]:
    """Follow the causes of the verdict's events back through the student's handlers."""
    causes = _causes(trace)
    chosen: set[int] = set()
    for seq in verdict.events:
        chain: list[int] = []
        while seq in causes and len(chain) < CHAIN:
            if seq in handled:
                chain.append(seq)
            seq = causes[seq] if causes[seq] < seq else -1
        chosen.update(chain)
    return chosen


def _ancestors(trace: Trace, events: Collection[int]) -> set[int]:
    """Return these events, and all whose handling led to one of them."""
    causes = _causes(trace)
    found: set[int] = set()
    for seq in events:
        while seq in causes and seq not in found:
            found.add(seq)
            seq = causes[seq]
    return found


def _last_active(trace: Trace, verdict: Verdict, handled: dict[int, Row]) -> set[int]:
    """Return the last event of each kind before a violation that points at no event."""
    until = trace.duration if verdict.at is None else verdict.at
    before = [row for row in handled.values() if row.time <= until]
    named = set(re.findall(r"[\w-]+", verdict.sentence))
    rows = [row for row in before if row.node in named] or before
    rows = [row for row in rows if row.time > 0] or rows
    return {*{(row.node, _handler(row)): row.seq for row in rows}.values()}


def _event(trace: Trace, row: Row, kind: str, outline: Outline) -> str:
    time, seq, what, node, peer, data, _, _ = row
    name = _handler(row) or ""
    method = outline.handler(kind, name)
    if what == "deliver":
        trigger = f"received {_message(data)} from {peer}"
    else:
        trigger = "started" if what == "start" else f"handled the timer “{data}”"
    place = _place(method, method.node.lineno) if method else name
    effects = list(_effects(trace, seq, kind, method, outline))
    done = ", then ".join(effects[:3]) + (", and more" if effects[3:] else "")
    return f"{time:,.0f} ms: {node} {trigger} in {place}. It {done or 'sent and wrote nothing'}."


def _effects(
    trace: Trace, cause: int, kind: str, method: Method | None, outline: Outline
) -> Iterator[str]:
    """Yield what a handler did, in order. Equal messages to several nodes are told once."""
    rows = [row for row in trace if row.cause == cause]
    messages = {row.data.id: row.data for row in rows if row.what in SENT}
    done: dict[int, str] = {}
    for row in rows:
        if row.what in ("write", "synced"):
            done[row.seq] = f"wrote “{row.data}”" if row.what == "write" else "synced its disk"
    alike: dict[str, list[Message]] = {}
    for number in sorted(messages):
        alike.setdefault(_message(messages[number]), []).append(messages[number])
    for text, group in alike.items():
        sender = outline.sender(kind, method, group[0].kind) if method else None
        where = f" in {_place(*sender)}" if sender else ""
        if sender and sender[0] == method:
            where = f" on line {sender[1]}"
        done[group[0].id] = f"sent {text} to {listed(dict.fromkeys(m.dst for m in group))}{where}"
    yield from dict.fromkeys(text for _, text in sorted(done.items()))


def _place(method: Method, line: int) -> str:
    return f"the given {method}" if method.cell == "given" else f"{method} (line {line})"


def _value(value: object) -> str:
    """Shorten a long value between its items, so that what is left can still be read."""
    text = shown(value, 10_000)
    if len(text) <= _WIDEST:
        return text
    head = text[:_WIDEST].rpartition(", ")[0]
    return f"{head}, …" if head else f"{text[:_WIDEST]}…"


def _message(message: Message) -> str:
    fields = [f"{k}={_value(v)}" for k, v in message.body.items() if v is not None]
    return f"“{message.kind}”" + (f" ({', '.join(fields[:MOST_FIELDS])})" if fields else "")
