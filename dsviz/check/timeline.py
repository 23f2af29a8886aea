"""A run in the order in which its nodes acted, for invariants on messages and disks.

A trace lists a message where it arrives. An invariant usually asks what its sender knew, or had
saved, at the moment of sending.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace, per_trace

HANDLED = ("deliver", "start", "crash", "undone")
EFFECTS = ("write", "synced", "state")
_MESSAGES = ("deliver", "drop", "flight")


class Step(NamedTuple):
    """Something that happened at `node`. `event` is the event whose handler was running."""

    time: float
    what: str  # "send", or one of HANDLED and EFFECTS
    node: str
    data: Any  # the message, for "send" and "deliver"
    event: int

    def sends(self, *kinds: str) -> bool:
        """Whether the node sends a message of one of these kinds."""
        return self.what == "send" and self.data.kind in kinds

    def receives(self, *kinds: str) -> bool:
        """Whether the node handles a message of one of these kinds."""
        return self.what == "deliver" and self.data.kind in kinds

    def field(self, name: str) -> Any:
        """Return a field of the message, or None if its sender left it out."""
        return field(self.data, name)

    def violation(self, name: str, sentence: str) -> Verdict:
        """Return the verdict that this step violates a property."""
        return Verdict(name, "violated", sentence, self.time, (self.event,))

    def violates(self, name: str, did: str, but: str) -> Verdict:
        """Return the verdict "NODE `did` at TIME, `but`"."""
        return self.violation(name, f"{self.node} {did} at {self.time:,.0f} ms, {but}")


@per_trace
def timeline(trace: Trace) -> list[Step]:
    """Return the steps of a run. Each message is sent once, whatever became of it."""
    placed: list[tuple[float, int, int, Step]] = []
    begun: dict[int, int] = {}
    disk: dict[int, list[tuple[int, int]]] = defaultdict(list)  # by handler: (event, position)
    sent: dict[int, Step] = {}
    new = tuple.__new__  # skips Step's Python constructor, for every event of every graded run
    for position, (time, seq, what, node, _, data, info, cause) in enumerate(trace.rows):
        begun[seq] = position
        if what in _MESSAGES and data.id not in sent:
            at = info[0] if what == "drop" else info
            sent[data.id] = new(Step, (at, "send", data.src, data, cause))
        if what in HANDLED:
            placed.append((time, position, -1, new(Step, (time, what, node, data, seq))))
        elif what in EFFECTS:
            placed.append((time, position, -1, new(Step, (time, what, node, data, cause))))
            if what != "state":
                disk[cause].append((seq, position))
    for number, step in sent.items():
        time, _, _, _, cause = step
        position = begun.get(cause, 0)
        if cause in disk:
            position = max([at for seq, at in disk[cause] if seq < number], default=position)
        placed.append((time, position, number, step))
    placed.sort()
    return [one[3] for one in placed]


def field(message: Message, name: str, kind: Any = object) -> Any:
    """Return a field of a student's message, or None if it is missing or not of this type."""
    value = getattr(message, name) if name in message.fields else None
    return value if isinstance(value, kind) else None


def with_last_save(trace: Trace) -> Iterator[tuple[Step, float]]:
    """Yield each step with the time of its node's latest durable write, or -1 if there is none.

    A write that survives a crash counts as durable, because the restarted node reads it back
    and cannot tell that its sync was interrupted.
    """
    written: dict[str, float] = {}
    saved: dict[str, float] = defaultdict(lambda: -1.0)
    for step in timeline(trace):
        if step.what == "write":
            written[step.node] = step.time
        elif step.what == "undone" and step.data:
            written.pop(step.node, None)
        elif step.what in ("synced", "start") and step.node in written:
            saved[step.node] = written.pop(step.node)
        yield step, saved[step.node]


class Saved:
    """Tracks what each node can have saved: the facts that it learned before a synced write.

    A trace does not show what a file holds, so this errs in the node's favor. That includes a
    write whose sync a crash of the process interrupted, because the node reads it back afterward.
    """

    def __init__(self) -> None:
        self._known: dict[str, set[Hashable]] = defaultdict(set)
        self._written: dict[str, set[Hashable]] = defaultdict(set)
        self._cached: dict[str, set[Hashable]] = defaultdict(set)
        self._synced: dict[str, set[Hashable]] = defaultdict(set)

    def learn(self, node: str, facts: Iterable[Hashable]) -> None:
        """Note that the node's next write can include these facts."""
        self._known[node].update(facts)

    def follow(self, step: Step) -> None:
        """Take the next step of the timeline into account."""
        node = step.node
        if step.what == "write":
            self._written[node] |= self._known.pop(node, set())
        elif step.what == "synced":
            self._synced[node] |= self._written.pop(node, set()) | self._cached.pop(node, set())
        elif step.what == "crash":
            self._known.pop(node, None)
            self._cached[node] |= self._written.pop(node, set())
        elif step.what == "undone":
            self._cached.pop(node, None)

    def has(self, node: str, fact: Hashable) -> bool:
        """Whether the node can have saved this fact."""
        return fact in self._synced[node] or fact in self._cached[node]
