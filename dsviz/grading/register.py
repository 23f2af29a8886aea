"""What a trace of a replicated register tells, whatever its nodes call their messages.

The judges of the register labs know three things about a submission: which nodes are replicas,
which values clients wrote, and the cause of every event. That is enough to say for each operation
which events it caused, and which message answered the client.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from dsviz.trace import Message, Trace


@dataclass
class Served:
    """One operation, as the trace shows it. Times in ms; `request` is the message's id."""

    id: int
    client: str
    coordinator: str
    f: str
    key: str
    value: Any
    began: float
    request: int
    ended: float | None = None
    status: str = "info"
    result: Any = None
    answer: tuple | None = None  # row of the message that answered it


class Register:
    """A trace, indexed by cause. The labs call replicas r1, r2, …; all else serves clients."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.by_seq = {row[1]: row for row in trace.rows}
        self._roots: dict[int, int | None] = {}  # what `root` has found, by number of the event
        self.clients = [name for name, role in trace.nodes.items() if role == "client"]
        self.ops = self._operations()
        self.replicas = [name for name in trace.nodes if re.fullmatch(r"r\d+", name)]
        self.majority = len(self.replicas) // 2 + 1
        self._attribute()

    def _operations(self) -> dict[int, Served]:
        ops: dict[int, Served] = {}
        for row in self.trace.rows:
            what, data = row[2], row[5]
            if what == "invoke":
                head = (data["op"], row[3], data["to"], data["f"], data["key"], data["value"])
                # The client sends its request in the same breath: the next number is its id.
                ops[data["op"]] = Served(*head, row[0], row[1] + 1)
            elif what in ("ok", "fail", "info") and data["op"] in ops:
                op = ops[data["op"]]
                op.ended, op.status, op.result = row[0], what, data["result"]
        return ops

    def _attribute(self) -> None:
        """Give each operation its answer."""
        by_request = {op.request: op for op in self.ops.values()}
        for row in self.trace.rows:
            message = row[5]
            if isinstance(message, Message) and message.re in by_request:
                asked = by_request[message.re]
                if message.src == asked.coordinator and asked.answer is None:
                    asked.answer = row

    def chain(self, row: tuple | None) -> Iterator[tuple]:
        """Yield the causes of a row, nearest first."""
        while row is not None and (row := self.by_seq.get(row[7])) is not None:
            yield row

    def root(self, row: tuple) -> int | None:
        """Return the id of the client's request that a row goes back to, or None."""
        passed, found = [], None
        for cause in (row, *self.chain(row)):
            if cause[1] in self._roots:
                found = self._roots[cause[1]]
                break
            passed.append(cause[1])
            message = cause[5]
            if isinstance(message, Message) and message.src in self.clients:
                found = message.id
                break
        self._roots.update(dict.fromkeys(passed, found))
        return found

    # Messages ---------------------------------------------------------------------------------

    def reach(self, coordinator: str, at: float) -> list[str]:
        """Return the replicas that are up and not cut off from a coordinator at a moment."""
        return [r for r in self.replicas if self.up(r, at) and not self._cut(coordinator, r, at)]

    def up(self, node: str, at: float) -> bool:
        """Whether a node runs at a moment."""
        running = False
        for row in self._life.get(node, ()):
            if row[0] > at:
                break
            running = row[2] == "start"
        return running

    @cached_property
    def _life(self) -> dict[str, list[tuple]]:
        life: dict[str, list[tuple]] = {}
        for row in self.trace.rows:
            if row[2] in ("start", "crash"):
                life.setdefault(row[3], []).append(row)
        return life

    def _cut(self, one: str, other: str, at: float) -> bool:
        for fault in self.trace.faults:
            if not fault.at <= at < (float("inf") if fault.ends is None else fault.ends):
                continue
            kind = type(fault).__name__
            if kind == "Cut" and {fault.src, fault.dst} == {one, other}:
                return True
            if kind == "Partition":
                sides = [one in fault.a, other in fault.a]
                if fault.b:
                    sides = [
                        s for s, n in zip(sides, (one, other), strict=True) if n in fault.nodes
                    ]
                if len(sides) == 2 and sides[0] != sides[1]:
                    return True
        return False

    def changes(self) -> list[float]:
        """Return the moments at which a fault begins or ends, or a node starts or stops."""
        moments = {row[0] for rows in self._life.values() for row in rows}
        for fault in self.trace.faults:
            moments |= {fault.at} | ({fault.ends} if fault.ends is not None else set())
        return sorted(moments)


def holds(data: Any, value: Any) -> bool:
    """Whether `value` is somewhere in `data`."""
    if isinstance(data, dict):
        return any(holds(part, value) for part in data.values())
    if isinstance(data, (tuple, list, frozenset)):
        return any(holds(part, value) for part in data)
    return value is not None and data == value
