"""The rules of lab 04 for runs in which operations overlap and values repeat. Times are in ms."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import chain
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.quorum.lab._invariants import DURABLE
from dsviz.concepts.quorum.lab._step_properties import KEEPS, NEVER, READS, UNIQUE, WRITES
from dsviz.grading.properties import PATIENCE, WAITS
from dsviz.grading.register import Register
from dsviz.trace import Message, Trace

Version = tuple[Any, ...]
Held = dict[Any, Version]  # the highest version of each key

IN_TIME = "operations finish in time"
STOPS = "retries stop after the answer"
IDLE = 2000.0  # without requests and faults, after which no operation has a reason to go on
SLOWEST_RETRY = 200.0  # assumed if the messages do not show the interval
FIELDS = {"op", "key", "version", "value"}  # of the messages that the steps describe


def _version(msg: Message) -> Version:
    """Return a message's version. Designs differ in how they write the lowest one."""
    return tuple(msg.version) if msg.version[0] else NEVER


def _is_standard(msg: Message) -> bool:
    """Whether a message to or from a replica is one of those that the steps describe."""
    if msg.kind in ("store", "value") and not field(msg, "version", (tuple, list)):
        return False
    if msg.kind in ("fetch", "store"):
        return field(msg, "key", str) is not None
    return msg.kind in ("value", "stored") and msg.re is not None


def _roles(msg: Message) -> tuple[str, str]:
    return msg.src[0], msg.dst[0]


def _is_request(step: Step) -> bool:
    return step.what == "deliver" and step.data.src.startswith("c")


def quorums_hold(trace: Trace) -> Verdict:
    """Check rules 1 and 3 on the messages, unless the design has messages of its own."""
    steps, ok = timeline(trace), Verdict(KEEPS, "ok", "Rules 1 and 3 held throughout the run.")
    sends = {step.data.id: step for step in steps if step.what == "send"}
    messages = (step.data for step in sends.values())
    if not all(_is_standard(msg) for msg in messages if "r" in _roles(msg)):
        return ok
    replicas = [name for name in trace.nodes if name.startswith("r")]
    found = chain(_forgotten(steps, sends), _reused(steps), _unfounded(steps, sends, replicas))
    if all(set(step.data.fields) <= FIELDS for step in sends.values() if "r" in _roles(step.data)):
        found = chain(found, _premature(steps, sends))  # another field could qualify a “stored”
    return min(found, key=lambda verdict: verdict.at or 0.0, default=ok)


def _forgotten(steps: list[Step], sends: dict[Any, Step]) -> Iterator[Verdict]:
    """Find replicas that report a lower version than one they have acknowledged."""
    acknowledged: Held = {}
    least: Held = {}  # as of an operation's first fetch, because a replica may repeat its reply
    for step in steps:
        if step.receives("fetch"):
            msg = step.data
            version = acknowledged.get((step.node, msg.key), NEVER)
            least.setdefault((step.node, msg.src, msg.key, repr(step.field("op"))), version)
        elif step.sends("stored", "value"):
            asked = sends[step.data.re].data
            place = step.node, asked.key
            if (asked.kind, step.data.kind) == ("store", "stored"):
                acknowledged[place] = max(acknowledged.get(place, NEVER), _version(asked))
            elif (asked.kind, step.data.kind) == ("fetch", "value"):
                version = least[step.node, asked.src, asked.key, repr(field(asked, "op"))]
                if _version(step.data) < version:
                    did = f"reported the version {step.data.version} of {asked.key}"
                    yield step.violates(KEEPS, did, f"although it had acknowledged {version}")


def _reused(steps: list[Step]) -> Iterator[Verdict]:
    """Find versions with two values, and values with more versions than writes."""
    unused: Counter[tuple[str, str]] = Counter()
    values: dict[tuple[str, Version], str] = {}
    for step in steps:
        msg = step.data
        if _is_request(step) and msg.kind == "write":
            unused[msg.key, repr(msg.value)] += 1
        elif step.sends("store") and step.field("value") is not None:
            key, version, value = msg.key, _version(msg), repr(msg.value)
            but = ""
            if (key, version) not in values:
                values[key, version] = value
                unused[key, value] -= 1
                if unused[key, value] < 0:
                    but = f"although no write of that value to {key} needed a new version"
            elif values[key, version] != value:
                but = f"which {values[key, version]} already had"
            if but:
                yield step.violates(UNIQUE, f"sent {value} with the version {version}", but)


class _Disks:
    """The versions that the replicas can have saved. A trace does not show what a file holds."""

    def __init__(self) -> None:
        self._received: dict[str, Held] = defaultdict(dict)
        self._written: dict[str, Held] = defaultdict(dict)
        self.synced: dict[str, Held] = defaultdict(dict)

    def follow(self, step: Step) -> None:
        node = step.node
        if step.receives("store"):
            held, key = self._received[node], step.data.key
            held[key] = max(held.get(key, NEVER), _version(step.data))
        elif step.what == "write":
            self._written[node] = dict(self._received[node])
        elif step.what == "synced":
            self.synced[node] = self._written[node]
        elif step.what in ("crash", "undone"):
            if step.what == "undone":
                self._written[node] = self.synced[node]
            self._received[node] = dict(self._written[node])


def _premature(steps: list[Step], sends: dict[Any, Step]) -> Iterator[Verdict]:
    """Find replicas that acknowledge a version before they have synced it or a higher one."""
    disks = _Disks()
    for step in steps:
        disks.follow(step)
        if step.sends("stored") and set(step.data.fields) == {"op"}:
            asked = sends[step.data.re].data
            synced = disks.synced[step.node].get(asked.key, NEVER)
            if asked.kind == "store" and synced < _version(asked):
                did = f"acknowledged the version {asked.version} of {asked.key}"
                yield step.violates(DURABLE, did, "before it had synced that or a higher one")


def _unfounded(steps: list[Step], sends: dict[Any, Step], replicas: list[str]) -> Iterator[Verdict]:
    """Find answers whose version is too low for a majority's replies, or is not durable."""
    disks, size = _Disks(), len(replicas)
    versions: dict[tuple[str, str], set[Version]] = defaultdict(set)  # by key and value
    replies: dict[tuple[str, str], list[Step]] = defaultdict(list)  # by coordinator and key
    for step in steps:
        msg = step.data
        disks.follow(step)
        if step.sends("store") and step.field("value") is not None:
            versions[msg.key, repr(msg.value)].add(_version(msg))
        elif step.receives("value"):
            replies[step.node, sends[msg.re].data.key].append(sends[msg.id])
        elif step.sends("ok") and msg.re in sends:
            request, began = sends[msg.re].data, sends[msg.re].time
            key, writes = request.key, request.kind == "write"
            value = request.value if writes else step.field("value")
            heard = [one.data for one in replies[step.node, key] if one.time >= began]
            own = {NEVER} if value is None else versions[key, repr(value)]
            high = [one for one in own if 2 * _supporters(heard, one, writes) > size]
            held = [disks.synced[replica].get(key, NEVER) for replica in replicas]
            count = max((sum(other >= one for other in held) for one in high), default=0)
            did = f"answered {request.src}'s {request.kind} of {key} with {value!r}"
            if not high and writes:
                did = f"acknowledged {request.src}'s write of {value!r} to {key}"
                but = "but had not sent it with a counter above those in a majority's replies"
                yield step.violates(WRITES, did, but)
            elif not high:
                but = "which was not the newest value in the replies of a majority to that read"
                yield step.violates(READS, did, but)
            elif 2 * count < size:
                did = f"answered {request.src}'s {request.kind} of {value!r}"
                yield step.violates(DURABLE, did, f"when {count} of {size} replicas had synced it")


def _supporters(heard: list[Message], version: Version, writes: bool) -> int:
    """Return how many replicas sent a reply that allows an operation to choose this version."""
    if writes:
        return len({msg.src for msg in heard if _version(msg)[0] < version[0]})
    return len({msg.src for msg in heard if _version(msg) <= version})


def answers_in_time(trace: Trace) -> Verdict:
    """Check rule 5 from the end of the last fault on. Every fault of the run must end."""
    steps, calm = timeline(trace), last_fault(trace)
    waiting: dict[Any, Step] = {}
    for step in steps:
        if _is_request(step):
            waiting[step.data.id] = step
        elif step.what == "crash":
            waiting = {id: one for id, one in waiting.items() if one.node != step.node}
        elif step.sends("ok") and step.data.re in waiting:
            due = max(calm, waiting[step.data.re].time) + PATIENCE
            if step.time <= due:
                del waiting[step.data.re]
    for request in waiting.values():
        since, end = max(calm, request.time), request.time + WAITS
        said = f"{request.node} received {request.data.src}'s {request.data.kind} at "
        said += f"{request.time:,.0f} ms and had not answered “ok” by {since + PATIENCE:,.0f} ms, "
        said += f"although it could reach every replica from {since:,.0f} ms on"
        if since + PATIENCE <= end or _gave_up(steps, request.node, end):
            return Verdict(IN_TIME, "violated", said, since + PATIENCE, (request.event,))
    return Verdict(IN_TIME, "ok", "Every operation was answered in time.")


def _gave_up(steps: list[Step], node: str, end: float) -> bool:
    """Whether a coordinator fell silent at least two of its retry intervals before `end`."""
    sent: dict[tuple[str, str, str], float] = {}
    intervals = []
    for step in steps:
        if step.what == "send" and step.node == node and step.data.dst.startswith("r"):
            message = step.data.dst, step.data.kind, repr(step.field("op"))
            if message in sent:
                intervals.append(max(50.0, step.time - sent[message]))
            sent[message] = step.time
    return max(sent.values(), default=0.0) + 2 * max(intervals, default=SLOWEST_RETRY) <= end


def retries_stop(trace: Trace) -> Verdict:
    """Check that operations do not repeat their messages or timers forever.

    One timer that keeps running is accepted, because it may be the tick of all operations.
    """
    ok = Verdict(STOPS, "ok", "No operation went on after its answer.")
    steps = timeline(trace)
    idle = max([last_fault(trace), *(step.time for step in steps if _is_request(step))]) + IDLE
    late = [step for step in steps if step.time > idle and step.sends("fetch", "store")]
    if len({step.time for step in late}) > 2:
        did = f"was still sending “{late[-1].data.kind}”"
        return late[-1].violates(STOPS, did, "long after the last request and the last fault")
    timers = [timer for timer in trace.select("timer") if timer.time > idle]
    if not timers:
        return ok
    register = Register(trace)
    fired = Counter((one.node, one.data, root) for one in timers if (root := register.root(one)))
    loops = Counter((node, name) for (node, name, _), times in fired.items() if times > 2)
    for (node, name), count in loops.items():
        if count > 1:
            said = f"{node} was still setting the timer “{name}” for {count} operations at "
            said += f"{trace.duration:,.0f} ms, long after they had ended"
            return Verdict(STOPS, "violated", said, trace.duration)
    return ok
